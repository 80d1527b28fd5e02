package io.varve.model;

import org.jspecify.annotations.Nullable;

/**
 * The number of keys in a part of a range.
 *
 * @param rest the range still to be counted, or null if the count is complete
 */
public record KeyCount(long keys, @Nullable KeyRange rest) {}

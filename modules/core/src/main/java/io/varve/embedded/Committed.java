package io.varve.embedded;

import org.jspecify.annotations.Nullable;

/**
 * The result of a transaction that has committed.
 *
 * @param result what the function of the transaction has returned
 * @param revision the revision of the commit; the revision that was read, if nothing was written
 * @param wrote whether the transaction has changed anything
 * @param <T> the type of the result
 */
public record Committed<T extends @Nullable Object>(T result, long revision, boolean wrote) {}

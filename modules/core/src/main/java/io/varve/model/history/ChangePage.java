package io.varve.model.history;

import io.varve.model.KeyRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of the keys that were written after some revision.
 *
 * @param changes one for each key, in the order of the scan
 * @param rest the range still to be searched, or null if the remaining range has no change
 */
public record ChangePage(List<Change> changes, @Nullable KeyRange rest) {}

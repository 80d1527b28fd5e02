package io.varve.txn;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import org.jspecify.annotations.Nullable;

/**
 * A request to make a range what it was in an earlier state.
 *
 * @param target that state, by revision or by time
 * @param ifUnchangedSince refuses the revert if the range was written after this revision; or null
 * @param isDryRun whether to count the writes instead of making them
 */
public record RevertRequest(
    KeyRange range, ReadPoint target, @Nullable Revision ifUnchangedSince, boolean isDryRun) {}

package io.varve.txn;

import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to bring back earlier values, in a new commit. */
public sealed interface RevertRequest {
  /** The keys that the revert may read and write. */
  KeyRanges keys();

  /** Whether to count the writes instead of making them. */
  boolean isDryRun();

  /**
   * Sets a range back to an earlier state.
   *
   * @param target that state, by revision or by time
   * @param ifUnchangedSince refuses the revert if the range was written after this revision; or
   *     null
   */
  record ToState(
      KeyRange range, ReadPoint target, @Nullable Revision ifUnchangedSince, boolean isDryRun)
      implements RevertRequest {
    @Override
    public KeyRanges keys() {
      return new KeyRanges(List.of(range));
    }
  }

  /**
   * Undoes the changes that one commit made to {@code keys}, unless one of the changed keys has
   * changed again since.
   */
  record OfCommit(KeyRanges keys, Revision commit, boolean isDryRun) implements RevertRequest {}
}

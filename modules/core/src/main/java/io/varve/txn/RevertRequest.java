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

  Options options();

  default boolean isDryRun() {
    return options().isDryRun();
  }

  /**
   * How a revert runs.
   *
   * @param isDryRun whether to count the writes instead of making them
   * @param skipsMissing whether to leave out the keys whose earlier state is pruned or erased
   * @param isForced whether to write values that the owner of their keys finds unsafe
   */
  record Options(boolean isDryRun, boolean skipsMissing, boolean isForced) {
    /** A revert that is complete and safe, or is refused. */
    public static final Options STRICT = new Options(false, false, false);
  }

  /**
   * Sets a range back to an earlier state.
   *
   * @param target that state, by revision or by time
   * @param ifUnchangedSince refuses the revert if the range was written after this revision; or
   *     null
   */
  record ToState(
      KeyRange range, ReadPoint target, @Nullable Revision ifUnchangedSince, Options options)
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
  record OfCommit(KeyRanges keys, Revision commit, Options options) implements RevertRequest {}
}

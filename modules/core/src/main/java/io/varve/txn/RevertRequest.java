package io.varve.txn;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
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
   * @param partStart null for a revert that is atomic or refused. Otherwise the request is one part
   *     of a revert: it begins at this key, writes as much as fits, and reports where the next part
   *     begins
   */
  record Options(
      boolean isDryRun, boolean skipsMissing, boolean isForced, @Nullable Key partStart) {
    /** A revert that is complete and safe, or is refused. */
    public static final Options STRICT = new Options(false, false, false, null);

    /** Returns the strict options of the part that begins at {@code start}. */
    public static Options ofPart(Key start) {
      return new Options(false, false, false, start);
    }
  }

  /**
   * Sets a range back to an earlier state.
   *
   * @param target that state, by revision or by time
   * @param ifUnchangedSince refuses the revert if the range was written after this revision; or
   *     null. A part checks only the keys that it would write, so that the revert can resume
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
   * Undoes the changes that commits made to {@code keys}. A key that now has another value causes a
   * refusal, except in a part, which spares the key.
   *
   * @param first {@code commit} to undo only that commit. Otherwise an earlier commit with the same
   *     author and message, as in one load; all such commits in between are undone too
   */
  record OfCommit(KeyRanges keys, Revision first, Revision commit, Options options)
      implements RevertRequest {
    /** Throws MALFORMED_REQUEST if {@code first} is 0, or lies after {@code commit}. */
    public OfCommit {
      if (!first.equals(commit) && (first.value() == 0 || first.compareTo(commit) > 0)) {
        throw StoreErrors.malformed(
            "firstCommit",
            "The first commit is %s; give a revision from 1 to %s.".formatted(first, commit));
      }
    }
  }
}

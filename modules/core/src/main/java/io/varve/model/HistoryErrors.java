package io.varve.model;

import static io.varve.model.StoreErrors.context;
import static io.varve.model.StoreErrors.error;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Creates the errors of reads by time, diffs and reverts. */
public final class HistoryErrors {
  private HistoryErrors() {}

  /** A restore has replaced the store that an embedded watch has followed. */
  public static StoreException watchAcrossRestore() {
    return StoreErrors.of(
        ErrorCode.REVISION_LOST,
        "A checkpoint was restored, so this watch has ended. Read the range again, and watch from"
            + " the revision of that read.");
  }

  /** A period ends before it begins; both ends are revisions or times. */
  public static StoreException invertedPeriod(Object from, Object to) {
    return StoreErrors.malformed(
        "from", "from (%s) is later than to (%s). Swap the two.".formatted(from, to));
  }

  /** A range is pruned at {@code time}; it can be read from {@code oldestTime} on. */
  public static StoreException timePruned(Instant time, Instant oldestTime, Revision oldest) {
    return error(
        ErrorCode.REVISION_PRUNED,
        "The state at %s is pruned; the oldest time that can be read is %s (revision %s)."
            .formatted(time, oldestTime, oldest),
        context("oldestRevision", oldest.value(), "oldestTime", oldestTime.toString()));
  }

  /** The commits around {@code time} were timestamped by a wrong clock. */
  public static StoreException wrongClock(Instant time, Instant since, Instant until) {
    return StoreErrors.of(
        ErrorCode.REVISION_LOST,
        ("The state at %s is unknown, because a wrong clock has dated the commits between %s and"
                + " %s. Name a revision instead; varve log lists them.")
            .formatted(time, since, until));
  }

  /** A revert names a time before {@code first}, which is null if the store has no commit. */
  public static StoreException revertBeforeFirstCommit(Instant time, @Nullable Instant first) {
    return StoreErrors.malformed(
        "at",
        ("The store did not exist at %s: %s. Nothing was reverted. Give a later time, or revision"
                + " 0 to delete all keys of the range.")
            .formatted(time, first == null ? "it has no commit yet" : "it began at " + first));
  }

  /** A key was written at {@code written}, after the {@code ifUnchangedSince} of a revert. */
  public static StoreException changedSince(Key key, Revision written, Revision since) {
    return error(
        ErrorCode.PRECONDITION_FAILED,
        ("The range has changed since revision %s: key %s was written at revision %s. Nothing was"
                + " reverted. Repeat the dry run, and pass its revision as ifUnchangedSince.")
            .formatted(since, key, written),
        context("key", key.toString()));
  }

  /**
   * Converts an error from reading the states before and after a commit into the error of a revert
   * of that commit.
   */
  public static StoreException ofCommitToTakeBack(StoreException read) {
    return read.code() == ErrorCode.REVISION_PRUNED
        ? error(
            read.code(),
            "The commit may have changed keys whose history at that revision is pruned or"
                + " erased. Nothing was reverted. To take back the keys that varve show lists, add"
                + " --whole, or set whole to true.",
            read.context())
        : ofRevertTarget(read);
  }

  /** A key no longer has the value that {@code commit} gave it. */
  public static StoreException changedAfterCommit(Key key, Revision commit) {
    return error(
        ErrorCode.PRECONDITION_FAILED,
        ("Commit %s cannot be taken back, because key %s has changed since. Nothing was"
                + " reverted. Take back the later commits of that key first, or revert the key to"
                + " a revision.")
            .formatted(commit, key),
        context("key", key.toString()));
  }

  /** A revert does not fit into a transaction of {@code maxKeys} and {@code maxBytes}. */
  public static StoreException revertTooLarge(long keys, long bytes, long maxKeys, long maxBytes) {
    return error(
        ErrorCode.TRANSACTION_TOO_LARGE,
        ("The revert would write %s keys and %s bytes; a transaction may write %s keys"
                + " and %s bytes. Nothing was reverted. Revert smaller ranges, as varve revert"
                + " --in-parts does. For a large commit, use --prefix, and --revision with the"
                + " revision before that commit.")
            .formatted(keys, bytes, maxKeys, maxBytes),
        keys > maxKeys
            ? context("limit", maxKeys, "actual", keys)
            : context("limit", maxBytes, "actual", bytes));
  }

  /**
   * Returns the error of a revert whose earlier state cannot be read. The message is replaced
   * because the remedy for a read, such as omitting the time, does not apply to a revert.
   */
  public static StoreException ofRevertTarget(StoreException read) {
    String detail =
        switch (read.code()) {
          case REVISION_PRUNED ->
              read.detail()
                  + " Nothing was reverted. Revert to a later state, or restore a backup"
                  + " elsewhere and copy the keys from there.";
          case REVISION_IN_FUTURE ->
              ("The target of the revert is in the future; the newest revision is %s. Revert"
                      + " to an earlier state.")
                  .formatted(read.context().get("current"));
          default -> null;
        };
    return detail == null ? read : error(read.code(), detail, read.context());
  }
}

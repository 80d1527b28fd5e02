package io.varve.model;

import static io.varve.model.StoreErrors.context;
import static io.varve.model.StoreErrors.error;

/** Creates the errors of diffs and reverts. */
public final class HistoryErrors {
  private HistoryErrors() {}

  /** A period ends before it begins; both ends are revisions or times. */
  public static StoreException invertedPeriod(Object from, Object to) {
    return StoreErrors.malformed(
        "from", "from (%s) is later than to (%s). Swap the two.".formatted(from, to));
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

  /** A revert does not fit into a transaction of {@code maxKeys} and {@code maxBytes}. */
  public static StoreException revertTooLarge(long keys, long bytes, long maxKeys, long maxBytes) {
    return error(
        ErrorCode.TRANSACTION_TOO_LARGE,
        ("The revert would write %s keys and %s bytes; a transaction may write %s keys and %s"
                + " bytes. Nothing was reverted. Revert smaller ranges, as varve revert --in-parts"
                + " does.")
            .formatted(keys, bytes, maxKeys, maxBytes),
        keys > maxKeys
            ? context("limit", maxKeys, "actual", keys)
            : context("limit", maxBytes, "actual", bytes));
  }

  /**
   * Returns the error of a revert whose earlier state cannot be read. The remedy of a read, such as
   * leaving out the time, would not fit.
   */
  public static StoreException ofRevertTarget(StoreException read) {
    String detail =
        switch (read.code()) {
          case REVISION_PRUNED ->
              read.detail()
                  + " Nothing was reverted. Revert to a later state, or restore a checkpoint"
                  + " elsewhere and copy the keys from there.";
          case REVISION_IN_FUTURE ->
              "The state to go back to is in the future; the newest revision is %s. Revert to an earlier state."
                  .formatted(read.context().get("current"));
          default -> null;
        };
    return detail == null ? read : error(read.code(), detail, read.context());
  }
}

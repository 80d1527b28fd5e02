package io.varve.mvcc.read;

import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;

/**
 * Determines from the log whether the keys are the same at two revisions. They can be the same,
 * because metadata records, such as the record of a hold, take a revision but change no key.
 * Thread-safe.
 */
public final class UnchangedKeysCheck {
  /** The first record after {@code after} that changes a key. */
  private record Next(long after, long revision) {}

  private final CommitLog log;

  /**
   * The last result. The result is cached because a watcher that is behind the safe point asks
   * again for each of its commits.
   */
  private volatile Next known = new Next(-1, 0);

  public UnchangedKeysCheck(CommitLog log) {
    this.log = log;
  }

  /**
   * Whether no record above {@code after} and up to {@code upTo} changes a key. False if the log
   * does not go back so far.
   */
  public boolean noneBetween(long after, long upTo) {
    if (after < log.bounds().base()) {
      return false;
    }
    Next last = known;
    if (last.after() == after) {
      return upTo < last.revision();
    }
    try (LogCursor records = log.readAfter(after)) {
      for (LogRecord next = records.next(); next != null; next = records.next()) {
        if (!next.writes().isEmpty() || !next.deletedRanges().isEmpty()) {
          known = new Next(after, next.revision());
          return upTo < next.revision();
        }
        if (next.revision() >= upTo) {
          return true;
        }
      }
    } catch (StoreException e) {
      if (e.code() != ErrorCode.REVISION_PRUNED) {
        throw e;
      }
    }
    return false;
  }
}

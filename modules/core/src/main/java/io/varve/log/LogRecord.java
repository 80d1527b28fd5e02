package io.varve.log;

import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import io.varve.model.MirrorPosition;
import io.varve.model.MirroredRange;
import io.varve.model.history.Erasure;
import io.varve.model.history.Hold;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionState;
import io.varve.model.history.SafePoints;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record of the log, which describes one change that is visible to readers. Each record has its
 * own revision. Stores that apply the same records in order hold the same data. Immutable.
 */
public sealed interface LogRecord
    permits Commit,
        LogRecord.ErasureOrder,
        LogRecord.HoldChange,
        LogRecord.PageTokenSecret,
        LogRecord.OfRetention,
        LogRecord.MirrorsChange {
  /** The revision of the record, 1 or more. */
  long revision();

  /** The revision of the record before it; 0 if there is none. */
  long previous();

  /**
   * When the record was ordered, in milliseconds since 1970. The time is never earlier than the
   * time of the previous record.
   */
  long timeMs();

  /** The ranges in which the record deletes all keys, except the keys in {@link #writes}. */
  default List<KeyRange> deletedRanges() {
    return List.of();
  }

  /**
   * The writes of the record, at most one per key. The list is empty if the record changes only
   * metadata.
   */
  default List<Write> writes() {
    return List.of();
  }

  /** The rows of locks and queues that this record changes, each once. */
  default List<Write> coordinationRows() {
    return List.of();
  }

  /**
   * The idempotency records that are stored with this record, for clients that retry their
   * requests.
   */
  default List<IdempotencyRecord> idempotencyRecords() {
    return List.of();
  }

  /**
   * A hold that was made, renewed or released.
   *
   * @param id the id of the hold, 16 hexadecimal digits
   * @param hold the hold as it is from this revision on, or null if the hold was released
   */
  record HoldChange(long revision, long previous, long timeMs, String id, @Nullable Hold hold)
      implements LogRecord {}

  /**
   * The secret that signs page tokens from this revision on.
   *
   * @param secret the bytes, which are neither copied nor changed
   */
  @SuppressWarnings("ArrayRecordComponent") // never changed, and compared by content below
  record PageTokenSecret(long revision, long previous, long timeMs, byte[] secret)
      implements LogRecord {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof PageTokenSecret that
          && revision == that.revision
          && previous == that.previous
          && timeMs == that.timeMs
          && Arrays.equals(secret, that.secret);
    }

    @Override
    public int hashCode() {
      return Long.hashCode(revision);
    }

    @Override
    public String toString() {
      return "PageTokenSecret[revision=" + revision + "]";
    }
  }

  /** A record that changes the state of retention. */
  sealed interface OfRetention extends LogRecord {
    /** Returns the state after this record. */
    RetentionState applyTo(RetentionState before);
  }

  /**
   * Allows the stores of a cluster to prune versions. Reads at {@code upTo} or above still give the
   * same result on all stores.
   *
   * @param upTo versions that were superseded at or below this revision may be pruned
   */
  record SafePointChange(long revision, long previous, long timeMs, long upTo)
      implements OfRetention {
    @Override
    public RetentionState applyTo(RetentionState before) {
      SafePoints raised = before.safePoints().raise(KeyRange.ALL, upTo);
      return new RetentionState(before.policy(), List.of(), raised, before.orders());
    }
  }

  /**
   * The mirrored ranges from this revision on.
   *
   * @param resetMirror the mirror whose position the same record clears, or null
   */
  record MirrorsChange(
      long revision,
      long previous,
      long timeMs,
      List<MirroredRange> ranges,
      @Nullable String resetMirror)
      implements LogRecord {
    public MirrorsChange {
      ranges = List.copyOf(ranges);
    }

    @Override
    public List<IdempotencyRecord> idempotencyRecords() {
      return resetMirror == null ? List.of() : List.of(MirrorPosition.cleared(resetMirror));
    }
  }

  /**
   * Orders an {@link Erasure} of the versions of {@code range} that were superseded up to {@code
   * upTo}.
   */
  record ErasureOrder(long revision, long previous, long timeMs, KeyRange range, long upTo)
      implements LogRecord {}

  /** The state of retention from this revision on. */
  record RetentionStateChange(long revision, long previous, long timeMs, RetentionState state)
      implements OfRetention {
    @Override
    public RetentionState applyTo(RetentionState before) {
      return state;
    }
  }

  /** A single retention for all keys from this revision on. */
  record RetentionChange(long revision, long previous, long timeMs, Retention retention)
      implements OfRetention {
    /** The keep-age that stands for "not set" in this kind of record. */
    private static final Duration UNSET_AGE = Duration.ofMinutes(5);

    @Override
    public RetentionState applyTo(RetentionState before) {
      return before.with(
          retention.keepAge().equals(UNSET_AGE)
              ? new RetentionPolicy(retention.keepVersions(), null, null, null)
              : RetentionPolicy.of(retention));
    }
  }
}

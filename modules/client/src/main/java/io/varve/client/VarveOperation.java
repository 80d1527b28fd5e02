package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An operation in a transaction. Each operation sees the writes of the earlier operations in the
 * same transaction.
 */
public sealed interface VarveOperation {
  /** Returns an operation that reads a key. */
  static Get get(String key) {
    return new Get(VarveKey.of(key));
  }

  /** Returns an operation that writes a string to a key, as UTF-8 text. */
  static Put put(String key, String text) {
    return put(key, VarveValue.text(text));
  }

  /** Returns an operation that writes a value to a key. */
  static Put put(String key, VarveValue value) {
    return new Put(VarveKey.of(key), value);
  }

  /**
   * Returns an operation that writes a value to a new key. The server generates the key, which
   * begins with {@code prefix} and ends with the revision of the commit.
   */
  static Append append(String prefix, VarveValue value) {
    return new Append(prefix, value);
  }

  /** Returns an operation that deletes a key if the key exists. */
  static Delete delete(String key) {
    return new Delete(VarveKey.of(key));
  }

  /** Returns an operation that reads at most {@link VarveScan#pageSize()} entries of a range. */
  static ReadRange scan(VarveScan scan) {
    return new ReadRange(scan);
  }

  /**
   * Returns an operation that adds {@code delta} to the decimal integer that is stored in a key. A
   * key that does not exist counts as 0.
   */
  static Add add(String key, long delta) {
    return new Add(VarveKey.of(key), delta);
  }

  /** Returns an operation that adds like {@link TransactionView#increment}. */
  static Increment increment(String key, long delta) {
    return new Increment(VarveKey.of(key), delta);
  }

  /**
   * Returns an operation that makes a key expire {@code ttl} from now, and replaces any previous
   * expiry.
   */
  static Touch touch(String key, Duration ttl) {
    return new Touch(VarveKey.of(key), ttl);
  }

  /** Returns an operation that removes the expiry of a key, so that the key no longer expires. */
  static Touch persist(String key) {
    return new Touch(VarveKey.of(key), null);
  }

  /** Returns an operation that counts the keys in a range. */
  static Count count(VarveScan range) {
    return new Count(range);
  }

  /**
   * Returns an operation that reads and deletes the first entries of a range. The operation takes
   * at most {@link VarveScan#pageSize()} entries, or one entry if no page size is set.
   *
   * @throws IllegalArgumentException if the range covers all keys, for example because its prefix
   *     is empty, or if the scan is reversed
   */
  static Pop pop(VarveScan range) {
    return new Pop(range);
  }

  /**
   * Returns an operation that deletes all keys of a range, regardless of their number.
   *
   * @throws IllegalArgumentException if the range covers all keys, for example because its prefix
   *     is empty. To delete every key, use {@link #deleteAll}
   */
  static DeleteRange deleteRange(VarveScan range) {
    return new DeleteRange(range);
  }

  /** Returns an operation that deletes every key in the store. */
  static DeleteRange deleteAll() {
    return new DeleteRange(null);
  }

  /**
   * An operation that writes without reading. Batches and bulk loads accept only operations of this
   * type.
   */
  sealed interface Write extends VarveOperation {}

  /** An operation that reads a key. Its result is an {@link OperationResult.Got}. */
  record Get(VarveKey key) implements VarveOperation {}

  /**
   * An operation that writes a value to a key. Its result is an {@link OperationResult.Written}.
   */
  record Put(VarveKey key, VarveValue value) implements Write {}

  /**
   * An operation that writes a value to a generated key, which ends with the revision of the
   * commit. Its result is an {@link OperationResult.Appended}.
   */
  record Append(String prefix, VarveValue value) implements VarveOperation {}

  /** An operation that deletes a key. Its result is an {@link OperationResult.Deleted}. */
  record Delete(VarveKey key) implements Write {}

  /**
   * An operation that reads the entries of a range. Its result is an {@link
   * OperationResult.Scanned}.
   */
  record ReadRange(VarveScan scan) implements VarveOperation {}

  /**
   * An operation that adds {@code delta} to the number that is stored in a key. Its result is an
   * {@link OperationResult.Added}. If the sum would be less than {@code min} or greater than {@code
   * max}, the call fails with the code {@code NUMBER_OUT_OF_RANGE} and writes nothing. A bound that
   * is null is not checked.
   */
  record Add(VarveKey key, long delta, @Nullable Long min, @Nullable Long max)
      implements VarveOperation {
    /** Creates an add operation that has no bounds for the sum. */
    public Add(VarveKey key, long delta) {
      this(key, delta, null, null);
    }

    /** Returns a copy of this operation that fails if the sum would be less than {@code lowest}. */
    public Add withMin(long lowest) {
      return new Add(key, delta, lowest, max);
    }

    /**
     * Returns a copy of this operation that fails if the sum would be greater than {@code highest}.
     */
    public Add withMax(long highest) {
      return new Add(key, delta, min, highest);
    }
  }

  /**
   * An operation that adds like {@link TransactionView#increment}. Its result is an {@link
   * OperationResult.Written}.
   */
  record Increment(VarveKey key, long delta) implements VarveOperation {}

  /**
   * An operation that makes a key expire {@code ttl} from now or, if {@code ttl} is null, removes
   * the expiry. Its result is an {@link OperationResult.Touched}.
   */
  record Touch(VarveKey key, @Nullable Duration ttl) implements VarveOperation {}

  /**
   * An operation that counts the keys in a range. Its result is an {@link OperationResult.Counted}.
   */
  record Count(VarveScan range) implements VarveOperation {}

  /**
   * An operation that deletes all keys of a range or, if the range is null, every key in the store.
   * Its result is an {@link OperationResult.RangeDeleted}.
   */
  record DeleteRange(@Nullable VarveScan range) implements VarveOperation {
    public DeleteRange {
      if (range != null && range.isAll()) {
        throw new IllegalArgumentException(
            "The range has no bound. To delete every key, use VarveOperation.deleteAll().");
      }
    }
  }

  /**
   * An operation that reads and deletes the first entries of a range. Its result is an {@link
   * OperationResult.Popped}.
   */
  record Pop(VarveScan range) implements VarveOperation {
    public Pop {
      if (range.isAll()) {
        throw new IllegalArgumentException(
            "The range has no bound. Specify a prefix or bounds for the entries to pop.");
      }
      if (range.reverse()) {
        throw new IllegalArgumentException(
            "A pop takes the first entries of a range, so its Scan must not be reversed.");
      }
    }
  }

  /**
   * Adds a job; see {@link io.varve.client.queue.VarveQueue#addition}. The result is {@link
   * OperationResult.Enqueued}.
   *
   * @param queue the name of the queue
   * @param value the value of the job, without an expiry
   * @param delay the time from the commit until the job is ready
   * @param deadLetter the error with which the job is added as a dead letter; null for an ordinary
   *     job
   */
  record Enqueue(String queue, VarveValue value, Duration delay, @Nullable String deadLetter)
      implements VarveOperation {
    public Enqueue {
      if (value.ttl().isPresent() || value.expiresAt().isPresent()) {
        throw new IllegalArgumentException(
            "A job stays until it is acknowledged. Pass a value without an expiry.");
      }
    }
  }

  /**
   * Removes a claimed job, or fails with {@link VarveProblem#JOB_LOST}; see {@link
   * io.varve.client.queue.QueueJob}. The result is {@link OperationResult.Written}.
   */
  record Acknowledge(String queue, String receipt) implements VarveOperation {}

  /**
   * Requires a lock until the commit, or fails with {@link VarveProblem#LOCK_LOST}; see {@link
   * io.varve.client.lock.HeldLock}. The result is {@link OperationResult.Written}.
   */
  record Fence(String lock, long token) implements VarveOperation {}
}

package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** An operation of a transaction. Each one sees the writes of those before it. */
public sealed interface VarveOperation {
  /** Reads a key. */
  static Get get(String key) {
    return new Get(VarveKey.of(key));
  }

  /** Writes a text. */
  static Put put(String key, String text) {
    return put(key, VarveValue.text(text));
  }

  /** Writes a value. */
  static Put put(String key, VarveValue value) {
    return new Put(VarveKey.of(key), value);
  }

  /**
   * Writes a value under a key that begins with {@code prefix} and ends with the revision of the
   * commit.
   */
  static Append append(String prefix, VarveValue value) {
    return new Append(prefix, value);
  }

  /** Removes a key, if it exists. */
  static Delete delete(String key) {
    return new Delete(VarveKey.of(key));
  }

  /** Reads a range, at most {@link Scan#pageSize} entries of it. */
  static ReadRange scan(Scan scan) {
    return new ReadRange(scan);
  }

  /** Adds to the decimal integer that a key holds; a key that does not exist counts as 0. */
  static Add add(String key, long delta) {
    return new Add(VarveKey.of(key), delta);
  }

  /** Sets when a key expires: after {@code ttl} from now, in place of any earlier time. */
  static Touch touch(String key, Duration ttl) {
    return new Touch(VarveKey.of(key), ttl);
  }

  /** Removes the expiry of a key. */
  static Touch persist(String key) {
    return new Touch(VarveKey.of(key), null);
  }

  /** Counts the keys of a range. */
  static Count count(Scan range) {
    return new Count(range);
  }

  /**
   * Reads and deletes the first entries of a range: at most {@link Scan#pageSize}, or one if that
   * is null.
   *
   * @throws IllegalArgumentException if the range has no bound, as with an empty prefix
   */
  static Pop pop(Scan range) {
    return new Pop(range);
  }

  /**
   * Removes all keys of a range, however many there are.
   *
   * @throws IllegalArgumentException if the range has no bound, as with an empty prefix: that would
   *     delete every key, see {@link #deleteAll}
   */
  static DeleteRange deleteRange(Scan range) {
    return new DeleteRange(range);
  }

  /** Removes every key in the store. */
  static DeleteRange deleteAll() {
    return new DeleteRange(null);
  }

  /** An operation that writes without reading, as batches and bulk loads need. */
  sealed interface Write extends VarveOperation {}

  /** Reads a key; gives {@link OperationResult.Got}. */
  record Get(VarveKey key) implements VarveOperation {}

  /** Writes a key; gives {@link OperationResult.Written}. */
  record Put(VarveKey key, VarveValue value) implements Write {}

  /** Writes a key that ends with the revision; gives {@link OperationResult.Appended}. */
  record Append(String prefix, VarveValue value) implements VarveOperation {}

  /** Removes a key; gives {@link OperationResult.Deleted}. */
  record Delete(VarveKey key) implements Write {}

  /** Reads a range; gives {@link OperationResult.Scanned}. */
  record ReadRange(Scan scan) implements VarveOperation {}

  /**
   * Adds to a number; gives {@link OperationResult.Added}. If the sum is below {@code min} or above
   * {@code max}, the call fails with {@code NUMBER_OUT_OF_RANGE} and writes nothing. Null is no
   * bound.
   */
  record Add(VarveKey key, long delta, @Nullable Long min, @Nullable Long max)
      implements VarveOperation {
    /** Creates an addition without bounds. */
    public Add(VarveKey key, long delta) {
      this(key, delta, null, null);
    }

    /** Returns this addition with the lowest sum that is allowed. */
    public Add withMin(long lowest) {
      return new Add(key, delta, lowest, max);
    }

    /** Returns this addition with the highest sum that is allowed. */
    public Add withMax(long highest) {
      return new Add(key, delta, min, highest);
    }
  }

  /** Changes when a key expires, null for never; gives {@link OperationResult.Touched}. */
  record Touch(VarveKey key, @Nullable Duration ttl) implements VarveOperation {}

  /** Counts keys; gives {@link OperationResult.Counted}. */
  record Count(Scan range) implements VarveOperation {}

  /**
   * Removes all keys of a range, null for every key; gives {@link OperationResult.RangeDeleted}.
   */
  record DeleteRange(@Nullable Scan range) implements VarveOperation {
    public DeleteRange {
      if (range != null && range.isAll()) {
        throw new IllegalArgumentException(
            "The range has no bound. To delete every key, use VarveOperation.deleteAll().");
      }
    }
  }

  /** Reads the first entries of a range and deletes them; gives {@link OperationResult.Popped}. */
  record Pop(Scan range) implements VarveOperation {
    public Pop {
      if (range.isAll()) {
        throw new IllegalArgumentException("The range has no bound. Name the prefix of the queue.");
      }
      if (range.reverse()) {
        throw new IllegalArgumentException(
            "A pop takes the first entries of a range, so its Scan must not be reversed.");
      }
    }
  }
}

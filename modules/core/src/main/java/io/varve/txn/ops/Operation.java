package io.varve.txn.ops;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.txn.RevertRequest;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.coordination.NewJob;

/** An operation of a conditional transaction. To add one, see docs/internals/development.md. */
public sealed interface Operation {
  /** The number of keys from which reading the keys counts as long-running work. */
  int MANY_KEYS = 256;

  /**
   * Whether this operation can write without reading, so that {@link ConditionalTxn#write} accepts
   * it.
   */
  default boolean isBlindWrite() {
    return switch (this) {
      case Put _, Append _, Delete _, Increment _ -> true;
      case DeleteRange delete -> !delete.countAll();
      case Get _, Scan _, Count _, Add _, Touch _, Pop _, Revert _, Enqueue _, Coordinate _ ->
          false;
    };
  }

  /** Whether this operation may read many keys. */
  default boolean isLong() {
    return switch (this) {
      case Scan _, Count _, DeleteRange _, Revert _ -> true;
      case Pop pop -> pop.limit() >= MANY_KEYS;
      case Get _, Put _, Append _, Delete _, Add _, Increment _, Touch _, Enqueue _, Coordinate _ ->
          false;
    };
  }

  /** Reads a key. */
  record Get(Key key) implements Operation {}

  /** A put or a delete of a known key. */
  sealed interface KeyWrite extends Operation {
    Key key();
  }

  /** Writes a key. */
  record Put(Key key, Value value) implements KeyWrite {}

  /**
   * Writes a key that ends with the revision of the commit after {@code prefix}, see {@link
   * io.varve.model.RevisionKey}.
   */
  record Append(Key prefix, Value value) implements Operation {}

  /** Deletes a key, whether it exists or not. */
  record Delete(Key key) implements KeyWrite {}

  /**
   * Reads the first {@code limit} entries of a range.
   *
   * @param reverse whether to scan from the highest key down
   * @param keysOnly whether to return empty values, which do not count toward the limits
   */
  record Scan(KeyRange range, int limit, boolean reverse, boolean keysOnly) implements Operation {}

  /**
   * Adds to a decimal integer in UTF-8; a key that does not exist counts as 0. Fails unless the sum
   * is from {@code min} to {@code max}.
   */
  record Add(Key key, long delta, long min, long max) implements Operation {}

  /** Adds to a decimal integer without reading it, see {@link io.varve.txn.WriteView#increment}. */
  record Increment(Key key, long delta) implements Operation {}

  /** Sets the expiry of a key, see {@link Value#expiresAtMs}; does nothing if it is missing. */
  record Touch(Key key, long expiresAtMs) implements Operation {}

  /** Counts the keys of a range. */
  record Count(KeyRange range) implements Operation {}

  /**
   * Deletes all keys of a range, at the cost of a single delete.
   *
   * @param countAll whether to count all keys first, instead of a thousand at most
   */
  record DeleteRange(KeyRange range, boolean countAll) implements Operation {}

  /** Reads the first {@code limit} entries of a range and deletes them. */
  record Pop(KeyRange range, int limit) implements Operation {}

  /**
   * Sets a range back to an earlier state. A revert must be the only operation of its transaction.
   */
  record Revert(RevertRequest request) implements Operation {}

  /** Adds a job to a queue. */
  record Enqueue(NewJob job) implements Operation {}

  /**
   * Takes a step on a job or a lock. An acknowledgment that is not possible throws {@code
   * JOB_LOST}, and such a fence throws {@code LOCK_LOST}.
   */
  record Coordinate(CoordinationStep step) implements Operation {}
}

package io.varve.txn.options;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.LimitErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;

/**
 * The limits of a transaction, and of all transactions together.
 *
 * @param maxOperations most reads and writes of a transaction
 * @param maxBytes most bytes of keys and values that a transaction writes
 * @param maxActive most transactions open at a time
 */
public record TransactionLimits(
    int maxKeyBytes, int maxValueBytes, int maxOperations, long maxBytes, int maxActive) {
  public static final TransactionLimits DEFAULTS =
      new TransactionLimits(4096, 8 << 20, 10_000, 16L << 20, 10_000);

  /** Checks the length of a key. Throws {@code KEY_TOO_LARGE}. */
  public void check(Key key) {
    if (key.length() > maxKeyBytes) {
      throw tooLarge("The key", key);
    }
  }

  /** Throws {@code KEY_TOO_LARGE} for a bound that is longer than the successor of a key. */
  public void check(KeyRange range) {
    for (Key bound : new Key[] {range.start(), range.end()}) {
      if (bound != null && bound.length() > maxKeyBytes + 1) {
        throw tooLarge("A bound of the range", bound);
      }
    }
  }

  private StoreException tooLarge(String what, Key key) {
    return LimitErrors.tooLarge(ErrorCode.KEY_TOO_LARGE, what, "bytes", maxKeyBytes, key.length());
  }

  /** Checks the length of a value. Throws {@code VALUE_TOO_LARGE}. */
  public void check(Value value) {
    if (value.length() > maxValueBytes) {
      throw LimitErrors.tooLarge(
          ErrorCode.VALUE_TOO_LARGE, "The value", "bytes", maxValueBytes, value.length());
    }
  }

  public void checkOperations(int operations) {
    if (operations > maxOperations) {
      throw transactionTooLarge("operations long", maxOperations, operations);
    }
  }

  public void checkBytes(long bytes) {
    if (bytes > maxBytes) {
      throw transactionTooLarge("bytes large", maxBytes, bytes);
    }
  }

  public static StoreException transactionTooLarge(String unit, long limit, long actual) {
    return LimitErrors.tooLarge(
        ErrorCode.TRANSACTION_TOO_LARGE, "The transaction", unit, limit, actual);
  }
}

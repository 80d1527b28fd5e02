package io.varve.embedded;

import io.varve.txn.WriteView;
import java.time.Duration;
import java.time.InstantSource;

/**
 * A snapshot of the store that also collects writes, which are committed atomically. Reads in a
 * transaction see the earlier writes of the same transaction. Like a {@link Snapshot}, a
 * transaction is valid only inside the function that receives it, and is not thread-safe.
 *
 * <p>A method throws a {@link io.varve.model.api.StoreException} if it would exceed one of the
 * limits in the {@link Options}:
 *
 * <ul>
 *   <li>{@code KEY_TOO_LARGE} or {@code VALUE_TOO_LARGE}: see {@link Options#withMaxEntryBytes}. An
 *       empty key gives {@code MALFORMED_REQUEST}.
 *   <li>{@code TRANSACTION_TOO_LARGE}: see {@link Options#withMaxTransactionBytes}.
 * </ul>
 */
public final class Transaction extends Snapshot {
  private final WriteView view;
  private final InstantSource clock;

  Transaction(WriteView view, InstantSource clock) {
    super(view);
    this.view = view;
    this.clock = clock;
  }

  /** Sets {@code key} to {@code value}. The key does not expire. */
  public void put(Bytes key, Bytes value) {
    requireValid();
    view.put(key.toKey(), value.toValue());
  }

  /** Sets {@code key} to {@code value}, and stores both in UTF-8. The key does not expire. */
  public void put(String key, String value) {
    put(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Sets {@code key} to {@code value}, and lets the key expire.
   *
   * @param key the key
   * @param value the value
   * @param ttl the time to live, counted from this call and not from the commit
   * @throws IllegalArgumentException if {@code ttl} is shorter than 1 ms or longer than 36,500 days
   */
  public void put(Bytes key, Bytes value, Duration ttl) {
    requireValid();
    view.put(key.toKey(), value.toValue(ttl, clock));
  }

  /**
   * Adds {@code delta} to the decimal integer that {@code key} has at the commit, where a missing
   * key counts as 0. Other writes of the key cause no conflict, unless this transaction reads the
   * key. Another value, or a sum beyond 64 bits, fails with {@code NOT_A_NUMBER}.
   */
  public void increment(Bytes key, long delta) {
    requireValid();
    view.increment(key.toKey(), delta);
  }

  /** Deletes {@code key}. It is not an error if the key does not exist. */
  public void delete(Bytes key) {
    requireValid();
    view.delete(key.toKey());
  }

  /**
   * Deletes the key that is the UTF-8 encoding of {@code key}. It is not an error if the key does
   * not exist.
   */
  public void delete(String key) {
    delete(Bytes.of(key));
  }

  /**
   * Deletes all keys in {@code range}. For the limits of the transaction, this call counts as one
   * write, however many keys the range contains.
   */
  public void deleteRange(Range range) {
    requireValid();
    view.deleteRange(range.toKeyRange());
  }
}

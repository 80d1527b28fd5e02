package io.varve.embedded;

import io.varve.txn.WriteView;
import java.time.Duration;
import java.time.InstantSource;

/**
 * A snapshot of the store that also collects writes, which are committed atomically. Reads in a
 * transaction see the earlier writes of the same transaction. Like a {@link Snapshot}, a
 * transaction is valid only inside the function that receives it, and is not thread-safe.
 *
 * <p>A method throws a {@link io.varve.model.api.StoreException} if it would exceed one of these
 * limits:
 *
 * <ul>
 *   <li>A key has 1 to 4,096 bytes. A longer key gives {@code KEY_TOO_LARGE}, and an empty key
 *       gives {@code MALFORMED_REQUEST}.
 *   <li>A value has at most 8 MiB. A larger value gives {@code VALUE_TOO_LARGE}.
 *   <li>A transaction makes at most 10,000 reads and writes, and writes at most 16 MiB. A larger
 *       transaction gives {@code TRANSACTION_TOO_LARGE}.
 * </ul>
 */
public final class Transaction extends Snapshot {
  private static final Duration MIN_TTL = Duration.ofMillis(1);
  private static final Duration MAX_TTL = Duration.ofDays(36_500);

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
    if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException(
          "The ttl must be between 1 ms and 36,500 days, not " + ttl + ".");
    }
    view.put(key.toKey(), value.toValue().expiringAt(clock.millis() + ttl.toMillis()));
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

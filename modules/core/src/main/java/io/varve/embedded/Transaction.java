package io.varve.embedded;

import io.varve.txn.WriteView;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Reads one state of the store, and collects writes that commit together. Reads see the writes of
 * this transaction. A transaction is valid for as long as a {@link Snapshot} is.
 *
 * <p>A key has 1 to 4,096 bytes, and a value up to 8 MiB. A transaction has up to 10,000 reads and
 * writes, and writes up to 16 MiB. Beyond these limits, a method throws a {@link
 * io.varve.model.StoreException} with {@code KEY_TOO_LARGE}, {@code VALUE_TOO_LARGE} or {@code
 * TRANSACTION_TOO_LARGE}.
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

  /** Writes a value that does not expire. */
  public void put(Bytes key, Bytes value) {
    requireValid();
    view.put(key.toKey(), value.toValue());
  }

  /** Writes a text that does not expire. Key and value are stored in UTF-8. */
  public void put(String key, String value) {
    put(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Writes a value that expires {@code ttl} after this call.
   *
   * @throws IllegalArgumentException unless {@code ttl} is between 1 ms and 36,500 days
   */
  public void put(Bytes key, Bytes value, Duration ttl) {
    requireValid();
    if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0) {
      throw new IllegalArgumentException(
          "The ttl must be between 1 ms and 36,500 days, not " + ttl + ".");
    }
    view.put(key.toKey(), value.toValue().expiringAt(clock.millis() + ttl.toMillis()));
  }

  /** Deletes a key, whether it exists or not. */
  public void delete(Bytes key) {
    requireValid();
    view.delete(key.toKey());
  }

  /** Deletes the key with the UTF-8 bytes of {@code key}, whether it exists or not. */
  public void delete(String key) {
    delete(Bytes.of(key));
  }

  /**
   * Deletes all keys of {@code range}. This counts as one write, however many keys the range has.
   */
  public void deleteRange(Range range) {
    requireValid();
    view.deleteRange(range.toKeyRange());
  }
}

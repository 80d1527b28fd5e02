package io.varve.txn.interactive;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a {@link TransactionRegistry}.
 *
 * @param maxTimeout the longest lease that a client may ask for
 * @param maxOpenBytes estimated heap bytes of the reads and writes of open transactions; above this
 *     limit, new transactions, reads and writes are refused
 * @param keep how long the outcome of a transaction can be queried
 * @param maxEnded how many ended transactions to remember in the heap
 * @param commitTimeout how long to wait for a commit that is in progress
 * @param maxPerOwner how many transactions one owner may have open; null for no limit
 */
public record RegistrySettings(
    Duration maxTimeout,
    long maxOpenBytes,
    Duration keep,
    int maxEnded,
    Duration commitTimeout,
    @Nullable Integer maxPerOwner) {
  /** Sets no limit per owner. */
  public RegistrySettings(
      Duration maxTimeout, long maxOpenBytes, Duration keep, int maxEnded, Duration commitTimeout) {
    this(maxTimeout, maxOpenBytes, keep, maxEnded, commitTimeout, null);
  }
}

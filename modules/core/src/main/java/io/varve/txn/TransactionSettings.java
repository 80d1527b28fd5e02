package io.varve.txn;

import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.options.TransactionLimits;
import java.time.Duration;

/**
 * The settings of a {@link StoreTransactionManager}.
 *
 * @param maxAttempts how often {@code execute} runs a closure that conflicts, at most
 * @param syncInterval how often the log is synced if commits do not sync it
 * @param stallTimeout how long a commit waits for capacity in a memtable, and for transactions with
 *     priority
 * @param commitTimeout how long a commit waits for its log record before its outcome is unknown
 * @param batch how the chunks of a bulk load are sized
 */
public record TransactionSettings(
    TransactionLimits limits,
    int maxAttempts,
    Duration syncInterval,
    Duration stallTimeout,
    Duration commitTimeout,
    AdaptiveBatchSettings batch) {
  public static final TransactionSettings DEFAULTS =
      new TransactionSettings(
          TransactionLimits.DEFAULTS,
          16,
          Duration.ofMillis(100),
          Duration.ofSeconds(5),
          Duration.ofSeconds(30),
          AdaptiveBatchSettings.DEFAULTS);
}

package io.varve.txn.options;

import io.varve.model.StoreErrors;
import io.varve.model.history.Attribution;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a transaction.
 *
 * @param timeout how long it may stay open
 * @param id the id that identifies it in conflicts and in the log, or null
 * @param label the label given by the client, or null
 * @param attribution the author and message that its commit records, or null
 */
public record TransactionOptions(
    Isolation isolation,
    Duration timeout,
    @Nullable String id,
    @Nullable String label,
    @Nullable Attribution attribution) {
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(365);

  /** SERIALIZABLE, ten seconds, without id, label and attribution. */
  public static final TransactionOptions DEFAULTS =
      new TransactionOptions(Isolation.SERIALIZABLE, Duration.ofSeconds(10), null, null, null);

  /** Throws {@code MALFORMED_REQUEST} for a timeout below zero or beyond a year. */
  public TransactionOptions {
    if (timeout.isNegative() || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
      throw StoreErrors.malformed("timeout", "The timeout must lie between 0 and 365 days.");
    }
  }

  public TransactionOptions with(Isolation changed) {
    return new TransactionOptions(changed, timeout, id, label, attribution);
  }

  public TransactionOptions with(Duration changed) {
    return new TransactionOptions(isolation, changed, id, label, attribution);
  }

  public TransactionOptions withId(String changed) {
    return new TransactionOptions(isolation, timeout, changed, label, attribution);
  }

  public TransactionOptions labelled(@Nullable String changed) {
    return new TransactionOptions(isolation, timeout, id, changed, attribution);
  }

  public TransactionOptions attributedTo(@Nullable Attribution changed) {
    return new TransactionOptions(isolation, timeout, id, label, changed);
  }
}

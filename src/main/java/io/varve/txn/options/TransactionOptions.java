package io.varve.txn.options;

import io.varve.model.StoreErrors;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a transaction.
 *
 * @param timeout how long it may stay open
 * @param id the id that identifies it in conflicts and in the log, or null
 * @param label the label given by the client, or null
 */
public record TransactionOptions(
    Isolation isolation, Duration timeout, @Nullable String id, @Nullable String label) {
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(365);

  /** SERIALIZABLE, ten seconds, neither id nor label. */
  public static final TransactionOptions DEFAULTS =
      new TransactionOptions(Isolation.SERIALIZABLE, Duration.ofSeconds(10), null, null);

  /** Throws {@code MALFORMED_REQUEST} for a timeout below zero or beyond a year. */
  public TransactionOptions {
    if (timeout.isNegative() || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
      throw StoreErrors.malformed("timeout", "The timeout must lie between 0 and 365 days.");
    }
  }

  public TransactionOptions with(Isolation changed) {
    return new TransactionOptions(changed, timeout, id, label);
  }

  public TransactionOptions with(Duration changed) {
    return new TransactionOptions(isolation, changed, id, label);
  }

  public TransactionOptions withId(String changed) {
    return new TransactionOptions(isolation, timeout, changed, label);
  }

  public TransactionOptions labelled(@Nullable String changed) {
    return new TransactionOptions(isolation, timeout, id, changed);
  }
}

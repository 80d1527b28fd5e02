package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a transaction. The server chooses those that are null. Immutable.
 *
 * @param isolation the isolation level
 * @param readOnly whether it only reads, and so never conflicts
 * @param timeout how long it may stay open
 * @param label a name for the server's history
 * @param revision the revision to read; only for a read-only transaction
 */
public record ClientTransactionOptions(
    @Nullable VarveIsolation isolation,
    boolean readOnly,
    @Nullable Duration timeout,
    @Nullable String label,
    @Nullable Long revision) {
  /** The server's defaults. */
  public static final ClientTransactionOptions DEFAULT =
      new ClientTransactionOptions(null, false, null, null, null);

  /**
   * The timeout that stands for the longest one that the server allows, by default 5 minutes.
   * Unlike other timeouts, it counts from the first request of the transaction.
   */
  public static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(Integer.MAX_VALUE);

  public ClientTransactionOptions {
    if (revision != null && !readOnly) {
      throw new IllegalArgumentException(
          "Only a read-only transaction can read at a past revision.");
    }
  }

  /** A read-only transaction on the revision that is the newest when it begins. */
  public static ClientTransactionOptions reading() {
    return new ClientTransactionOptions(null, true, null, null, null);
  }

  /** A read-only transaction on a past revision. */
  public static ClientTransactionOptions readingAt(long revision) {
    return new ClientTransactionOptions(null, true, null, null, revision);
  }

  /** Returns a copy with another isolation level. */
  public ClientTransactionOptions isolation(VarveIsolation newIsolation) {
    return new ClientTransactionOptions(newIsolation, readOnly, timeout, label, revision);
  }

  /** Returns a copy with another limit on how long the transaction may stay open. */
  public ClientTransactionOptions timeout(Duration newTimeout) {
    return new ClientTransactionOptions(isolation, readOnly, newTimeout, label, revision);
  }

  /** Returns a copy with a name for the server's history. */
  public ClientTransactionOptions labelled(String newLabel) {
    return new ClientTransactionOptions(isolation, readOnly, timeout, newLabel, revision);
  }
}

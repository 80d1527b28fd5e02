package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a transaction. For each option that is null, the server uses its default.
 * Immutable.
 *
 * @param isolation the isolation level
 * @param readOnly whether the transaction only reads; a read-only transaction never conflicts
 * @param timeout how long the transaction may stay open
 * @param label a name for the transaction, which the server shows in its history
 * @param revision the past revision to read; allowed only for a read-only transaction
 */
public record TransactionOptions(
    @Nullable Isolation isolation,
    boolean readOnly,
    @Nullable Duration timeout,
    @Nullable String label,
    @Nullable Long revision) {
  /** The options of a read-write transaction with the server's default settings. */
  public static final TransactionOptions DEFAULT =
      new TransactionOptions(null, false, null, null, null);

  /**
   * A special timeout that selects the longest timeout the server allows, which is 5 minutes by
   * default. This timeout starts at the first request of the transaction, whereas other timeouts
   * start when the transaction is created.
   */
  public static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(Integer.MAX_VALUE);

  public TransactionOptions {
    if (revision != null && !readOnly) {
      throw new IllegalArgumentException(
          "Only a read-only transaction can read at a past revision.");
    }
  }

  /**
   * Returns the options of a read-only transaction that reads the newest revision at the time of
   * its first request.
   */
  public static TransactionOptions reading() {
    return new TransactionOptions(null, true, null, null, null);
  }

  /** Returns the options of a read-only transaction that reads the given past revision. */
  public static TransactionOptions readingAt(long revision) {
    return new TransactionOptions(null, true, null, null, revision);
  }

  /** Returns a copy of these options with the given isolation level. */
  public TransactionOptions isolation(Isolation newIsolation) {
    return new TransactionOptions(newIsolation, readOnly, timeout, label, revision);
  }

  /**
   * Returns a copy of these options with the given limit on how long the transaction may stay open.
   */
  public TransactionOptions timeout(Duration newTimeout) {
    return new TransactionOptions(isolation, readOnly, newTimeout, label, revision);
  }

  /** Returns a copy of these options with a label, which the server shows in its history. */
  public TransactionOptions labelled(String newLabel) {
    return new TransactionOptions(isolation, readOnly, timeout, newLabel, revision);
  }

  /** The isolation level of a transaction. */
  public enum Isolation {
    /** The result is the same as if the transactions had run one at a time, in some order. */
    SERIALIZABLE,
    /**
     * All reads of a transaction see the same revision, and concurrent writes to the same key
     * conflict. Write skew is possible: two transactions can both commit even though each changes a
     * key that the other transaction has read.
     */
    SNAPSHOT
  }
}

package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.model.capacity.HeapShare;
import io.varve.txn.TransactionSettings;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.interactive.RegistrySettings;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * Limits and defaults of transactions.
 *
 * @param defaultIsolation isolation level of a transaction whose request sets none
 * @param timeout how long a transaction may stay open before it is rolled back
 * @param maxTimeout longest timeout that a client may request
 * @param maxActive maximum open transactions; as many more may run within single requests
 * @param maxActivePerCaller maximum open interactive transactions per caller; unlimited by default
 * @param maxOpenBytes heap for the reads and writes of all open transactions
 * @param maxOperations maximum reads and writes of one transaction
 * @param maxBytes maximum bytes of keys and values that one transaction writes
 * @param maxAttempts maximum attempts of a conflicting request on the server
 * @param stallTimeout how long a commit waits for a flush or a prioritized transaction
 * @param commitTimeout how long a commit waits for the log until its outcome is unknown
 * @param slowThreshold duration above which a transaction is logged as slow; 0 for never
 */
@ConfigurationProperties("varve.transaction")
public record TransactionProperties(
    @DefaultValue("SERIALIZABLE") Isolation defaultIsolation,
    @DefaultValue("10s") Duration timeout,
    @DefaultValue("5m") Duration maxTimeout,
    @DefaultValue("10000") int maxActive,
    @Nullable Integer maxActivePerCaller,
    @DefaultValue("128MB") DataSize maxOpenBytes,
    @DefaultValue("10000") int maxOperations,
    @DefaultValue("16MB") DataSize maxBytes,
    @DefaultValue("16") int maxAttempts,
    @DefaultValue("5s") Duration stallTimeout,
    @DefaultValue("30s") Duration commitTimeout,
    @DefaultValue("1s") Duration slowThreshold) {

  /** Ended transactions that are remembered, not counting committed ones; 200 bytes each. */
  private static final int MAX_ENDED = HeapShare.of(32 * 200, 100_000);

  public TransactionProperties {
    var check = new ValueCheck("varve.transaction");
    // A single write cannot ask for another isolation level.
    if (defaultIsolation == Isolation.READ_ONLY) {
      throw check.invalid(
          "default-isolation",
          defaultIsolation,
          "SERIALIZABLE or SNAPSHOT, so that transactions can write");
    }
    check.atLeast("timeout", timeout, "1ms");
    check.atLeast("max-timeout", maxTimeout, "1ms");
    check.atLeast("max-active", maxActive, 1);
    check.atLeast("max-active-per-caller", maxActivePerCaller, 1);
    check.atLeast("max-open-bytes", maxOpenBytes, "1B");
    check.atLeast("max-operations", maxOperations, 1);
    check.atLeast("max-bytes", maxBytes, "1B");
    check.atLeast("max-attempts", maxAttempts, 1);
    check.atLeast("stall-timeout", stallTimeout, "0s");
    check.atLeast("commit-timeout", commitTimeout, "1ms");
    check.atLeast("slow-threshold", slowThreshold, "0s");
  }

  TransactionLimits toLimits(LimitsProperties limits) {
    return new TransactionLimits(
        limits.keyBytesAsInt(),
        limits.valueBytesAsInt(),
        maxOperations,
        maxBytes.toBytes(),
        maxActive);
  }

  /** Returns the settings of the transaction manager. */
  public TransactionSettings toSettings(
      LimitsProperties limits, AdaptiveBatchSettings batch, Duration syncInterval) {
    return new TransactionSettings(
        toLimits(limits), maxAttempts, syncInterval, stallTimeout, commitTimeout, batch);
  }

  /** Returns the limits of interactive transactions, whose outcomes are stored for {@code keep}. */
  public RegistrySettings toRegistrySettings(Duration keep) {
    if (maxTimeout.compareTo(timeout) < 0) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.transaction.max-timeout",
          maxTimeout,
          "It must not be below varve.transaction.timeout, which is " + timeout + ".");
    }
    return new RegistrySettings(
        maxTimeout, maxOpenBytes.toBytes(), keep, MAX_ENDED, commitTimeout, maxActivePerCaller);
  }

  /** Returns the options of a transaction whose request sets none. */
  public TransactionOptions toOptions() {
    return new TransactionOptions(defaultIsolation, timeout, null, null, null);
  }
}

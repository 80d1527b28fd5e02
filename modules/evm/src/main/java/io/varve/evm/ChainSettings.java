package io.varve.evm;

import io.varve.evm.block.StateOverride;
import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.model.Key;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;

/**
 * The settings of a chain. {@code chainId}, {@code dev} and {@code stateRoot} are fixed by its
 * first block, and {@code fork} can only change to a later fork.
 *
 * @param prefix the prefix of all keys of the chain
 * @param dev whether the chain has the {@link DevAccounts} and the {@link DevControls}
 * @param stateRoot whether the chain keeps a trie, which state roots and proofs require
 * @param genesis the accounts of the first block
 */
public record ChainSettings(
    String name,
    Key prefix,
    long chainId,
    Fork fork,
    boolean dev,
    boolean stateRoot,
    Map<Address, StateOverride> genesis,
    Blocks blocks,
    Pool mempool,
    Calls calls) {
  /** The maximum gas of a block or a call. Limiting gas also limits the memory of a contract. */
  public static final long MAX_GAS = 1_000_000_000;

  /** The maximum size of the code that can be assigned to an account without a transaction. */
  public static final int MAX_GIVEN_CODE_BYTES = 256 << 10;

  /**
   * The settings of blocks.
   *
   * @param interval the time between blocks, or zero to build a block for each transaction
   * @param baseFee the base fee in wei per gas, which does not change with demand
   * @param coinbase the account that gets the tips
   * @param threads how many threads execute a block
   */
  public record Blocks(
      Duration interval,
      int maxTransactions,
      long gasLimit,
      BigInteger baseFee,
      Address coinbase,
      int threads) {
    public static final Blocks DEFAULTS =
        new Blocks(
            Duration.ZERO,
            1000,
            60_000_000,
            BigInteger.TEN.pow(9),
            Address.ZERO,
            Runtime.getRuntime().availableProcessors());
  }

  /**
   * The limits of the mempool.
   *
   * @param expiry how long a transaction may wait for a missing transaction with a lower nonce
   */
  public record Pool(
      int maxCount, long maxBytes, int maxPerAccount, int maxTransactionBytes, Duration expiry) {
    public static final Pool DEFAULTS =
        new Pool(5000, 32 << 20, 256, 128 << 10, Duration.ofHours(3));
  }

  /**
   * The limits of reads.
   *
   * @param timeout the maximum duration of a call, an estimate, a trace or a search for logs
   */
  public record Calls(long gasCap, Duration timeout, int maxLogs, long maxLogBytes) {
    public static final Calls DEFAULTS =
        new Calls(50_000_000, Duration.ofSeconds(5), 10_000, 8 << 20);
  }
}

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
 * first block, and {@code fork} can only move forward.
 *
 * @param prefix the prefix of all its keys
 * @param dev whether it has the {@link DevAccounts} and the {@link DevControls}
 * @param stateRoot whether it keeps a trie, for state roots and proofs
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
  /** The most gas of a block or a call. Gas bounds the memory of a contract. */
  public static final long MAX_GAS = 1_000_000_000;

  /** The longest code that an account can be given without a transaction. */
  public static final int MAX_GIVEN_CODE_BYTES = 256 << 10;

  /** Returns the default settings of a dev chain. */
  public static ChainSettings dev(String name) {
    return new ChainSettings(
        name,
        Key.of("evm/" + name + "/"),
        31_337,
        Fork.OSAKA,
        true,
        false,
        Map.of(),
        Blocks.DEFAULTS,
        Pool.DEFAULTS,
        Calls.DEFAULTS);
  }

  /**
   * The settings of blocks.
   *
   * @param interval the time between blocks; zero for a block for each transaction
   * @param baseFee wei for a unit of gas; it does not follow demand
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
   * The bounds of the mempool.
   *
   * @param expiry how long a transaction waits for one with a lower nonce that is missing
   */
  public record Pool(
      int maxCount, long maxBytes, int maxPerAccount, int maxTransactionBytes, Duration expiry) {
    public static final Pool DEFAULTS =
        new Pool(5000, 32 << 20, 256, 128 << 10, Duration.ofHours(3));
  }

  /**
   * The bounds of reads.
   *
   * @param timeout the longest time of a call, an estimate, a trace or a search for logs
   */
  public record Calls(long gasCap, Duration timeout, int maxLogs, long maxLogBytes) {
    public static final Calls DEFAULTS =
        new Calls(50_000_000, Duration.ofSeconds(5), 10_000, 8 << 20);
  }
}

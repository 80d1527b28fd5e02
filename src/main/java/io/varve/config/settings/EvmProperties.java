package io.varve.config.settings;

import io.varve.config.settings.binding.ValueCheck;
import io.varve.evm.ChainSettings;
import io.varve.evm.EvmMemoryBudget;
import io.varve.evm.block.StateOverride;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.rpc.RpcLimits;
import io.varve.model.Key;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the chain of this service.
 *
 * @param enabled whether the service runs a chain of Ethereum contracts
 * @param chain name of the chain, in its prefix evm/NAME/ and endpoint /v1/evm/NAME
 * @param chainId chain id with which transactions are signed (EIP-155)
 * @param fork hard fork: shanghai, cancun, prague or osaka
 * @param dev whether the chain has publicly known funded accounts, and the controls of Hardhat and
 *     anvil
 * @param stateRoot whether the chain maintains a Merkle-Patricia trie, for state roots and
 *     eth_getProof
 * @param directWrites whether the key-value API may write the keys of the chain
 * @param port additional port that serves only JSON-RPC, at the path /
 * @param balances genesis balances in wei, by address
 * @param code runtime bytecode in block 0, in hex, by address
 * @param clientName name with which web3_clientVersion begins; Hardhat's test helpers need "anvil"
 *     or "hardhat" there
 */
@ConfigurationProperties("varve.evm")
public record EvmProperties(
    @DefaultValue("false") boolean enabled,
    @DefaultValue("main") String chain,
    @DefaultValue("1337") long chainId,
    @DefaultValue("osaka") Fork fork,
    @DefaultValue("false") boolean dev,
    @DefaultValue("false") boolean stateRoot,
    @DefaultValue("false") boolean directWrites,
    @Nullable Integer port,
    @DefaultValue Map<String, BigInteger> balances,
    @DefaultValue Map<String, String> code,
    @DefaultValue("Varve") String clientName,
    @DefaultValue Block block,
    @DefaultValue Mempool mempool,
    @DefaultValue Call call,
    @DefaultValue Rpc rpc) {

  /** The largest integer that clients in JavaScript read exactly. */
  private static final long MAX_CHAIN_ID = (1L << 53) - 1;

  private static final long MAX_GAS = ChainSettings.MAX_GAS;

  private static final long TRANSFER_GAS = 21_000;

  /** With balances of so many bits, no sum of them overflows a word. */
  private static final int BALANCE_BITS = 224;

  private static final String ADDRESS = "0x[0-9a-fA-F]{40}";

  public EvmProperties {
    var check = new ValueCheck("varve.evm");
    check.matches(
        "chain",
        chain,
        "[a-z0-9][a-z0-9-]{0,31}",
        "1 to 32 lowercase letters, digits or '-', not starting with '-'");
    check.between("chain-id", chainId, 1, MAX_CHAIN_ID);
    check.between("port", port, 1, 65_535);
    check.matches("client-name", clientName, "[ -~]{1,64}", "1 to 64 printable ASCII characters");
  }

  /**
   * Settings of blocks.
   *
   * @param interval time between two blocks; 0 mines each transaction at once
   * @param maxTransactions maximum transactions of a block
   * @param gasLimit maximum gas of a block
   * @param baseFee fixed base fee in wei per gas
   * @param coinbase address that receives the tips; the zero address by default
   * @param threads threads that execute a block; by default one per processor, heap permitting
   */
  public record Block(
      @DefaultValue("0s") Duration interval,
      @DefaultValue("1000") int maxTransactions,
      @DefaultValue("60000000") long gasLimit,
      @DefaultValue("1000000000") long baseFee,
      @Nullable String coinbase,
      @Nullable Integer threads) {
    public Block {
      var check = new ValueCheck("varve.evm.block");
      check.between("interval", interval, "0s", "1d");
      check.between("max-transactions", maxTransactions, 1, 10_000);
      check.between("gas-limit", gasLimit, TRANSFER_GAS, MAX_GAS);
      check.atLeast("base-fee", baseFee, 0);
      check.matches("coinbase", coinbase, ADDRESS, "0x and 40 hex digits, quoted in YAML");
      check.between("threads", threads, 1, 256);
    }

    ChainSettings.Blocks toSettings(int fittingThreads) {
      return new ChainSettings.Blocks(
          interval,
          maxTransactions,
          gasLimit,
          BigInteger.valueOf(baseFee),
          coinbase == null ? Address.ZERO : Address.parse(coinbase),
          threads == null ? fittingThreads : threads);
    }
  }

  /**
   * Limits on transactions that wait for a block.
   *
   * @param maxCount maximum transactions in the mempool
   * @param maxBytes maximum bytes of all transactions in the mempool
   * @param maxPerAccount maximum transactions of one sender in the mempool
   * @param maxTransactionBytes maximum size of one signed transaction
   * @param expiry how long a transaction may wait in the mempool
   */
  public record Mempool(
      @DefaultValue("5000") int maxCount,
      @DefaultValue("32MB") DataSize maxBytes,
      @DefaultValue("256") int maxPerAccount,
      @DefaultValue("128KB") DataSize maxTransactionBytes,
      @DefaultValue("3h") Duration expiry) {
    public Mempool {
      var check = new ValueCheck("varve.evm.mempool");
      check.atLeast("max-count", maxCount, 1);
      check.atLeast("max-bytes", maxBytes, "1KB");
      check.atLeast("max-per-account", maxPerAccount, 1);
      check.atLeast("max-transaction-bytes", maxTransactionBytes, "1KB");
      check.between("expiry", expiry, "1s", "365d");
    }

    ChainSettings.Pool toSettings() {
      int eachBytes =
          LimitsProperties.bounded(
              "varve.evm.mempool.max-transaction-bytes",
              maxTransactionBytes,
              DataSize.ofMegabytes(2));
      return new ChainSettings.Pool(maxCount, maxBytes.toBytes(), maxPerAccount, eachBytes, expiry);
    }
  }

  /**
   * Limits on calls that read the chain.
   *
   * @param gasCap maximum gas of one eth_call, estimate or trace
   * @param timeout maximum duration of one call or log search
   * @param maxLogs maximum logs in one result
   * @param maxLogBytes maximum bytes of the logs in one result
   */
  public record Call(
      @DefaultValue("50000000") long gasCap,
      @DefaultValue("5s") Duration timeout,
      @DefaultValue("10000") int maxLogs,
      @DefaultValue("8MB") DataSize maxLogBytes) {
    public Call {
      var check = new ValueCheck("varve.evm.call");
      check.between("gas-cap", gasCap, TRANSFER_GAS, MAX_GAS);
      check.between("timeout", timeout, "1ms", "1h");
      check.atLeast("max-logs", maxLogs, 1);
      check.atLeast("max-log-bytes", maxLogBytes, "1KB");
    }

    ChainSettings.Calls toSettings() {
      return new ChainSettings.Calls(gasCap, timeout, maxLogs, maxLogBytes.toBytes());
    }
  }

  /**
   * Limits on requests of JSON-RPC.
   *
   * @param maxBatch maximum calls in one JSON-RPC request
   * @param maxRequestBytes maximum size of a JSON-RPC request
   * @param maxResponseBytes maximum size of a JSON-RPC response, traces included
   * @param timeout age of a request after which none of its calls starts
   * @param maxFilters maximum filters of all callers
   * @param maxFiltersPerCaller maximum filters per caller
   * @param filterExpiry how long an unused filter is retained
   */
  public record Rpc(
      @DefaultValue("1000") int maxBatch,
      @DefaultValue("5MB") DataSize maxRequestBytes,
      @DefaultValue("32MB") DataSize maxResponseBytes,
      @DefaultValue("30s") Duration timeout,
      @DefaultValue("512") int maxFilters,
      @DefaultValue("128") int maxFiltersPerCaller,
      @DefaultValue("5m") Duration filterExpiry) {
    public Rpc {
      var check = new ValueCheck("varve.evm.rpc");
      check.between("max-batch", maxBatch, 1, 10_000);
      check.atLeast("max-request-bytes", maxRequestBytes, "1KB");
      check.atLeast("max-response-bytes", maxResponseBytes, "4KB");
      check.between("timeout", timeout, "1ms", "1h");
      check.atLeast("max-filters", maxFilters, 0);
      check.atLeast("max-filters-per-caller", maxFiltersPerCaller, 0);
      check.between("filter-expiry", filterExpiry, "1s", "365d");
    }

    /** Returns the limits of JSON-RPC; throws if a size is above 1 GB. */
    public RpcLimits toLimits() {
      DataSize max = DataSize.ofGigabytes(1);
      return new RpcLimits(
          maxBatch,
          LimitsProperties.bounded("varve.evm.rpc.max-request-bytes", maxRequestBytes, max),
          LimitsProperties.bounded("varve.evm.rpc.max-response-bytes", maxResponseBytes, max),
          timeout,
          maxFilters,
          maxFiltersPerCaller,
          filterExpiry);
    }
  }

  /** Returns the settings of the chain; {@code blockThreads} applies unless the threads are set. */
  public ChainSettings toSettings(int blockThreads) {
    return new ChainSettings(
        chain,
        Key.of("evm/" + chain + "/"),
        chainId,
        fork,
        dev,
        stateRoot,
        genesis(),
        block.toSettings(blockThreads),
        mempool.toSettings(),
        call.toSettings());
  }

  /** Returns how many threads may execute contracts in a heap of {@code heapBytes}. */
  public EvmMemoryBudget toMemoryBudget(long heapBytes) {
    return new EvmMemoryBudget(
        heapBytes, fork, block.gasLimit(), call.gasCap(), rpc.maxResponseBytes().toBytes());
  }

  private Map<Address, StateOverride> genesis() {
    Map<Address, StateOverride> genesis = new HashMap<>();
    balances.forEach(
        (address, wei) -> {
          if (!address.matches(ADDRESS) || wei.signum() < 0 || wei.bitLength() > BALANCE_BITS) {
            throw new FailureAnalyzedException(
                "varve.evm.balances cannot give " + wei + " wei to " + address + ".",
                "Name an address of 0x and 40 hex digits, quoted in YAML, and a balance from 0 to"
                    + " below 2^"
                    + BALANCE_BITS
                    + ".");
          }
          genesis.put(Address.parse(address), StateOverride.ofBalance(wei));
        });
    code.forEach(
        (address, hex) -> {
          Data bytes = codeOf(address, hex);
          genesis.merge(
              Address.parse(address),
              StateOverride.ofContract(bytes),
              (funded, contract) ->
                  new StateOverride(contract.nonce(), funded.balance(), bytes, false, Map.of()));
        });
    return genesis;
  }

  private static Data codeOf(String address, String hex) {
    boolean isHex =
        hex.startsWith("0x")
            && hex.length() % 2 == 0
            && hex.chars().skip(2).allMatch(HexFormat::isHexDigit);
    if (!address.matches(ADDRESS)
        || !isHex
        || hex.length() / 2 - 1 > ChainSettings.MAX_GIVEN_CODE_BYTES) {
      throw new FailureAnalyzedException(
          "varve.evm.code cannot give its value to " + address + ".",
          "Name an address of 0x and 40 hex digits, and up to "
              + ChainSettings.MAX_GIVEN_CODE_BYTES
              + " bytes of code as 0x and hex digits. Quote both in YAML.");
    }
    return Data.parse(hex);
  }
}

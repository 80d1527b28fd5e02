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

/**
 * Settings of the Ethereum chain that this service can run.
 *
 * @param enabled whether the service runs a chain of Ethereum contracts
 * @param chain name of the chain. The chain's keys have the prefix evm/NAME/, and its endpoint is
 *     /v1/evm/NAME
 * @param chainId chain id with which transactions are signed (EIP-155)
 * @param fork hard fork whose rules the chain follows: shanghai, cancun, prague or osaka
 * @param dev whether this is a development chain, which has funded accounts with publicly known
 *     keys and offers the control methods of Hardhat and anvil
 * @param stateRoot whether the chain maintains a Merkle-Patricia trie, which state roots and
 *     eth_getProof require
 * @param directWrites whether the key-value API may write the keys of the chain
 * @param port additional port that serves only JSON-RPC, at the path /. By default, there is no
 *     such port
 * @param balances initial balances in block 0, as a map from address to an amount in wei
 * @param code contracts that exist in block 0, as a map from address to runtime bytecode in hex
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
    @DefaultValue Block block) {

  /** The largest integer that clients in JavaScript read exactly. */
  private static final long MAX_CHAIN_ID = (1L << 53) - 1;

  private static final long MAX_GAS = ChainSettings.MAX_GAS;

  private static final long TRANSFER_GAS = 21_000;

  /** The maximum bits of a balance, chosen so that no sum of balances overflows a word. */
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
  }

  /**
   * Settings of blocks.
   *
   * @param interval time between two blocks. With 0, each transaction is mined at once
   * @param gasLimit maximum gas that the transactions of one block may use
   * @param baseFee base fee of every block, in wei per gas
   */
  public record Block(
      @DefaultValue("0s") Duration interval,
      @DefaultValue("60000000") long gasLimit,
      @DefaultValue("1000000000") long baseFee) {
    public Block {
      var check = new ValueCheck("varve.evm.block");
      check.between("interval", interval, "0s", "1d");
      check.between("gas-limit", gasLimit, TRANSFER_GAS, MAX_GAS);
      check.atLeast("base-fee", baseFee, 0);
    }

    ChainSettings.Blocks toSettings(int threads) {
      ChainSettings.Blocks fixed = ChainSettings.Blocks.DEFAULTS;
      return new ChainSettings.Blocks(
          interval,
          fixed.maxTransactions(),
          gasLimit,
          BigInteger.valueOf(baseFee),
          fixed.coinbase(),
          threads);
    }
  }

  /** Returns the settings of the chain for a machine with this number of processors. */
  public ChainSettings toSettings(DerivedLimits derived, int processors) {
    ChainSettings.Pool pool = ChainSettings.Pool.DEFAULTS;
    ChainSettings.Calls calls = ChainSettings.Calls.DEFAULTS;
    return new ChainSettings(
        chain,
        Key.of("evm/" + chain + "/"),
        chainId,
        fork,
        dev,
        stateRoot,
        genesis(),
        block.toSettings(toMemoryBudget(derived).blockThreads(processors)),
        new ChainSettings.Pool(
            pool.maxCount(),
            derived.mempoolBytes(),
            pool.maxPerAccount(),
            pool.maxTransactionBytes(),
            pool.expiry()),
        new ChainSettings.Calls(
            derived.callGas(), calls.timeout(), calls.maxLogs(), derived.evmLogBytes()));
  }

  /** Returns how many threads may execute contracts. */
  public EvmMemoryBudget toMemoryBudget(DerivedLimits derived) {
    return new EvmMemoryBudget(
        derived.heapBytes(), fork, block.gasLimit(), derived.callGas(), derived.rpcResponseBytes());
  }

  /** Returns the limits of JSON-RPC. */
  public static RpcLimits rpcLimits(DerivedLimits derived) {
    return RpcLimits.withMaxAnswerBytes(derived.rpcResponseBytes());
  }

  /**
   * Returns the prefix of web3_clientVersion. Hardhat's test helpers require it to contain "anvil"
   * or "hardhat".
   */
  public String clientName() {
    return dev ? "anvil-compatible-Varve" : "Varve";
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

package io.varve.evm.rpc;

import static io.varve.evm.rpc.JsonObject.quantity;
import static java.util.Objects.requireNonNull;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainSettings;
import io.varve.evm.ChainView;
import io.varve.evm.DevAccounts;
import io.varve.evm.Receipt;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/** Describes the service, its chain and the fees. */
final class NodeMethods {
  private static final int MAX_HISTORY_BLOCKS = 1024;
  private static final int MAX_PERCENTILES = 100;

  /**
   * A history with rewards ends after the blocks with so much gas, since it reads their receipts.
   */
  private static final long MAX_HISTORY_GAS = 1_000_000_000;

  private final Chain chain;
  private final String version;

  NodeMethods(Chain chain, String version) {
    this.chain = chain;
    this.version = version;
  }

  List<RpcMethod> methods() {
    ChainSettings settings = chain.settings();
    return List.of(
        constant("web3_clientVersion", "Varve/" + version),
        constant("net_version", Long.toString(settings.chainId())),
        constant("net_listening", true),
        constant("net_peerCount", quantity(0)),
        constant("eth_chainId", quantity(settings.chainId())),
        constant("eth_syncing", false),
        constant("eth_coinbase", settings.blocks().coinbase()),
        constant("eth_accounts", settings.dev() ? DevAccounts.keys().keySet() : List.of()),
        // The base fee is constant, and a transaction needs no tip to get into a block.
        constant("eth_gasPrice", quantity(settings.blocks().baseFee())),
        constant("eth_maxPriorityFeePerGas", quantity(0)),
        constant("eth_blobBaseFee", ChainJson.BLOB_GAS_PRICE),
        new RpcMethod("web3_sha3", MethodKind.SCAN, 1, p -> Word.keccak(p.at(0).data().array())),
        new RpcMethod("eth_feeHistory", MethodKind.CALL, 3, this::feeHistory));
  }

  private static RpcMethod constant(String name, Object result) {
    return new RpcMethod(name, MethodKind.LOOKUP, 0, _ -> result);
  }

  private JsonObject feeHistory(Params params) {
    long count = Math.min(params.at(0).number(), MAX_HISTORY_BLOCKS);
    BlockId newest = BlockId.ofNumber(params.at(1));
    List<Double> percentiles = params.at(2).list(NodeMethods::percentile, MAX_PERCENTILES);
    if (!percentiles.equals(percentiles.stream().sorted().toList())) {
      throw params.at(2).mustBe("in ascending order");
    }
    return chain.read(view -> history(view, newest.require(view).number(), count, percentiles));
  }

  private JsonObject history(ChainView view, long newest, long count, List<Double> percentiles) {
    Deque<String> baseFees = new ArrayDeque<>();
    Deque<Double> ratios = new ArrayDeque<>();
    Deque<List<String>> rewards = new ArrayDeque<>();
    Block next = view.block(newest + 1);
    baseFees.add(
        quantity(next == null ? chain.settings().blocks().baseFee() : next.header().baseFee()));
    long oldest = newest + 1;
    long gas = 0;
    while (oldest > 0 && ratios.size() < count && gas < MAX_HISTORY_GAS) {
      Block block = requireNonNull(view.block(--oldest));
      baseFees.addFirst(quantity(block.header().baseFee()));
      ratios.addFirst((double) block.header().gasUsed() / block.header().gasLimit());
      if (!percentiles.isEmpty()) {
        List<Receipt> byPrice = new ArrayList<>(view.receipts(block));
        byPrice.sort(Comparator.comparing(receipt -> ChainJson.gasPrice(block, receipt)));
        rewards.addFirst(
            percentiles.stream().map(each -> quantity(tip(block, byPrice, each))).toList());
        gas += block.header().gasUsed();
      }
    }
    return new JsonObject()
        .put("oldestBlock", quantity(oldest))
        .put("baseFeePerGas", baseFees)
        .put("gasUsedRatio", ratios)
        .putIfPresent("reward", percentiles.isEmpty() ? null : rewards);
  }

  /** Returns the tip per gas at a percentile of the gas that a block used. */
  private static BigInteger tip(Block block, List<Receipt> byPrice, double percentile) {
    double gasLeft = block.header().gasUsed() * percentile / 100;
    for (Receipt receipt : byPrice) {
      gasLeft -= receipt.gasUsed();
      if (gasLeft <= 0) {
        return ChainJson.gasPrice(block, receipt).subtract(block.header().baseFee());
      }
    }
    return BigInteger.ZERO;
  }

  private static double percentile(Param param) {
    double value = param.json().isNumber() ? param.json().numberValue().doubleValue() : -1;
    if (value < 0 || value > 100) {
      throw param.mustBe("a number from 0 to 100");
    }
    return value;
  }
}

package io.varve.evm.methods;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import io.varve.evm.block.Receipt;
import io.varve.evm.machine.BlockContext;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Fork;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The methods that report fees. Fees do not change with demand, and a transaction needs no tip to
 * get into a block.
 */
final class FeeMethods {
  private static final int MAX_HISTORY_BLOCKS = 1024;
  private static final int MAX_PERCENTILES = 100;

  /**
   * The maximum total gas of the blocks for which one call of {@code eth_feeHistory} computes
   * rewards. The limit exists because computing rewards reads the receipts of each block.
   */
  private static final long MAX_HISTORY_GAS = 1_000_000_000;

  private final Chain chain;

  FeeMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    RpcMethod.Body baseFee = _ -> JsonObject.quantity(chain.read(ChainView::nextBaseFee));
    return List.of(
        new RpcMethod("eth_gasPrice", MethodKind.LOOKUP, 0, baseFee),
        new RpcMethod("eth_baseFee", MethodKind.LOOKUP, 0, baseFee),
        RpcMethod.constant("eth_maxPriorityFeePerGas", JsonObject.quantity(0)),
        RpcMethod.constant("eth_blobBaseFee", ChainJson.BLOB_GAS_PRICE),
        new RpcMethod("eth_feeHistory", MethodKind.CALL, 3, this::feeHistory));
  }

  private JsonObject feeHistory(Params params) {
    long count = Math.min(params.at(0).number(), MAX_HISTORY_BLOCKS);
    BlockId newest = BlockId.ofNumber(params.at(1));
    List<Double> percentiles = params.at(2).list(FeeMethods::percentile, MAX_PERCENTILES);
    if (!percentiles.equals(percentiles.stream().sorted().toList())) {
      throw params.at(2).mustBe("in ascending order");
    }
    return chain.read(view -> history(view, newest.require(view).number(), count, percentiles));
  }

  private JsonObject history(ChainView view, long newest, long count, List<Double> percentiles) {
    Deque<BlockHeader> headers = new ArrayDeque<>();
    Deque<List<String>> rewards = new ArrayDeque<>();
    long oldest = newest + 1;
    long gas = 0;
    while (oldest > 0 && headers.size() < count && gas < MAX_HISTORY_GAS) {
      Block block = Objects.requireNonNull(view.block(--oldest));
      headers.addFirst(block.header());
      if (!percentiles.isEmpty()) {
        List<Receipt> byPrice = new ArrayList<>(view.receipts(block));
        byPrice.sort(Comparator.comparing(receipt -> ChainJson.gasPrice(block, receipt)));
        rewards.addFirst(
            percentiles.stream()
                .map(each -> JsonObject.quantity(tip(block, byPrice, each)))
                .toList());
        gas += block.header().gasUsed();
      }
    }
    Block next = view.block(newest + 1);
    BigInteger nextBaseFee = next == null ? view.nextBaseFee() : next.header().baseFee();
    Fork nextFork = next == null ? chain.settings().fork() : next.header().fork();
    return new JsonObject()
        .put("oldestBlock", JsonObject.quantity(oldest))
        .put(
            "baseFeePerGas",
            Stream.concat(headers.stream().map(BlockHeader::baseFee), Stream.of(nextBaseFee))
                .map(JsonObject::quantity))
        .put(
            "gasUsedRatio",
            headers.stream().map(header -> (double) header.gasUsed() / header.gasLimit()))
        .put(
            "baseFeePerBlobGas",
            Stream.concat(headers.stream().map(BlockHeader::fork), Stream.of(nextFork))
                .map(FeeMethods::blobGasPrice))
        .put("blobGasUsedRatio", headers.stream().map(FeeMethods::blobGasUsedRatio))
        .putIfPresent("reward", percentiles.isEmpty() ? null : rewards);
  }

  private static String blobGasPrice(Fork fork) {
    return fork.isAtLeast(Fork.CANCUN) ? ChainJson.BLOB_GAS_PRICE : JsonObject.quantity(0);
  }

  private static double blobGasUsedRatio(BlockHeader header) {
    long most = header.fork().maxBlobs() * BlockContext.GAS_PER_BLOB;
    return most == 0 ? 0 : (double) header.blobGasUsed() / most;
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

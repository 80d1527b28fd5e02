package io.varve.evm.methods;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import io.varve.evm.block.Receipt;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcException;
import io.varve.evm.rpc.RpcMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** Traces calls, and re-executes transactions and blocks to trace them. */
final class TraceMethods {
  private final Chain chain;
  private final long maxResponseBytes;

  TraceMethods(Chain chain, long maxResponseBytes) {
    this.chain = chain;
    this.maxResponseBytes = maxResponseBytes;
  }

  List<RpcMethod> methods() {
    return List.of(
        new RpcMethod("debug_traceCall", MethodKind.CALL, 3, this::traceCall),
        new RpcMethod("debug_traceTransaction", MethodKind.CALL, 2, this::traceTransaction),
        new RpcMethod(
            "debug_traceBlockByNumber",
            MethodKind.CALL,
            2,
            p -> traceBlock(BlockId.ofNumber(p.at(0)), p.at(1))),
        new RpcMethod(
            "debug_traceBlockByHash",
            MethodKind.CALL,
            2,
            p -> traceBlock(new BlockId.ByHash(p.at(0).hash()), p.at(1))));
  }

  private JsonObject traceCall(Params params) {
    var request = new TransactionRequest(params.at(0), chain.settings().chainId());
    Param options = params.at(2);
    options.get("txIndex").refuse();
    options.get("stateOverride").refuse(); // the name that viem has for stateOverrides
    var traces = new TraceRunner(options, maxResponseBytes);
    return BlockId.of(params.at(1))
        .read(
            chain,
            state ->
                traces
                    .record(
                        request.asCall(
                            state, options.get("stateOverrides"), options.get("blockOverrides")),
                        0)
                    .json());
  }

  private JsonObject traceTransaction(Params params) {
    Word hash = params.at(0).hash();
    var traces = new TraceRunner(params.at(1), maxResponseBytes);
    return chain.read(
        view -> {
          Receipt receipt = view.receipt(hash);
          if (receipt == null) {
            throw new RpcException(RpcException.NOT_FOUND, "transaction not found in any block");
          }
          Block block = Objects.requireNonNull(view.block(receipt.blockNumber()));
          return replay(view, block, receipt.index(), receipt.index(), traces).getFirst();
        });
  }

  private List<JsonObject> traceBlock(BlockId id, Param options) {
    if (id == BlockId.Tag.PENDING) {
      throw new RpcException(
          RpcException.INVALID_PARAMS, "The pending block cannot be traced. Use debug_traceCall.");
    }
    var traces = new TraceRunner(options, maxResponseBytes);
    return chain.read(
        view -> {
          Block block = id.require(view);
          if (block.number() == 0) {
            throw new RpcException(RpcException.REFUSED, "genesis is not traceable");
          }
          List<Word> hashes = block.transactions();
          List<JsonObject> results =
              hashes.isEmpty() ? List.of() : replay(view, block, 0, hashes.size() - 1, traces);
          return IntStream.range(0, hashes.size())
              .mapToObj(
                  i -> new JsonObject().put("txHash", hashes.get(i)).put("result", results.get(i)))
              .toList();
        });
  }

  /** Returns the traces of the transactions from the index {@code first} to {@code last}. */
  private static List<JsonObject> replay(
      ChainView view, Block block, int first, int last, TraceRunner traces) {
    List<JsonObject> results = new ArrayList<>();
    view.replay(
        block,
        last,
        (receipt, execution) -> {
          if (receipt.index() < first) {
            return execution.run(null);
          }
          TraceRunner.Trace trace = traces.record(execution, receipt.firstLogIndex());
          results.add(trace.json());
          return trace.result();
        });
    return results;
  }
}

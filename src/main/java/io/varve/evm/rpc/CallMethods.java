package io.varve.evm.rpc;

import static io.varve.evm.rpc.JsonObject.quantity;

import io.varve.evm.Chain;
import io.varve.evm.HistoricalState;
import io.varve.evm.Receipt;
import io.varve.evm.StateOverride;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.trace.AccessListTracer;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Runs transactions without changing the chain: calls, estimates, access lists and traces. */
final class CallMethods {
  private final Chain chain;
  private final long maxResponseBytes;

  CallMethods(Chain chain, long maxResponseBytes) {
    this.chain = chain;
    this.maxResponseBytes = maxResponseBytes;
  }

  List<RpcMethod> methods() {
    return List.of(
        simulation("eth_call", BlockId.Tag.LATEST, CallMethods::call),
        simulation(
            "eth_estimateGas",
            BlockId.Tag.PENDING,
            (state, request) -> quantity(ExecutionErrors.estimateGas(state, request))),
        simulation("eth_createAccessList", BlockId.Tag.PENDING, CallMethods::accessList),
        new RpcMethod("debug_traceCall", MethodKind.CALL, 3, this::traceCall),
        new RpcMethod("debug_traceTransaction", MethodKind.CALL, 2, this::traceTransaction));
  }

  private RpcMethod simulation(
      String name, BlockId fallback, BiFunction<HistoricalState, TransactionRequest, Object> work) {
    return new RpcMethod(
        name, MethodKind.CALL, 3, params -> simulate(params, fallback, params.at(2), work));
  }

  /** Runs {@code work} with the transaction and at the block that the first two parameters name. */
  private <T> T simulate(
      Params params,
      BlockId fallback,
      Param overrides,
      BiFunction<HistoricalState, TransactionRequest, T> work) {
    var request = new TransactionRequest(params.at(0), chain.settings().chainId());
    Map<Address, StateOverride> changed = overrides.map(Param::address, CallMethods::override);
    return params
        .at(1)
        .orElse(BlockId::of, fallback)
        .read(chain, state -> work.apply(state.with(changed), request));
  }

  private static StateOverride override(Param param) {
    refuse(param.get("movePrecompileToAddress"));
    Param all = param.get("state");
    Param some = param.get("stateDiff");
    if (!all.isAbsent() && !some.isAbsent()) {
      throw some.mustBe("left out if there is state");
    }
    return new StateOverride(
        param.get("nonce").orNull(Param::unsigned),
        param.get("balance").orNull(Param::amount),
        param.get("code").orNull(Param::data),
        !all.isAbsent(),
        (all.isAbsent() ? some : all).map(Param::word, Param::word));
  }

  /** Refuses an option of other nodes, since ignoring it would give a wrong result. */
  private static void refuse(Param option) {
    if (!option.isAbsent()) {
      throw option.mustBe("left out: it is not supported");
    }
  }

  private static Data call(HistoricalState state, TransactionRequest request) {
    return ExecutionErrors.requireSuccess(
        state.call(request.toSimulate(state), request.from(), null));
  }

  /** Repeats the call until its list stays the same, or the deadline of {@code state} passes. */
  private static JsonObject accessList(HistoricalState state, TransactionRequest request) {
    List<Transaction.Access> list = request.accessList();
    while (true) {
      var tracer = new AccessListTracer();
      ExecutionResult.Done done =
          ExecutionErrors.requireValid(
              state.call(request.toSimulate(state, list), request.from(), tracer));
      if (tracer.accessList().equals(list)) {
        return new JsonObject()
            .put("accessList", ChainJson.accessList(list))
            .put("gasUsed", quantity(done.gasUsed()))
            .putIfPresent("error", done.succeeded() ? null : done.status().description());
      }
      list = tracer.accessList();
    }
  }

  private JsonObject traceCall(Params params) {
    Param options = params.at(2);
    refuse(options.get("blockOverrides"));
    refuse(options.get("txIndex"));
    return simulate(
        params,
        BlockId.Tag.LATEST,
        options.get("stateOverrides"),
        (state, request) ->
            TraceJson.record(
                options,
                maxResponseBytes,
                tracer -> state.call(request.toSimulate(state), request.from(), tracer)));
  }

  private JsonObject traceTransaction(Params params) {
    Word hash = params.at(0).hash();
    return chain.read(
        view -> {
          Receipt receipt = view.receipt(hash);
          if (receipt == null) {
            throw new RpcException(RpcException.NOT_FOUND, "transaction not found in any block");
          }
          return TraceJson.record(
              params.at(1), maxResponseBytes, tracer -> view.trace(receipt, tracer));
        });
  }
}

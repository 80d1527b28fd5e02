package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.HistoricalState;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Data;
import io.varve.evm.model.Transaction;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import io.varve.evm.trace.AccessListTracer;
import java.util.List;
import java.util.function.BiFunction;

/** Runs transactions without changing the chain: calls, estimates, access lists and simulations. */
final class CallMethods {
  private final Chain chain;

  CallMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return List.of(
        new RpcMethod("eth_call", MethodKind.CALL, 4, this::call),
        ofNextBlock(
            "eth_estimateGas",
            (state, request) -> JsonObject.quantity(ExecutionErrors.estimateGas(state, request))),
        ofNextBlock("eth_createAccessList", CallMethods::accessList),
        new RpcMethod("eth_simulateV1", MethodKind.CALL, 2, this::simulate));
  }

  private Data call(Params params) {
    var request = new TransactionRequest(params.at(0), chain.settings().chainId());
    return BlockId.of(params.at(1))
        .read(
            chain,
            state ->
                ExecutionErrors.requireSuccess(
                    request.asCall(state, params.at(2), params.at(3)).run(null)));
  }

  /**
   * Creates a method that prepares a transaction for sending. Such a method runs the transaction
   * with the real base fee, even if the request names no fee.
   */
  private RpcMethod ofNextBlock(
      String name, BiFunction<HistoricalState, TransactionRequest, Object> work) {
    RpcMethod.Body body =
        params -> {
          var request = new TransactionRequest(params.at(0), chain.settings().chainId());
          return params
              .at(1)
              .orElse(BlockId::of, BlockId.Tag.PENDING)
              .read(
                  chain,
                  state ->
                      work.apply(
                          state.with(
                              OverrideParams.read(
                                  params.at(2), params.at(3), state.context().fork(), null)),
                          request));
        };
    return new RpcMethod(name, MethodKind.CALL, 4, body);
  }

  /**
   * Repeats the call until its access list stops changing, or until the deadline of {@code state}
   * passes.
   */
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
            .put("gasUsed", JsonObject.quantity(done.gasUsed()))
            .putIfPresent("error", done.succeeded() ? null : done.status().description());
      }
      list = tracer.accessList();
    }
  }

  private List<JsonObject> simulate(Params params) {
    return BlockId.of(params.at(1))
        .read(chain, state -> new SimulateRequest(chain.settings(), params.at(0), state).run());
  }
}

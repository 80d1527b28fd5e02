package io.varve.evm.methods;

import io.varve.evm.Block;
import io.varve.evm.ChainSettings;
import io.varve.evm.HistoricalState;
import io.varve.evm.block.BlockAssembler;
import io.varve.evm.block.MinedLog;
import io.varve.evm.block.Overrides;
import io.varve.evm.block.Simulation;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Log;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.RpcException;
import io.varve.evm.trace.LogTracer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs one request of {@code eth_simulateV1}. Not thread-safe. */
final class SimulateRequest {
  /** The maximum number of simulated blocks, including the empty blocks that fill gaps. */
  private static final int MAX_BLOCKS = 256;

  /** The default time between blocks, which is the length of a slot in Ethereum. */
  private static final long BLOCK_SECONDS = 12;

  private final ChainSettings settings;
  private final Param payload;
  private final boolean validates;
  private final boolean tracesTransfers;
  private final boolean isFull;
  private final Simulation simulation;
  private final Fork fork;
  private final List<JsonObject> blocks = new ArrayList<>();

  private record Result(ExecutionResult.Done done, List<Log> logs) {}

  SimulateRequest(ChainSettings settings, Param payload, HistoricalState state) {
    this.settings = settings;
    this.payload = payload.object();
    this.validates = payload.get("validation").flag();
    this.tracesTransfers = payload.get("traceTransfers").flag();
    this.isFull = payload.get("returnFullTransactions").flag();
    this.simulation = state.simulate();
    this.fork = state.context().fork();
  }

  /** Returns the blocks. An invalid transaction fails the whole call. */
  List<JsonObject> run() {
    payload.requireOnly(
        "blockStateCalls", "validation", "traceTransfers", "returnFullTransactions");
    List<Param> requested = payload.get("blockStateCalls").list(Param::object);
    if (requested.isEmpty()) {
      throw payload.get("blockStateCalls").mustBe("an array of at least one block");
    }
    for (Param block : requested) {
      block.requireOnly("blockOverrides", "stateOverrides", "calls");
      Overrides overrides =
          OverrideParams.read(block.get("stateOverrides"), block.get("blockOverrides"), fork, null);
      fillGapBefore(overrides.block().number());
      build(
          overrides,
          block.get("calls").list(call -> new TransactionRequest(call, settings.chainId())));
    }
    return blocks;
  }

  private void fillGapBefore(@Nullable Long number) {
    if (number != null && number <= simulation.parent().number()) {
      throw new RpcException(
          SimulationErrors.NUMBER_NOT_RISING,
          "block numbers must be in order: %s <= %s"
              .formatted(number, simulation.parent().number()));
    }
    while (number != null && simulation.parent().number() + 1 < number) {
      build(Overrides.NONE, List.of());
    }
  }

  private void build(Overrides overrides, List<TransactionRequest> calls) {
    if (blocks.size() == MAX_BLOCKS) {
      throw new RpcException(
          RpcException.LIMIT_EXCEEDED, "too many blocks: a simulation may have " + MAX_BLOCKS);
    }
    BlockHeader parent = simulation.parent();
    BlockAssembler body =
        simulation.begin(
            parent.timestamp() + BLOCK_SECONDS,
            validates ? parent.baseFee() : BigInteger.ZERO,
            overrides);
    if (body.context().timestamp() <= parent.timestamp()) {
      throw new RpcException(
          SimulationErrors.TIME_NOT_RISING,
          "block timestamps must be in order: %s <= %s"
              .formatted(body.context().timestamp(), parent.timestamp()));
    }
    List<Result> results = calls.stream().map(call -> execute(body, call)).toList();
    Block block = Block.unstored(simulation.end(body), body.receipts());
    blocks.add(
        ChainJson.block(block, isFull ? body.receipts() : null)
            .put("calls", callsOf(block, results)));
  }

  private Result execute(BlockAssembler body, TransactionRequest call) {
    Transaction transaction =
        call.toSimulate(
            simulation.account(call.from()).nonce(), body.context().baseFee(), call.accessList());
    var logs = new LogTracer(tracesTransfers);
    Evm.Mode mode = validates ? Evm.Mode.IMPERSONATED : Evm.Mode.SIMULATED;
    Transaction limited = transaction.withGasLimit(gasOf(transaction.gasLimit(), body));
    return switch (simulation.execute(body, limited, call.from(), mode, logs)) {
      case ExecutionResult.Done done -> new Result(done, logs.logs());
      case ExecutionResult.Invalid invalid -> throw SimulationErrors.of(invalid);
    };
  }

  private long gasOf(long requested, BlockAssembler body) {
    if (Long.compareUnsigned(requested, body.gasLeft()) > 0) {
      throw new RpcException(
          SimulationErrors.BLOCK_GAS_EXCEEDED,
          "block gas limit reached: %s gas is requested, and %s left"
              .formatted(Long.toUnsignedString(requested), body.gasLeft()));
    }
    long most =
        validates ? Math.min(body.gasLeft(), body.context().maxTransactionGas()) : body.gasLeft();
    return Math.min(requested == 0 ? most : requested, simulation.gasLeft());
  }

  private static List<JsonObject> callsOf(Block block, List<Result> results) {
    List<JsonObject> calls = new ArrayList<>();
    int logIndex = 0;
    for (Result result : results) {
      List<MinedLog> logs = new ArrayList<>();
      Word transaction = block.transactions().get(calls.size());
      for (Log log : result.logs) {
        logs.add(
            new MinedLog(
                log,
                block.number(),
                block.hash(),
                block.header().timestamp(),
                transaction,
                calls.size(),
                logIndex++));
      }
      ExecutionResult.Done done = result.done;
      calls.add(
          new JsonObject()
              .put("status", JsonObject.quantity(done.succeeded() ? 1 : 0))
              .put("returnData", done.output())
              .put("gasUsed", JsonObject.quantity(done.gasUsed()))
              .put("maxUsedGas", JsonObject.quantity(done.gasUsed() + done.gasRefunded()))
              .put("logs", logs.stream().map(ChainJson::log))
              .putIfPresent("error", done.succeeded() ? null : errorOf(done)));
    }
    return calls;
  }

  private static JsonObject errorOf(ExecutionResult.Done failed) {
    return (failed.status() == ExecutionResult.Status.REVERT
            ? ExecutionErrors.reverted(failed.output())
            : new RpcException(SimulationErrors.EXECUTION_FAILED, failed.status().description()))
        .toJson();
  }
}

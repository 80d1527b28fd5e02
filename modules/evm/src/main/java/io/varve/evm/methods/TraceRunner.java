package io.varve.evm.methods;

import io.varve.evm.block.Execution;
import io.varve.evm.block.StateOverlay;
import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.model.Log;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.RpcException;
import io.varve.evm.trace.CallTracer;
import io.varve.evm.trace.PrestateRecorder;
import io.varve.evm.trace.StructLogTracer;
import io.varve.evm.trace.TraceSizeLimit;
import io.varve.evm.trace.TraceTooLargeException;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Records the traces of one call, in the JSON that Ethereum's debuggers read. The traces share one
 * size limit. Not thread-safe.
 */
final class TraceRunner {
  private final Param options;
  private final Param config;
  private final TraceSizeLimit limit;
  private final Kind kind;

  private enum Kind {
    STEPS,
    CALLS,
    PRESTATE
  }

  record Trace(ExecutionResult.Done result, JsonObject json) {}

  TraceRunner(Param options, long maxResponseBytes) {
    this.options = options;
    this.config = options.get("tracerConfig");
    this.limit = new TraceSizeLimit(maxResponseBytes / 2); // hex doubles them
    this.kind =
        switch (options.get("tracer").orElse(Param::text, "")) {
          case "" -> Kind.STEPS;
          case "callTracer" -> Kind.CALLS;
          case "prestateTracer" -> Kind.PRESTATE;
          default -> throw options.get("tracer").mustBe("callTracer, prestateTracer, or left out");
        };
  }

  /**
   * Runs an execution with the tracer that the options describe.
   *
   * @param firstLogIndex the number of logs that earlier transactions in the block emitted
   */
  Trace record(Execution execution, int firstLogIndex) {
    try {
      return switch (kind) {
        case STEPS -> steps(execution);
        case CALLS -> calls(execution, firstLogIndex);
        case PRESTATE -> prestate(execution);
      };
    } catch (TraceTooLargeException e) {
      throw new RpcException(RpcException.LIMIT_EXCEEDED, Objects.requireNonNull(e.getMessage()));
    }
  }

  private Trace steps(Execution execution) {
    var tracer =
        new StructLogTracer(
            new StructLogTracer.Options(
                !options.get("disableStack").flag(),
                options.get("enableMemory").flag(),
                !options.get("disableStorage").flag(),
                options.get("enableReturnData").flag(),
                options.get("limit").orElse(Param::number, 0L),
                limit));
    ExecutionResult.Done done = ExecutionErrors.requireValid(execution.run(tracer));
    return new Trace(
        done,
        new JsonObject()
            .put("gas", done.gasUsed())
            .put("failed", !done.succeeded())
            .put("returnValue", done.output())
            .put("structLogs", tracer.logs().stream().map(TraceRunner::step)));
  }

  private static JsonObject step(StructLogTracer.StructLog step) {
    JsonObject json =
        new JsonObject()
            .put("pc", step.pc())
            .put("op", step.op())
            .put("gas", step.gas())
            .put("gasCost", step.gasCost())
            .put("depth", step.depth())
            .putIfPresent("refund", step.refund() == 0 ? null : step.refund())
            .putIfPresent("error", step.error() == null ? null : step.error().description())
            .putIfPresent("returnData", step.returnData());
    if (step.stack() != null) {
      json.put(
          "stack", step.stack().stream().map(word -> JsonObject.quantity(word.toBigInteger())));
    }
    if (step.memory() != null) {
      byte[] memory = step.memory().array();
      json.put(
          "memory",
          IntStream.range(0, memory.length / Word.BYTES)
              .mapToObj(
                  i -> Word.of(Arrays.copyOfRange(memory, i * Word.BYTES, (i + 1) * Word.BYTES))));
    }
    return json.putIfPresent(
        "storage", step.storage() == null ? null : ChainJson.slots(step.storage()));
  }

  private Trace calls(Execution execution, int firstLogIndex) {
    var tracer =
        new CallTracer(
            new CallTracer.Options(
                config.get("onlyTopCall").flag(), config.get("withLog").flag(), limit));
    ExecutionResult.Done done = ExecutionErrors.requireValid(execution.run(tracer));
    IdentityHashMap<Log, Integer> indexes =
        new IdentityHashMap<>(); // equal logs have different indexes
    done.logs().forEach(log -> indexes.put(log, firstLogIndex + indexes.size()));
    return new Trace(done, call(tracer.root(), log -> Objects.requireNonNull(indexes.get(log))));
  }

  private static JsonObject call(CallTracer.Call call, ToIntFunction<Log> indexOf) {
    JsonObject json =
        new JsonObject()
            .put("type", call.kind().name())
            .put("from", call.from())
            .putIfPresent("to", call.to())
            .putIfPresent(
                "value",
                call.value() == null ? null : JsonObject.quantity(call.value().toBigInteger()))
            .put("gas", JsonObject.quantity(call.gas()))
            .put("gasUsed", JsonObject.quantity(call.gasUsed()))
            .put("input", call.input())
            .putIfPresent("output", call.output().length() == 0 ? null : call.output());
    if (call.status() != ExecutionResult.Status.SUCCESS) {
      json.put("error", call.status().description())
          .putIfPresent("revertReason", ExecutionErrors.revertReason(call.output()));
    }
    if (!call.logs().isEmpty()) {
      json.put(
          "logs",
          call.logs().stream()
              .map(
                  each ->
                      ChainJson.event(each.log())
                          .put("position", JsonObject.quantity(each.position()))
                          .put("index", JsonObject.quantity(indexOf.applyAsInt(each.log())))));
    }
    return json.putIfPresent(
        "calls",
        call.calls().isEmpty() ? null : call.calls().stream().map(inner -> call(inner, indexOf)));
  }

  private Trace prestate(Execution execution) {
    var recorder = new PrestateRecorder(execution.state(), limit);
    ExecutionResult.Done done = ExecutionErrors.requireValid(execution.on(recorder).run(null));
    var _ = recorder.record(execution.block().coinbase());
    var form =
        new PrestateJson(
            recorder.accounts(),
            !config.get("disableCode").flag(),
            !config.get("disableStorage").flag());
    if (!config.get("diffMode").flag()) {
      return new Trace(done, form.all(done.changes()));
    }
    StateOverlay after = new StateOverlay(execution.state());
    after.apply(done, execution.block().coinbase());
    return new Trace(done, form.difference(after.changes()));
  }
}

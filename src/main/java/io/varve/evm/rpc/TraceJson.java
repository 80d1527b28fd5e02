package io.varve.evm.rpc;

import static io.varve.evm.rpc.JsonObject.quantity;
import static java.util.Objects.requireNonNull;

import io.varve.evm.machine.ExecutionResult;
import io.varve.evm.machine.Tracer;
import io.varve.evm.model.Word;
import io.varve.evm.trace.CallTracer;
import io.varve.evm.trace.StructLogTracer;
import io.varve.evm.trace.TraceTooLargeException;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Records traces, in the JSON that Ethereum's debuggers read. */
final class TraceJson {
  private static final HexFormat HEX = HexFormat.of();

  private TraceJson() {}

  /** Runs an execution with the tracer that {@code options} describe, and returns its trace. */
  static JsonObject record(
      Param options, long maxResponseBytes, Function<Tracer, ExecutionResult> execution) {
    long maxBytes = maxResponseBytes / 2; // hex doubles them
    try {
      return switch (options.get("tracer").orElse(Param::text, "")) {
        case "" -> steps(options, maxBytes, execution);
        case "callTracer" -> calls(options.get("tracerConfig"), maxBytes, execution);
        default -> throw options.get("tracer").mustBe("callTracer, or left out");
      };
    } catch (TraceTooLargeException e) {
      throw new RpcException(RpcException.LIMIT_EXCEEDED, requireNonNull(e.getMessage()));
    }
  }

  private static JsonObject steps(
      Param options, long maxBytes, Function<Tracer, ExecutionResult> execution) {
    var tracer =
        new StructLogTracer(
            new StructLogTracer.Options(
                !options.get("disableStack").flag(),
                options.get("enableMemory").flag(),
                !options.get("disableStorage").flag(),
                options.get("enableReturnData").flag(),
                options.get("limit").orElse(Param::number, 0L),
                maxBytes));
    ExecutionResult.Done done = ExecutionErrors.requireValid(execution.apply(tracer));
    return new JsonObject()
        .put("gas", done.gasUsed())
        .put("failed", !done.succeeded())
        .put("returnValue", done.output())
        .put("structLogs", tracer.logs().stream().map(TraceJson::step));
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
      json.put("stack", step.stack().stream().map(word -> quantity(word.toBigInteger())));
    }
    if (step.memory() != null) {
      byte[] memory = step.memory().array();
      json.put(
          "memory",
          IntStream.range(0, memory.length / Word.BYTES)
              .mapToObj(i -> HEX.formatHex(memory, i * Word.BYTES, (i + 1) * Word.BYTES)));
    }
    if (step.storage() != null) {
      JsonObject slots = new JsonObject();
      step.storage()
          .forEach(
              (slot, value) ->
                  slots.put(HEX.formatHex(slot.toBytes()), HEX.formatHex(value.toBytes())));
      json.put("storage", slots);
    }
    return json;
  }

  private static JsonObject calls(
      Param config, long maxBytes, Function<Tracer, ExecutionResult> execution) {
    var tracer =
        new CallTracer(
            new CallTracer.Options(
                config.get("onlyTopCall").flag(), config.get("withLog").flag(), maxBytes));
    var _ = ExecutionErrors.requireValid(execution.apply(tracer));
    return call(tracer.root());
  }

  private static JsonObject call(CallTracer.Call call) {
    JsonObject json =
        new JsonObject()
            .put("type", call.kind().name())
            .put("from", call.from())
            .putIfPresent("to", call.to())
            .putIfPresent(
                "value", call.value() == null ? null : quantity(call.value().toBigInteger()))
            .put("gas", quantity(call.gas()))
            .put("gasUsed", quantity(call.gasUsed()))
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
              .map(each -> ChainJson.event(each.log()).put("position", quantity(each.position()))));
    }
    return json.putIfPresent(
        "calls", call.calls().isEmpty() ? null : call.calls().stream().map(TraceJson::call));
  }
}

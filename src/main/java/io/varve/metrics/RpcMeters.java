package io.varve.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.evm.rpc.RpcListener;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Counts and times the calls of JSON-RPC. Methods of similar cost share a label, because a
 * histogram for each of over a hundred methods would add thousands of series. Thread-safe.
 */
public final class RpcMeters implements RpcListener {
  private enum Kind {
    SEND,
    CALL,
    STATE,
    BLOCK,
    RECEIPT,
    LOGS,
    TRACE,
    OTHER,
    UNKNOWN
  }

  private enum Outcome {
    OK,
    REVERTED,
    REFUSED,
    LIMITED,
    UNAVAILABLE,
    ERROR
  }

  private record OfKind(Timer duration, Map<Outcome, Counter> calls) {}

  /** Does not change after construction. */
  private final Map<Kind, OfKind> meters = new EnumMap<>(Kind.class);

  public RpcMeters(MeterRegistry registry) {
    for (Kind kind : Kind.values()) {
      Meters ofKind = new Meters(registry).tag("kind", kind);
      Map<Outcome, Counter> calls = new EnumMap<>(Outcome.class);
      for (Outcome outcome : Outcome.values()) {
        String help = "JSON-RPC calls; each call of a batch counts";
        calls.put(outcome, ofKind.tag("outcome", outcome).counter("varve.evm.rpc.calls", help));
      }
      String help = "Duration of JSON-RPC calls, including the wait for durability";
      Timer duration = ofKind.timer("varve.evm.rpc.duration", help, HistogramBounds.ofRequests());
      meters.put(kind, new OfKind(duration, calls));
    }
  }

  @Override
  public void completed(String method, int errorCode, long nanos) {
    OfKind ofKind = Objects.requireNonNull(meters.get(kind(method)));
    ofKind.duration().record(nanos, TimeUnit.NANOSECONDS);
    Objects.requireNonNull(ofKind.calls().get(outcome(errorCode))).increment();
  }

  private static Kind kind(String method) {
    return switch (method) {
      case "eth_sendRawTransaction",
          "eth_sendRawTransactionSync",
          "eth_sendTransaction",
          "eth_sendUnsignedTransaction" ->
          Kind.SEND;
      case "eth_call",
          "eth_estimateGas",
          "eth_createAccessList",
          "eth_simulateV1",
          "eth_fillTransaction" ->
          Kind.CALL;
      case "eth_getBalance",
          "eth_getTransactionCount",
          "eth_getCode",
          "eth_getStorageAt",
          "eth_getStorageValues",
          "eth_getAccountInfo",
          "eth_getProof",
          "varve_getStorage" ->
          Kind.STATE;
      case "eth_blockNumber", "eth_getBlockByNumber", "eth_getBlockByHash", "eth_feeHistory" ->
          Kind.BLOCK;
      case "eth_getTransactionReceipt", "eth_getTransactionByHash", "eth_getBlockReceipts" ->
          Kind.RECEIPT;
      case "eth_getLogs", "eth_getFilterLogs", "eth_getFilterChanges" -> Kind.LOGS;
      case "debug_traceTransaction",
          "debug_traceCall",
          "debug_traceBlockByNumber",
          "debug_traceBlockByHash" ->
          Kind.TRACE;
      case "unknown" -> Kind.UNKNOWN;
      default -> Kind.OTHER;
    };
  }

  /** Maps an error code of JSON-RPC or Ethereum. -32050 means a write with an unknown outcome. */
  private static Outcome outcome(int errorCode) {
    return switch (errorCode) {
      case 0 -> Outcome.OK;
      case 3 -> Outcome.REVERTED;
      case -32005, -38026 -> Outcome.LIMITED;
      case -32002 -> Outcome.UNAVAILABLE;
      case -32603, -32050 -> Outcome.ERROR;
      default -> Outcome.REFUSED;
    };
  }
}

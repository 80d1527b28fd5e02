package io.varve.evm.rpc;

import io.varve.model.api.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Handles requests of JSON-RPC 2.0 for one chain: single calls and batches. Thread-safe. */
public final class JsonRpc {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_TOKENS = 250_000;
  private static final int MAX_DIGITS = 100;

  /** The estimated heap that a token uses in a JSON tree, in addition to its text. */
  private static final int TOKEN_BYTES = 64;

  /** A request above this size is not parsed on the calling thread. */
  private static final int LARGE_BYTES = 64 << 10;

  static final JsonMapper JSON =
      new JsonMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxNestingDepth(MAX_DEPTH)
                      .maxTokenCount(MAX_TOKENS)
                      .maxNumberLength(MAX_DIGITS)
                      .build())
              .build());

  private final Map<String, RpcMethod> methods;
  private final RpcLimits limits;
  private final BatchExecutor.Shared shared;

  private record Request(List<RpcCall> calls, boolean isBatch) {
    static Request invalid(int code, String message) {
      return new Request(List.of(RpcCall.invalid(code, message)), false);
    }

    List<byte[]> respond(List<byte[]> responses) {
      return isBatch && !responses.isEmpty() ? asArray(responses) : responses;
    }
  }

  /** Creates an endpoint with these methods. */
  public JsonRpc(
      List<RpcMethod> methods, RpcLimits limits, LongSupplier nanoTime, RpcListener listener) {
    this.methods =
        methods.stream()
            .collect(Collectors.toUnmodifiableMap(RpcMethod::name, Function.identity()));
    this.limits = limits;
    this.shared = new BatchExecutor.Shared(limits, new Semaphore(1, true), nanoTime, listener);
  }

  /** Returns the limits. The transport enforces the limit on the size of a request. */
  public RpcLimits limits() {
    return limits;
  }

  /**
   * Runs a request of a caller who may read the chain, and waits until its writes are durable.
   *
   * @return the JSON of the response, in parts to be sent in order; empty if all calls are
   *     notifications
   * @throws io.varve.model.api.StoreException if the host refuses the request; then none of its
   *     calls has run
   */
  public List<byte[]> handle(byte[] body, RpcRequestContext host) {
    Request request = parse(body, host);
    return request.respond(prepare(request, host, null).run());
  }

  /**
   * Runs a request like {@link #handle}, but reports a refusal as an error for each call, because a
   * persistent connection has no other way to refuse a request.
   */
  List<byte[]> handleOrRefuse(
      byte[] body, RpcRequestContext host, Runnable admit, Subscriptions subscriptions) {
    Request request = Request.invalid(RpcException.UNAVAILABLE, "");
    try {
      request = parse(body, host);
      admit.run();
      return request.respond(prepare(request, host, subscriptions).run());
    } catch (StoreException e) {
      return request.respond(new BatchExecutor(request.calls(), host, null, shared).refuse(e));
    }
  }

  private Request parse(byte[] body, RpcRequestContext host) {
    return body.length > LARGE_BYTES
        ? host.run(MethodKind.SCAN, () -> read(body, host))
        : read(body, host);
  }

  private BatchExecutor prepare(
      Request request, RpcRequestContext host, @Nullable Subscriptions subscriptions) {
    if (request.calls().stream().anyMatch(call -> call.method().kind().writes())) {
      host.requireWriter();
    }
    host.hold((long) request.calls().size() * RpcResponseWriter.GRANTED_BYTES);
    return new BatchExecutor(request.calls(), host, subscriptions, shared);
  }

  private Request read(byte[] body, RpcRequestContext host) {
    try (JsonParser parser = JSON.createParser(body)) {
      JsonNode json = JSON.readValue(parser, JsonNode.class);
      host.hold(body.length + parser.currentTokenCount() * TOKEN_BYTES);
      return json.isArray() ? batch(json) : new Request(List.of(RpcCall.of(json, methods)), false);
    } catch (StreamConstraintsException _) {
      return Request.invalid(
          RpcException.INVALID_REQUEST,
          "The request is too complex: its JSON may have at most %s levels, %s tokens, and numbers of %s digits."
              .formatted(MAX_DEPTH, MAX_TOKENS, MAX_DIGITS));
    } catch (JacksonException _) {
      return Request.invalid(RpcException.PARSE_ERROR, "The body is not valid JSON.");
    }
  }

  private Request batch(JsonNode calls) {
    if (calls.isEmpty()) {
      return Request.invalid(RpcException.INVALID_REQUEST, "A batch needs at least one call.");
    }
    if (calls.size() > limits.maxBatch()) {
      return Request.invalid(
          RpcException.INVALID_REQUEST,
          "The batch has %s calls; the limit is %s. None was run."
              .formatted(calls.size(), limits.maxBatch()));
    }
    return new Request(calls.valueStream().map(call -> RpcCall.of(call, methods)).toList(), true);
  }

  private static List<byte[]> asArray(List<byte[]> responses) {
    List<byte[]> parts = new ArrayList<>();
    for (byte[] response : responses) {
      parts.add(new byte[] {(byte) (parts.isEmpty() ? '[' : ',')});
      parts.add(response);
    }
    parts.add(new byte[] {']'});
    return parts;
  }
}

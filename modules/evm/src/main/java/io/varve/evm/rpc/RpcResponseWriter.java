package io.varve.evm.rpc;

import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import io.varve.model.api.StoreException;
import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;

/** Writes the responses of one request as JSON, within its limit. Used by one thread at a time. */
final class RpcResponseWriter {
  /**
   * The size that each response may have regardless of the limit. The hash of a transaction and
   * every error without revert data fit in this size, so the limit never hides the outcome of a
   * write.
   */
  static final int GRANTED_BYTES = 2048;

  /** A call trace nests an object and an array for each of 1 026 frames. */
  private static final int MAX_DEPTH = 2100;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private final RpcRequestContext host;
  private final long maxBytes;
  private long bytes;

  RpcResponseWriter(RpcRequestContext host, long maxBytes) {
    this.host = host;
    this.maxBytes = maxBytes;
  }

  /** Returns the response with a result. Throws if it exceeds the limit or the memory budget. */
  byte[] result(JsonNode id, @Nullable Object result) {
    return encode(id, "result", result);
  }

  /**
   * Returns the response with an error. If that error is too large, the response reports this
   * problem instead.
   */
  byte[] error(JsonNode id, RpcException error) {
    try {
      return encode(id, "error", error.toJson());
    } catch (RpcException | StoreException e) {
      return encode(id, "error", RpcException.of(e, false).toJson());
    }
  }

  /** Returns a notification with one result of a subscription. Throws as {@link #result} does. */
  byte[] notification(String subscription, Object result) {
    JsonObject params = new JsonObject().put("subscription", subscription).put("result", result);
    Buffer buffer = new Buffer();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), buffer)) {
      write(
          json,
          new JsonObject()
              .put("jsonrpc", "2.0")
              .put("method", "eth_subscription")
              .put("params", params));
    }
    return buffer.toByteArray();
  }

  private byte[] encode(JsonNode id, String member, @Nullable Object value) {
    Buffer buffer = new Buffer();
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), buffer)) {
      json.writeStartObject().writeStringProperty("jsonrpc", "2.0").writeName("id");
      write(json, id.isNumber() ? id.numberValue() : id.stringValue(null));
      write(json.writeName(member), value);
      json.writeEndObject();
    }
    return buffer.toByteArray();
  }

  /** Writes a value. A stream becomes an array, whose items exist only while they are written. */
  private static void write(JsonGenerator json, @Nullable Object value) {
    switch (value) {
      case null -> json.writeNull();
      case String _, Word _, Address _, Data _ -> json.writeString(value.toString());
      case Boolean flag -> json.writeBoolean(flag);
      case Number number -> json.writeNumber(number.toString());
      case JsonObject members -> writeObject(json, members.values());
      case Collection<?> items -> writeArray(json, items.iterator());
      case Stream<?> items -> writeArray(json, items.iterator());
      default -> throw new IllegalArgumentException("No JSON form for " + value.getClass());
    }
  }

  private static void writeObject(JsonGenerator json, Map<String, ?> members) {
    json.writeStartObject();
    for (Map.Entry<String, ?> member : members.entrySet()) {
      write(json.writeName(member.getKey()), member.getValue());
    }
    json.writeEndObject();
  }

  private static void writeArray(JsonGenerator json, Iterator<?> items) {
    json.writeStartArray();
    while (items.hasNext()) {
      write(json, items.next());
    }
    json.writeEndArray();
  }

  /** Collects one response. The JSON generator writes blocks of bytes, never single bytes. */
  private final class Buffer extends ByteArrayOutputStream {
    @Override
    public synchronized void write(byte[] block, int offset, int length) {
      bytes += length;
      if (size() + length > GRANTED_BYTES) {
        if (bytes > maxBytes) {
          throw new RpcException(
              RpcException.LIMIT_EXCEEDED,
              "The response exceeds the limit of " + maxBytes + " bytes. Ask for less at a time.");
        }
        host.hold(2L * length); // the buffer, and its copy
      }
      super.write(block, offset, length);
    }
  }
}

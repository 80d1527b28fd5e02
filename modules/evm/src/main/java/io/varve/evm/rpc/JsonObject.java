package io.varve.evm.rpc;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The members of a JSON object in a response, in order. {@link RpcResponseWriter} writes their
 * values.
 */
public final class JsonObject {
  private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

  /** Returns an unsigned number in the form of JSON-RPC: hex without leading zeros. */
  public static String quantity(long value) {
    return "0x" + Long.toHexString(value);
  }

  public static String quantity(BigInteger value) {
    return "0x" + value.toString(16);
  }

  public JsonObject put(String name, @Nullable Object value) {
    values.put(name, value);
    return this;
  }

  /** Adds a member unless its value is null. */
  public JsonObject putIfPresent(String name, @Nullable Object value) {
    return value == null ? this : put(name, value);
  }

  Map<String, @Nullable Object> values() {
    return values;
  }
}

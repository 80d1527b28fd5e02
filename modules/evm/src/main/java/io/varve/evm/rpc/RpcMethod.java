package io.varve.evm.rpc;

import io.varve.evm.model.Word;
import java.time.Duration;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A method of JSON-RPC.
 *
 * @param maxParams the number of parameters, including the optional parameters
 * @param body returns a value that {@link RpcResponseWriter} can write, or wraps one in {@link
 *     Submitted} or {@link Consumed}
 */
public record RpcMethod(String name, MethodKind kind, int maxParams, Body body) {
  /** The code of a method. */
  public interface Body {
    @Nullable Object apply(Params params);
  }

  /**
   * A submitted transaction, which may be reported to the client after {@code awaitDurable} has
   * returned.
   *
   * @param awaitResult waits up to the given duration for the result of the call; null if the
   *     result is the hash
   */
  public record Submitted(
      Word hash, Runnable awaitDurable, @Nullable Function<Duration, Object> awaitResult) {
    public Submitted(Word hash, Runnable awaitDurable) {
      this(hash, awaitDurable, null);
    }
  }

  /**
   * An array of results that the source hands out only once.
   *
   * @param hasMore whether more items are ready
   * @param putBack returns the items to their source if they do not fit in the response
   */
  public record Consumed(Stream<?> items, boolean hasMore, Runnable putBack) {}

  RpcMethod as(MethodKind otherKind) {
    return new RpcMethod(name, otherKind, maxParams, body);
  }

  /** Returns a method without parameters, whose result never changes. */
  public static RpcMethod constant(String name, Object result) {
    return new RpcMethod(name, MethodKind.LOOKUP, 0, _ -> result);
  }
}

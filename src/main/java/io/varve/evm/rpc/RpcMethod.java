package io.varve.evm.rpc;

import io.varve.evm.model.Word;
import org.jspecify.annotations.Nullable;

/**
 * A method of JSON-RPC.
 *
 * @param maxParams the number of its parameters, the optional ones included
 * @param body returns a value that {@link RpcResponseWriter} can write, or wraps one in {@link
 *     Submitted} or {@link Consumed}
 */
record RpcMethod(String name, MethodKind kind, int maxParams, Body body) {
  /** The code of a method. */
  interface Body {
    @Nullable Object apply(Params params);
  }

  /** A transaction whose hash may be returned once {@code awaitDurable} has returned. */
  record Submitted(Word hash, Runnable awaitDurable) {}

  /** A result that is given out only once. {@code putBack} runs if it does not fit the response. */
  record Consumed(Object result, Runnable putBack) {}
}

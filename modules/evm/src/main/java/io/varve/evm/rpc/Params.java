package io.varve.evm.rpc;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The positional parameters of a call, with its caller and its connection. */
public final class Params {
  private final JsonNode values;
  private final String caller;
  private final @Nullable Subscriptions subscriptions;

  Params(JsonNode values, String caller, @Nullable Subscriptions subscriptions) {
    this.values = values;
    this.caller = caller;
    this.subscriptions = subscriptions;
  }

  /** Returns a parameter, which may be absent. */
  public Param at(int index) {
    return new Param("params[" + index + "]", values.path(index));
  }

  /** Returns the id of the caller. */
  public String caller() {
    return caller;
  }

  /**
   * Returns the subscriptions of the call's connection. Throws "method not found" if the connection
   * does not support subscriptions.
   */
  public Subscriptions subscriptions() {
    if (subscriptions == null) {
      throw new RpcException(
          RpcException.METHOD_NOT_FOUND,
          "notifications not supported: connect by WebSocket, or use a filter");
    }
    return subscriptions;
  }
}

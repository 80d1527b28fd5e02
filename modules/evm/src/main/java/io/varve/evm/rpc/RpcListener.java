package io.varve.evm.rpc;

/** Observes the calls of JSON-RPC. It must be fast and thread-safe, and must not throw. */
public interface RpcListener {
  /** Ignores all calls. */
  RpcListener NONE = (_, _, _) -> {};

  /**
   * Reports a call whose response is final.
   *
   * @param method the name of an existing method, or "unknown"
   * @param errorCode the code of its error, or 0 for a result
   * @param nanos how long the call ran, including the wait for durability
   */
  void completed(String method, int errorCode, long nanos);
}

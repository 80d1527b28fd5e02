package io.varve.evm.rpc;

/** Observes the calls of JSON-RPC. It must be fast and thread-safe, and must not throw. */
public interface RpcListener {
  /** Ignores all calls. */
  RpcListener NONE = (_, _, _) -> {};

  /**
   * Reports a call whose response is final.
   *
   * @param method one of the methods that exist, or "unknown"
   * @param errorCode the code of its error, or 0 for a result
   * @param nanos how long it ran, the wait for durability included
   */
  void completed(String method, int errorCode, long nanos);
}

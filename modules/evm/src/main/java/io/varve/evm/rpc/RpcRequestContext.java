package io.varve.evm.rpc;

import java.util.function.Supplier;

/** Gives a request access to the caller, the threads and the memory that its transport provides. */
public interface RpcRequestContext {
  /** Returns the id of the caller, who owns the filters that the request creates. */
  String caller();

  /** Throws {@code FORBIDDEN} unless the caller may change the chain. */
  void requireWriter();

  /**
   * Runs a step on a thread that suits the kind of work, and waits for it. Throws {@code
   * TOO_MANY_REQUESTS} or {@code SHUTTING_DOWN} without running the step.
   */
  <T> T run(MethodKind work, Supplier<T> step);

  /** Accounts for heap that the request holds until it ends. Throws {@code TOO_MANY_REQUESTS}. */
  void hold(long bytes);
}

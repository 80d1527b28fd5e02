package io.varve.web.evm;

import io.varve.evm.rpc.MethodKind;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.PoolSettings;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPool;
import io.varve.web.limits.WorkPools;
import java.util.function.Supplier;

/**
 * Chooses the limit and the thread for each kind of work of JSON-RPC. Thread-safe.
 *
 * <p>A contract may run for seconds and cannot be split into steps. In a shared pool, a contract
 * would hold up the scans and the large writes of the store. Contracts therefore have two pools of
 * their own, so that read-only calls cannot hold up transactions either. See
 * docs/internals/service.md.
 */
public final class EvmPools implements AutoCloseable {
  private final Bulkheads bulkheads;
  private final WorkPools shared;
  private final WorkPool calls;
  private final WorkPool sends;

  /** Creates the pools. The pool for read-only calls has {@code callThreads} threads. */
  public EvmPools(int callThreads, WebLimits limits, Bulkheads bulkheads, WorkPools shared) {
    PoolSettings sizes = limits.pools();
    this.bulkheads = bulkheads;
    this.shared = shared;
    this.calls = new WorkPool("contract calls", callThreads, sizes.waiting());
    // Waiting transactions hold permits for writes. The other half stays with the store's writers.
    int waiting = Math.min(sizes.waiting(), limits.concurrency().writes() / 2);
    this.sends = new WorkPool("chain transactions", sizes.writes(), waiting);
  }

  <T> T run(MethodKind work, Supplier<T> step) {
    return switch (work) {
      case LOOKUP -> bulkheads.read(step::get);
      case SCAN -> bulkheads.scan(() -> shared.work(step::get));
      case CALL -> calls.run(step::get);
      case SEND, DEV -> bulkheads.write(() -> sends.run(step::get));
    };
  }

  @Override
  public void close() {
    calls.close();
    sends.close();
  }
}

package io.varve.jobs;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.store.StoreManager;
import io.varve.txn.coordination.Coordinator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the expired leases of locks and claims, and the delays of jobs. One thread at a time runs
 * it.
 */
public final class LeaseSweep implements Runnable {

  /** The pause between two runs, and so the precision of a delay. */
  public static final long INTERVAL_MS = 100;

  private static final Logger log = LoggerFactory.getLogger(LeaseSweep.class);

  private final StoreManager stores;
  private @Nullable ErrorCode lastFailure;

  public LeaseSweep(StoreManager stores) {
    this.stores = stores;
  }

  @Override
  public void run() {
    Coordinator coordinator = stores.latest().transactions().coordinator();
    try {
      coordinator.sweep();
      lastFailure = null;
    } catch (StoreException e) {
      if (e.code() != lastFailure && coordinator.isServing()) {
        log.warn(
            "Cannot return delayed and abandoned jobs to their queues; retrying. {}", e.detail());
      }
      lastFailure = e.code();
    }
  }
}

package io.varve.embedded;

import io.varve.jobs.JobListener;
import io.varve.store.StoreManager;
import io.varve.store.StoreOpener;
import io.varve.txn.TransactionSettings;

/** Opens a store as {@link Varve#open} does, with settings that only a benchmark changes. */
public final class TunedVarve {
  private TunedVarve() {}

  /** Opens the store, and starts its jobs. */
  public static Varve open(
      StoreOpener opener, TransactionSettings transactions, Options options, JobListener jobs) {
    return new Varve(opener, transactions, options, jobs);
  }

  /** Returns the engine behind the public API. */
  public static StoreManager engineOf(Varve varve) {
    return varve.stores();
  }
}

package io.varve.backup;

import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;

/** Decides whether this node may write to the backup. */
public interface Leadership {
  /** A single store writes while it is open, and also what is durable of a failed one. */
  Leadership STANDALONE =
      store -> store.state() == StoreState.OPEN || store.state() == StoreState.READ_ONLY;

  /**
   * Returns true only if {@code store} has every record that was committed before this call, and
   * orders the next ones. In a cluster, a majority must confirm that.
   */
  boolean confirm(MvccStore store) throws InterruptedException;
}

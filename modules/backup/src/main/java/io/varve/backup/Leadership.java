package io.varve.backup;

import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;

/** Decides whether this node may write to the backup. */
public interface Leadership {
  /**
   * The leadership of a standalone store, which writes to the backup while the store is open. After
   * a failure of the store, the durable records are still written.
   */
  Leadership STANDALONE =
      store -> store.state() == StoreState.OPEN || store.state() == StoreState.READ_ONLY;

  /**
   * Returns true only if {@code store} has every record that was committed before this call, and is
   * the store that orders the next records. In a cluster, a majority must confirm that.
   */
  boolean confirm(MvccStore store) throws InterruptedException;
}

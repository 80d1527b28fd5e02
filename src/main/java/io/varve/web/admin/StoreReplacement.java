package io.varve.web.admin;

import io.varve.backup.ContinuousBackup;
import io.varve.jobs.WriteMonitor;
import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.session.StoreManager;
import io.varve.session.checkpoint.RestoredCheckpoint;
import io.varve.web.forward.LeaderRoutingFilter;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * What every restore over HTTP has in common: of a checkpoint, an archive or a continuous backup.
 */
@Component
final class StoreReplacement {
  /** With less free space the store gives up history, even if the restore is then refused. */
  private static final int RESERVES_KEPT_FREE = 2;

  private final StoreManager stores;
  private final WriteMonitor monitor;
  private final @Nullable ContinuousBackup backup;
  private final ObjectProvider<LeaderRoutingFilter> clusterRouting;

  StoreReplacement(
      StoreManager stores,
      WriteMonitor monitor,
      @Nullable ContinuousBackup backup,
      ObjectProvider<LeaderRoutingFilter> clusterRouting) {
    this.stores = stores;
    this.monitor = monitor;
    this.backup = backup;
    this.clusterRouting = clusterRouting;
  }

  /** Throws FORBIDDEN on a node of a cluster. */
  void requireStandalone() {
    if (clusterRouting.getIfAvailable() != null) {
      throw StoreErrors.of(
          ErrorCode.FORBIDDEN,
          "A node of a cluster cannot restore a checkpoint or a backup, since the other nodes would"
              + " keep the old store. Restore it on a standalone node, and start a new cluster"
              + " there: see docs/operate/cluster.md.");
    }
  }

  /** The disk space that a copy must leave to the running store. */
  long keepFreeBytes() {
    return RESERVES_KEPT_FREE * monitor.stats().reserveBytes();
  }

  /** Closes the store for {@code work}, after a last attempt to back up its commits. */
  RestoredCheckpoint whileClosed(LongFunction<RestoredCheckpoint> work) {
    if (backup != null) {
      backup.uploadLog();
    }
    return stores.whileClosed(work);
  }
}

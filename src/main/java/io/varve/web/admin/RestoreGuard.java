package io.varve.web.admin;

import io.varve.backup.ContinuousBackup;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.RestoredCheckpoint;
import io.varve.checkpoint.StoreRestarter;
import io.varve.jobs.WriteMonitor;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.store.StoreManager;
import io.varve.web.forward.LeaderRoutingFilter;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiRequest;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.stereotype.Component;

/**
 * The checks that every restore over HTTP shares, whether of a checkpoint, an archive or a
 * continuous backup. Every restore tries to save the store that it replaces. If that fails, only a
 * forced restore proceeds.
 */
@Component
record RestoreGuard(
    StoreManager stores,
    CheckpointService checkpoints,
    WorkPools pools,
    WriteMonitor monitor,
    @Nullable ContinuousBackup backup,
    ObjectProvider<LeaderRoutingFilter> clusterRouting) {
  private static final Logger log = LoggerFactory.getLogger(RestoreGuard.class);

  /** Below this many disk reserves, the store prunes history, even if the restore is refused. */
  private static final int RESERVES_KEPT_FREE = 2;

  private static final String REPLACING =
      "The store is being replaced by a restore. Try again later.";

  /** Throws FORBIDDEN on a node of a cluster. */
  void requireStandalone() {
    if (clusterRouting.getIfAvailable() != null) {
      throw StoreErrors.of(
          ErrorCode.FORBIDDEN,
          "A node of a cluster cannot restore a checkpoint or a backup, since the other nodes would"
              + " keep the old store. Start all nodes anew with varve.restore, as"
              + " docs/operate/backup.md#restore-a-cluster describes.");
    }
  }

  /** Returns the disk space that a restore must leave free for the running store. */
  long keepFreeBytes() {
    return RESERVES_KEPT_FREE * monitor.stats().reserveBytes();
  }

  /**
   * Runs a restore on a pool.
   *
   * @param restore receives a task to run before it begins, and a function that swaps the stores
   */
  CheckpointJson.Restored run(
      ApiRequest request,
      RestorePrecondition replaced,
      BiFunction<Runnable, StoreRestarter, RestoredCheckpoint> restore) {
    boolean isForced = request.query().flag("force");
    AtomicReference<@Nullable String> kept = new AtomicReference<>();
    Runnable precondition =
        () -> {
          replaced.check(stores.storeId());
          stores.requireSameStore();
          if (backup != null && !isForced) {
            var _ = backup.catchUp(); // to refuse before a long download
          }
        };
    StoreRestarter swap =
        work -> {
          boolean isBackupIntact = askBackup(ContinuousBackup::isIntact, isForced);
          return stores
              .latest()
              .transactions()
              .withoutCommits(
                  REPLACING,
                  () ->
                      stores.whileClosed(
                          preserve(isForced, isBackupIntact, kept::set)
                              ? work
                              : last ->
                                  checkpoints.keepingReplaced(
                                      keepFreeBytes(), () -> work.apply(last))));
        };
    RestoredCheckpoint restored = pools.job(() -> restore.apply(precondition, swap));
    return CheckpointJson.Restored.of(restored, kept.get());
  }

  /**
   * Saves the open store in its backup, or else in a checkpoint, whose id {@code onCheckpoint}
   * receives. Returns false if a forced restore could do neither.
   */
  private boolean preserve(
      boolean isForced, boolean isBackupIntact, Consumer<String> onCheckpoint) {
    if (askBackup(ContinuousBackup::catchUp, isForced) && isBackupIntact) {
      return true;
    }
    try {
      if (!stores.store().lastAssigned().equals(Revision.ZERO)) {
        onCheckpoint.accept(checkpoints.create(CheckpointOrigin.MANUAL).id());
      }
      return true;
    } catch (StoreException e) {
      if (isForced) {
        log.warn(
            "The forced restore continues, although no checkpoint can be created. {}", e.detail());
        return false;
      }
      throw StoreErrors.of(
          ErrorCode.PRECONDITION_FAILED,
          ("No checkpoint of the open store can be created, so this restore could not be undone."
               + " Nothing was changed. %s To restore anyway, add --force (force=true); the files"
               + " of the open store are then kept if there is room.")
              .formatted(e.detail()));
    }
  }

  /**
   * Returns the result of a check of the backup. Returns false if there is no backup, or if the
   * check fails in a forced restore.
   */
  private boolean askBackup(Predicate<ContinuousBackup> check, boolean isForced) {
    try {
      return backup != null && check.test(backup);
    } catch (StoreException e) {
      if (isForced) {
        return false;
      }
      throw e;
    }
  }
}

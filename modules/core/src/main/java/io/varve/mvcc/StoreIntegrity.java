package io.varve.mvcc;

import static java.util.stream.Collectors.joining;

import io.varve.commit.CommitPipeline;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.SegmentReport;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.mvcc.recovery.OpenedLog;
import io.varve.storage.FirstCorruption;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds damage in the files of one open store, and makes the store read-only if a file is damaged.
 * Thread-safe.
 */
public final class StoreIntegrity {
  private static final Logger log = LoggerFactory.getLogger(StoreIntegrity.class);

  private final StoreStateMachine state;
  private final Watermarks watermarks;
  private final FirstCorruption damage;
  private final MvccSettings settings;
  private final StorageService storage;
  private final OpenedLog openedLog;
  private final CommitPipeline commits;
  private final LogSyncer logSync;
  private final MaintenanceCoordinator maintenance;

  StoreIntegrity(StoreParts parts) {
    this.state = parts.state;
    this.watermarks = parts.watermarks;
    this.damage = parts.snapshots.damage();
    this.settings = parts.settings;
    this.storage = parts.storage;
    this.openedLog = parts.openedLog;
    this.commits = parts.commits;
    this.logSync = parts.logSync;
    this.maintenance = parts.maintenance;
  }

  /**
   * Returns the first {@code STORAGE_CORRUPTED} that a read or the engine has met since the store
   * was opened, or null. Throws STORE_UNAVAILABLE once the engine is closed.
   */
  public @Nullable StoreException damage() {
    StoreException ofRead = damage.get();
    return ofRead == null ? storage.damage() : ofRead;
  }

  /**
   * Reads every block of the engine's files at full speed. Throws {@code STORAGE_CORRUPTED} at the
   * first damaged block. {@link #damage} returns that error from then on.
   */
  public void verifyFiles() {
    storage.files().forEach(storage::verify);
  }

  /** Verifies like {@link #verifyFiles}, but only the small files that every opening reads. */
  public void verifyManifest() {
    storage.files().stream().limit(1).forEach(storage::verify);
  }

  /**
   * Makes a standalone store permanently read-only if its engine has found a damaged file, and
   * returns true in that case. The state is permanent because a reopening would not repair the
   * file. On a node of a cluster, this method returns false, and the store continues until it is
   * repaired. Damage to the log does not count, because flushed records are redundant.
   */
  public boolean stopIfDamaged() {
    StoreException damage = storage.damage();
    if (damage == null || settings.isReplica()) {
      return false;
    }
    if (state.stayReadOnly(damage.detail())) {
      log.error(
          "The store is read-only until its corrupt file is repaired. {}", damage.getMessage());
      commits.stop();
      commits.awaitSettled();
      try {
        logSync.sync(watermarks.visible()); // no flush will follow
      } catch (StoreException e) {
        log.error(
            "Cannot sync the commit log; commits above revision {} may be lost at the next start."
                + " Check the disk.",
            watermarks.durable(),
            e);
      }
    }
    return true;
  }

  /** Returns the tasks that verify the files of the engine and of the log. */
  public List<ScrubTask> scrubTasks() {
    List<ScrubTask> tasks = new ArrayList<>();
    for (StorageFile file : storage.files()) {
      tasks.add(new ScrubTask("db/" + file.name(), () -> verify(file)));
    }
    for (String segment : openedLog.log().segments()) {
      tasks.add(new ScrubTask("log/" + segment, () -> verifySegment(segment)));
    }
    return tasks;
  }

  private long verify(StorageFile file) {
    storage.verify(file);
    return file.bytes();
  }

  private long verifySegment(String segment) {
    SegmentReport report = openedLog.log().verify(segment);
    if (!report.damage().isEmpty()) {
      if (state.isLive()) {
        var _ = maintenance.flush(); // the heap has the only intact copy of an unflushed record
      }
      String damage =
          report.damage().stream().limit(10).map(Object::toString).collect(joining(" "));
      throw StoreErrors.corrupted("segment %s of the log: %s".formatted(segment, damage), null);
    }
    return report.bytes();
  }
}

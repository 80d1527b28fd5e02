package io.varve.mvcc;

import static java.util.stream.Collectors.joining;

import io.varve.log.SegmentReport;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.storage.StorageFile;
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
  private final StoreParts parts;

  StoreIntegrity(StoreParts parts) {
    this.parts = parts;
  }

  /**
   * Returns the first {@code STORAGE_CORRUPTED} that a read or the engine has met since the store
   * was opened, or null. Throws STORE_UNAVAILABLE once the engine is closed.
   */
  public @Nullable StoreException damage() {
    StoreException ofRead = parts.snapshots.damage().get();
    return ofRead == null ? parts.storage.damage() : ofRead;
  }

  /**
   * Reads every block of the engine's files at full speed. Throws {@code STORAGE_CORRUPTED} at the
   * first damaged block. {@link #damage} returns that error from then on.
   */
  public void verifyFiles() {
    parts.storage.files().forEach(parts.storage::verify);
  }

  /** Verifies like {@link #verifyFiles}, but only the small files that every opening reads. */
  public void verifyManifest() {
    parts.storage.files().stream().limit(1).forEach(parts.storage::verify);
  }

  /**
   * Makes a standalone store permanently read-only if its engine has found a damaged file, and
   * returns true in that case. The state is permanent because a reopening would not repair the
   * file. On a node of a cluster, this method returns false, and the store continues until it is
   * repaired. Damage to the log does not count, because flushed records are redundant.
   */
  public boolean stopIfDamaged() {
    StoreException damage = parts.storage.damage();
    if (damage == null || parts.settings.isReplica()) {
      return false;
    }
    if (parts.state.stayReadOnly(damage.detail())) {
      log.error(
          "The store is read-only until its corrupt file is repaired. {}", damage.getMessage());
      parts.commits.stop();
      parts.commits.awaitSettled();
      try {
        parts.logSync.sync(parts.watermarks.visible()); // no flush will follow
      } catch (StoreException e) {
        log.error(
            "Cannot sync the commit log; commits above revision {} may be lost at the next start."
                + " Check the disk.",
            parts.watermarks.durable(),
            e);
      }
    }
    return true;
  }

  /** Returns the tasks that verify the files of the engine and of the log. */
  public List<ScrubTask> scrubTasks() {
    List<ScrubTask> tasks = new ArrayList<>();
    for (StorageFile file : parts.storage.files()) {
      tasks.add(new ScrubTask("db/" + file.name(), () -> verify(file)));
    }
    for (String segment : parts.log.segments()) {
      tasks.add(new ScrubTask("log/" + segment, () -> verifySegment(segment)));
    }
    return tasks;
  }

  private long verify(StorageFile file) {
    parts.storage.verify(file);
    return file.bytes();
  }

  private long verifySegment(String segment) {
    SegmentReport report = parts.log.verify(segment);
    if (!report.damage().isEmpty()) {
      if (parts.state.isLive()) {
        var _ =
            parts.maintenance.flush(); // the heap has the only intact copy of an unflushed record
      }
      String damage =
          report.damage().stream().limit(10).map(Object::toString).collect(joining(" "));
      throw StoreErrors.corrupted("segment %s of the log: %s".formatted(segment, damage), null);
    }
    return report.bytes();
  }
}

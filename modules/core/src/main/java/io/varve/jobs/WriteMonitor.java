package io.varve.jobs;

import static java.util.Comparator.comparingLong;

import io.varve.backpressure.WriteAdmission;
import io.varve.backpressure.WriteMonitorStats;
import io.varve.backpressure.WriteRules;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.status.StorageStats;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.usage.StoredBytes;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the disk and the engine, and decides which writes are admitted. Runs often, and costs a
 * few system calls.
 */
public final class WriteMonitor implements Job<WriteMonitorStats> {
  private static final Logger log = LoggerFactory.getLogger(WriteMonitor.class);

  /** How often the disk and the engine are checked. */
  public static final Duration INTERVAL = Duration.ofMillis(500);

  private final StoreManager sessions;
  private final WriteAdmission admission;
  private final WriteRules rules;
  private final List<Path> directories;
  private final Consumer<WriteMonitorStats> reclaimSpace;
  private final LongSupplier nanoTime;
  private final ReclaimBackoff backoff = new ReclaimBackoff();

  /** The disk of each directory. Finding it reads the table of all mounts. */
  private final Map<Path, FileStore> fileStores = new ConcurrentHashMap<>();

  /** Written by one run at a time, and read by any thread. */
  private volatile WriteMonitorStats stats = WriteMonitorStats.NONE;

  private volatile @Nullable StoreStatus lastStatus;

  private volatile boolean isDamaged;

  /**
   * Creates the monitor.
   *
   * @param directories the directory of the store, followed by the directory of its log, which may
   *     be on another disk
   * @param reclaimSpace called when space becomes short, when a disk or quota alarm starts or
   *     changes, periodically while the shortage or the alarm lasts, and once afterward; must
   *     return at once
   */
  public WriteMonitor(
      StoreManager sessions,
      WriteAdmission admission,
      WriteRules rules,
      List<Path> directories,
      Consumer<WriteMonitorStats> reclaimSpace,
      LongSupplier nanoTime) {
    this.sessions = sessions;
    this.admission = admission;
    this.rules = rules;
    this.directories = List.copyOf(directories);
    this.reclaimSpace = reclaimSpace;
    this.nanoTime = nanoTime;
  }

  @Override
  public String name() {
    return "monitor";
  }

  @Override
  public WriteMonitorStats runOnce() {
    List<Space> disks = directories.stream().map(this::spaceOf).toList();
    Space ofStore = disks.getFirst();
    WriteRules.Reading reading = read(Collections.min(disks, comparingLong(Space::freeBytes)));
    WriteMonitorStats before = stats;
    WriteRules.Verdict now = rules.evaluate(before.verdict(), reading);
    setPolicy(now.policy(), reading);
    admission.setMaxBytesPerSecond(rules.maxBytesPerSecond(reading));
    MvccStore store = sessions.latest().store();
    boundHistory(store, ofStore);
    store.compaction().setHeadroomBytes(rules.headroomBytes(reading));
    // Giving up history frees nothing on a separate disk of the log.
    long excessBytes =
        rules.excessBytes(now.alarm(), reading.onDisk(ofStore.freeBytes(), ofStore.totalBytes()));
    stats =
        new WriteMonitorStats(
            now,
            reading,
            rules.reserveBytes(reading.diskBytes()),
            rules.maxStoreBytes(),
            excessBytes);
    if (excessBytes == 0) {
      store.retention().giveUpHistory(0); // a follower keeps the request until it leads
    }
    boolean isNew = stats.hasChangedSince(before);
    if (isNew) {
      logChange(before.verdict(), now, reading);
    }
    if (now.alarm().isFull()) {
      StoreStatus status = lastStatus;
      reclaimSpace(isNew, status == null ? Revision.ZERO : status.revisions().visible());
    } else if (excessBytes > 0 || before.excessBytes() > 0) {
      // No writer waits for this, so commits do not shorten the pauses.
      reclaimSpace(excessBytes == 0 || before.excessBytes() == 0, Revision.ZERO);
    }
    return stats;
  }

  /** Sets the default bound on history from the size of the disk, as each run does. */
  public void boundHistory() {
    boundHistory(sessions.latest().store(), spaceOf(directories.getFirst()));
  }

  private void boundHistory(MvccStore store, Space disk) {
    store.retention().setDefaultMaxHistoryBytes(rules.defaultMaxHistoryBytes(disk.totalBytes()));
  }

  /** The folders are measured before a policy needs them, and forgotten only after it. */
  private void setPolicy(WriteAdmission.Policy policy, WriteRules.Reading reading) {
    boolean hasShares = policy.admitted() == WriteAdmission.Admitted.DELETES && measureFolders();
    admission.setPolicy(policy, capacityBytes(policy, reading));
    if (!hasShares) {
      admission.shares().clear();
    }
  }

  private boolean measureFolders() {
    try {
      var stored = new StoredBytes(sessions.store());
      admission.shares().measure(stored::flushed, stored::forEachUnflushed, stored::isLive);
      return true;
    } catch (StoreException _) {
      return false; // a store that cannot be read takes no writes either
    }
  }

  private long capacityBytes(WriteAdmission.Policy policy, WriteRules.Reading reading) {
    StoreStatus status = lastStatus;
    return policy.admitted() == WriteAdmission.Admitted.DELETES
        ? rules.lastReserveBytes(reading, status == null ? 0 : transientBytes(status))
        : rules.capacityBytes(reading);
  }

  /** Returns the bytes of the commit log, and of the files that a compaction has just replaced. */
  private static long transientBytes(StoreStatus status) {
    return status.logBytes() + status.engine().totalSstBytes() - status.engine().liveSstBytes();
  }

  /** The space of a disk. */
  private record Space(long freeBytes, long totalBytes) {}

  private Space spaceOf(Path directory) {
    try {
      FileStore disk = fileStores.get(directory);
      if (disk == null) {
        disk = Files.getFileStore(directory);
        fileStores.put(directory, disk);
      }
      return new Space(disk.getUsableSpace(), disk.getTotalSpace());
    } catch (IOException e) {
      throw StoreErrors.io("read the free disk space", e.toString(), e);
    }
  }

  /** Reads the state of the engine; {@code disk} is the disk that will be full first. */
  private WriteRules.Reading read(Space disk) {
    StoreSession session = sessions.latest();
    long free = disk.freeBytes();
    long total = disk.totalBytes();
    long pending = session.store().memTableBytes();
    try {
      MvccStore store = sessions.store();
      StoreStatus status = store.status();
      StorageStats engine = status.engine();
      lastStatus = status;
      isDamaged = store.integrity().stopIfDamaged();
      if (engine.backgroundErrors() > 0) {
        store.engineFailed();
      }
      // Writers must not wait for a compaction that waits for more writes.
      store.compaction().allowPostponedCompaction(stats.verdict().alarm() == WriteRules.Alarm.NONE);
      return new WriteRules.Reading(
          free,
          total,
          pending,
          engine.totalSstBytes() + status.logBytes() + engine.memory().memtableBytes(),
          engine.compactions().level0Files(),
          engine.compactions().level0RoomBytes(),
          engine.compactions().pendingBytes(),
          store.retention().pruneBacklogBytes());
    } catch (StoreException _) {
      // The engine is not open, and no writer needs to be held up: only the disk matters.
      return new WriteRules.Reading(free, total, pending, stats.reading().storeBytes(), 0, 0, 0, 0);
    }
  }

  private void reclaimSpace(boolean isNew, Revision visible) {
    if (isNew) {
      backoff.reset(visible, nanoTime.getAsLong());
    }
    if (isNew || backoff.isDue(visible, nanoTime.getAsLong())) {
      reclaimSpace.accept(stats);
    }
  }

  private static void logChange(
      WriteRules.Verdict before, WriteRules.Verdict now, WriteRules.Reading reading) {
    if (now.alarm() == WriteRules.Alarm.NONE) {
      log.info("The {} alarm has cleared; all writes are admitted.", before.alarm());
    } else {
      log.warn(
          "{} alarm; writes admitted: {}. {}",
          now.alarm(),
          now.policy().admitted(),
          explain(now.alarm(), reading));
    }
  }

  private static String explain(WriteRules.Alarm alarm, WriteRules.Reading reading) {
    return switch (alarm) {
      case DISK ->
          ("The disk has %s of %s bytes free. Writes to the folders that fill it are refused; varve"
                  + " du lists the largest. Free disk space, delete keys, or enlarge the volume.")
              .formatted(reading.freeBytes(), reading.diskBytes());
      case QUOTA ->
          ("The store has %s bytes. Writes to the folders that fill it are refused; varve du lists"
                  + " the largest. Delete keys, or raise varve.disk.max-store-bytes.")
              .formatted(reading.storeBytes());
      case STALL ->
          reading.isPruneBehind()
              ? ("Prune is behind, with %s bytes of history above varve.prune.max-history-bytes."
                      + " The rate of writes is limited until prune catches up.")
                  .formatted(reading.pruneBacklogBytes())
              : ("Compaction is behind, with %s files in level 0 and %s bytes pending. Writes are"
                      + " delayed or refused until it catches up.")
                  .formatted(reading.level0Files(), reading.compactionBytes());
      case NONE -> "";
    };
  }

  /** Returns the last known status of the store, or null. Never waits for a disk. */
  public @Nullable StoreStatus lastStatus() {
    return lastStatus;
  }

  /** Whether the store was read-only because of a corrupt file when it was last seen open. */
  public boolean isDamaged() {
    return isDamaged;
  }

  /** The free bytes of the disk above its reserve, as of the last run. */
  public long spareBytes() {
    WriteMonitorStats last = stats;
    return last.reading().freeBytes() - last.reserveBytes();
  }

  /** The limit on the rate of writes as of the last run, or {@link Long#MAX_VALUE}. */
  public long maxBytesPerSecond() {
    return rules.maxBytesPerSecond(stats.reading());
  }

  public WriteMonitorStats stats() {
    return stats;
  }
}

package io.varve.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.BackupPin;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.codec.BatchCodec;
import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.model.status.LostRevisions;
import io.varve.model.status.StoreState;
import io.varve.mvcc.LogExport;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.schema.LostRevisionTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the durable records of one store to its backup. It keeps no position of its own: each
 * round asks the backup where it ends, so a restart, a new leader and a lost response are the same
 * case. Thread-safe; one round runs at a time.
 */
final class LogUploader {
  private static final Logger log = LoggerFactory.getLogger(LogUploader.class);

  /** An object ends with the record that reaches this size. */
  static final int OBJECT_BYTES = 4 << 20;

  /**
   * How often all of the log is listed, so that a checkpoint follows the loss of an older object.
   */
  static final int ROUNDS_PER_FULL_LISTING = 60;

  private final ObjectStore objects;
  private final StoreId storeId;
  private final BackupPin pin;
  private final BackupCounters counters;

  /** Written under the lock, read without it. */
  private volatile BackupCatalog catalog;

  /** Objects at the end of the log that are known to have this store's records. */
  @GuardedBy("this")
  private final NavigableSet<LogObject> agreed = new TreeSet<>();

  @GuardedBy("this")
  private final Set<LostRevisions> recordedLosses = new HashSet<>();

  @GuardedBy("this")
  private boolean hasWarned;

  @GuardedBy("this")
  private long rounds;

  LogUploader(ObjectStore objects, StoreId storeId, BackupPin pin, BackupCounters counters) {
    this.objects = objects;
    this.storeId = storeId;
    this.pin = pin;
    this.counters = counters;
    this.catalog = new BackupCatalog(storeId, List.of(), List.of());
  }

  /** What the backup had in the last round. */
  BackupCatalog catalog() {
    return catalog;
  }

  /** Learns where the backup ends, and writes nothing. */
  synchronized void refresh() {
    use(
        ++rounds % ROUNDS_PER_FULL_LISTING == 0
            ? BackupCatalog.read(objects, storeId)
            : catalog.refresh(objects));
  }

  private void use(BackupCatalog now) {
    catalog = now;
    LogObject tail = now.tail();
    // The records of the last object stay too, so that a later start or leader can compare them.
    pin.moveTo(storeId, tail == null ? 0 : tail.previous());
  }

  /**
   * Uploads the durable records that the backup lacks, or else a heartbeat. Returns false if this
   * node is no longer the leader. Throws {@code BACKUP_DAMAGED} if the backup has other content.
   */
  synchronized boolean upload(MvccStore store, Leadership leadership) throws InterruptedException {
    refresh();
    LogExport source = store.logExport();
    // A failed store has no word on time: it may have accepted commits that are not durable.
    long upToMs = store.state() == StoreState.OPEN ? source.sync() : 0;
    if (!leadership.confirm(store)) {
      return false;
    }
    long newest = source.newest();
    requireOwnContent(source, newest);
    List<LogObject> heartbeats = catalog.log().stream().filter(LogObject::isHeartbeat).toList();
    if (catalog.chains().isEmpty() && store.restoredRevision() == null) {
      warnOfOtherStores();
    }
    if (catalog.chains().isEmpty() || !append(source, newest, upToMs)) {
      beginChain(source, newest, upToMs);
    }
    for (LogObject heartbeat : heartbeats) {
      deleteIfSuperseded(heartbeat);
    }
    return true;
  }

  /** A server that has lost its disk starts as a new store, and looks healthy. */
  @GuardedBy("this")
  private void warnOfOtherStores() {
    List<StoreId> others =
        BackupLocation.storeIds(objects).filter(other -> !other.equals(storeId)).toList();
    if (!others.isEmpty() && !hasWarned) {
      hasWarned = true;
      log.warn(
          "Store {} begins its backup beside {}, and was not restored from them. If it should have"
              + " their data, restore it: see docs/operate/backup.md",
          storeId,
          others);
    }
  }

  @GuardedBy("this")
  private void requireOwnContent(LogExport source, long newest) {
    if (catalog.lastRevision() > newest) {
      throw BackupErrors.foreign(
          storeId,
          "it reaches revision %s, and this store only %s"
              .formatted(catalog.lastRevision(), newest));
    }
    LogObject tail = catalog.tail();
    if (tail == null) {
      return;
    }
    agreed.removeIf(object -> object.last() <= tail.previous());
    for (LogObject object : catalog.log()) {
      if (!object.isHeartbeat() && object.last() > tail.previous() && !agreed.contains(object)) {
        compare(object, source);
        agreed.add(object);
      }
    }
  }

  /** Compares the records that the log still has. */
  private void compare(LogObject object, LogExport source) {
    long from = Math.max(object.previous(), source.base());
    List<LogRecord> uploaded = object.read(objects, storeId);
    try (LogCursor own = source.readAfter(from)) {
      for (LogRecord logged :
          uploaded.stream().filter(logged -> logged.revision() > from).toList()) {
        LogRecord next = own.next();
        if (next == null || !LogObject.isSame(next, logged)) {
          throw BackupErrors.foreign(storeId, "revision " + logged.revision() + " differs");
        }
      }
    } catch (StoreException e) {
      requireTrimmed(e);
    }
  }

  private static void requireTrimmed(StoreException e) {
    if (e.code() != ErrorCode.REVISION_PRUNED) {
      throw e;
    }
  }

  /** Continues the last chain. Returns false if the log no longer has the records for that. */
  @GuardedBy("this")
  private boolean append(LogExport source, long newest, long upToMs) {
    BackupCatalog.Chain chain = catalog.chains().getLast();
    if (chain.last() < source.base()) {
      return false;
    }
    recordLosses(source, chain);
    if (chain.last() == newest) {
      if (upToMs > chain.upToMs()) {
        create(new LogObject(newest, newest, upToMs), source, List.of());
      }
      return true;
    }
    try (LogCursor cursor = source.readAfter(chain.last())) {
      for (long previous = chain.last(); previous < newest; ) {
        List<LogRecord> records = read(cursor, previous, newest);
        LogRecord last = records.getLast();
        long completeMs = Math.max(last.timeMs() - 1, last.revision() == newest ? upToMs : 0);
        create(new LogObject(previous, last.revision(), completeMs), source, records);
        previous = last.revision();
      }
      return true;
    } catch (StoreException e) {
      requireTrimmed(e);
      return false;
    }
  }

  private List<LogRecord> read(LogCursor cursor, long after, long newest) {
    List<LogRecord> records = new ArrayList<>();
    long previous = after;
    for (long bytes = 0; bytes < OBJECT_BYTES && previous < newest; ) {
      LogRecord next = cursor.next();
      if (next == null) {
        throw StoreErrors.unavailable(
            "The log ends at revision %s, before %s.".formatted(previous, newest));
      } else if (next.previous() != previous) {
        throw BackupErrors.foreign(
            storeId, "it has revision " + previous + ", which this store skipped");
      }
      records.add(next);
      bytes += BatchCodec.recordBytes(next);
      previous = next.revision();
    }
    return records;
  }

  /** Records what a crash took back, before a later object claims that nothing happened then. */
  @GuardedBy("this")
  private void recordLosses(LogExport source, BackupCatalog.Chain chain) {
    for (LostRevisionTable.Loss loss : source.losses()) {
      LostRevisions range = loss.range();
      if (range.above().value() >= chain.last() && !recordedLosses.contains(range)) {
        if (catalog.readLosses(objects).stream().noneMatch(known -> known.range().equals(range))) {
          // What the backup has covered so far was durable.
          long sinceMs = Math.max(loss.sinceMs(), chain.upToMs());
          mark(
              BackupCatalog.LOSSES,
              range.above().value(),
              range.upTo().value(),
              sinceMs,
              loss.untilMs());
        }
        recordedLosses.add(range);
      }
    }
  }

  /**
   * Starts the log of a new backup, or continues after a gap. It is of use once a checkpoint
   * follows.
   */
  @GuardedBy("this")
  private void beginChain(LogExport source, long newest, long upToMs) {
    if (!catalog.chains().isEmpty() || !catalog.checkpoints().isEmpty()) {
      mark(BackupCatalog.GAPS, catalog.lastRevision(), newest);
      counters.gaps.increment();
      log.warn(
          "The backup has a gap after revision {} and before {}: the log was trimmed before its"
              + " upload, for its size or for disk space. A new checkpoint follows. To bridge"
              + " longer outages, raise varve.backup.max-log-bytes, and provide that space",
          catalog.lastRevision(),
          newest);
    }
    create(new LogObject(newest, newest, upToMs), source, List.of());
  }

  private void mark(String directory, long... numbers) {
    objects.create(
        storeId + "/" + directory + "/" + ObjectNames.format(numbers), ObjectStore.Content.EMPTY);
  }

  @GuardedBy("this")
  private void create(LogObject object, LogExport source, List<LogRecord> records) {
    byte[] content = object.encode(storeId, source.formatVersion(), records);
    objects.create(object.path(storeId), ObjectStore.Content.of(content));
    counters.uploadedBytes.add(content.length);
    agreed.add(object);
    use(catalog.with(object));
  }

  /** Otherwise a quiet store would add an object with each round. */
  @GuardedBy("this")
  private void deleteIfSuperseded(LogObject heartbeat) {
    boolean isSuperseded =
        catalog.log().stream()
            .anyMatch(
                other ->
                    other.previous() == heartbeat.previous()
                        && other.upToMs() > heartbeat.upToMs());
    if (isSuperseded) {
      objects.delete(heartbeat.path(storeId));
      agreed.remove(heartbeat);
      use(catalog.without(heartbeat));
    }
  }
}

package io.varve.backup;

import static io.varve.backup.encryption.BackupEncryption.NO_KEY;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.backup.encryption.BackupEncryption;
import io.varve.log.BackupPin;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.codec.BatchCodec;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.ClockError;
import io.varve.model.io.DurableFiles;
import io.varve.model.status.LostRevisions;
import io.varve.model.status.StoreState;
import io.varve.mvcc.LogExport;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.schema.LostRevisionTable;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the durable records of one store to its backup. The uploader keeps no position of its
 * own. Because each round asks the backup where it ends, a restart, a new leader and a lost
 * response are all handled in the same way. Thread-safe; one round runs at a time.
 */
final class LogUploader {
  private static final Logger log = LoggerFactory.getLogger(LogUploader.class);

  /** An object ends with the record that reaches this size. */
  static final int OBJECT_BYTES = 4 << 20;

  /**
   * The number of rounds between two listings of the whole log. A full listing detects the loss of
   * an older object, so that a new checkpoint is uploaded.
   */
  static final int ROUNDS_PER_FULL_LISTING = 60;

  /**
   * While heartbeats cannot be deleted, the next heartbeat waits for the idle time divided by this
   * number.
   */
  private static final int IDLE_TIME_PARTS = 8;

  private final BackupObjects objects;
  private final Supplier<Instant> keptSince;
  private final StoreId storeId;
  private final BackupPin pin;
  private final BackupCounters counters;
  private final Path scratch;

  /** Written under the lock, read without it. */
  private volatile BackupCatalog catalog;

  /** Objects at the end of the log that are known to have this store's records. */
  @GuardedBy("this")
  private final Set<LogObject> agreed = new HashSet<>();

  /** The losses and clock errors that were seen in the backup since its last full listing. */
  @GuardedBy("this")
  private final Set<Record> recorded = new HashSet<>();

  /** The newest erasure that was seen in the backup since its last full listing, or 0. */
  @GuardedBy("this")
  private long recordedErasure;

  /** The time up to which the last round has uploaded every commit, in ms since 1970. */
  private volatile long completeUpToMs;

  @GuardedBy("this")
  private boolean hasWarned;

  /** Written under the lock, read without it. */
  private volatile long rounds;

  /** The primary key and the newest checkpoint with which {@link #requireKeys} has passed. */
  @GuardedBy("this")
  private String checkedKeys = "";

  private volatile @Nullable BackupCheckpoint withOtherKey;

  /** Creates an uploader; {@code keptSince} returns the oldest time that a restore must reach. */
  LogUploader(
      BackupObjects objects,
      StoreId storeId,
      BackupPin pin,
      BackupCounters counters,
      Supplier<Instant> keptSince,
      Path scratch) {
    this.scratch = scratch;
    this.keptSince = keptSince;
    this.objects = objects;
    this.storeId = storeId;
    this.pin = pin;
    this.counters = counters;
    this.catalog = new BackupCatalog(storeId, List.of(), List.of());
  }

  /** The content of the backup as of the last round. */
  BackupCatalog catalog() {
    return catalog;
  }

  /** Returns the time up to which the last round has uploaded every commit. */
  Instant completeUpTo() {
    return Instant.ofEpochMilli(completeUpToMs);
  }

  /** Returns how often all of the log was listed. */
  long fullListings() {
    return rounds / ROUNDS_PER_FULL_LISTING;
  }

  /** Learns where the backup ends, and writes nothing. */
  synchronized void refresh() {
    long round = rounds + 1;
    if (round % ROUNDS_PER_FULL_LISTING == 0 || catalog.isEmpty()) {
      use(BackupCatalog.readSince(objects, storeId, keptSince.get()));
      recorded.clear();
      recordedErasure = 0;
    } else {
      use(catalog.refresh(objects));
    }
    rounds = round;
  }

  private void use(BackupCatalog now) {
    if (!catalog.checkpoints().isEmpty() && now.checkpoints().isEmpty()) {
      log.warn(
          "All checkpoints of store {} have disappeared from the backup, so no earlier moment can"
              + " be restored. The backup begins anew. Find out what has deleted its objects.",
          storeId);
    }
    catalog = now;
    LogObject tail = now.tail();
    // The records of the last object stay too, so that a later start or leader can compare them.
    pin.moveTo(storeId, tail == null ? 0 : tail.previous(), tail == null ? 0 : tail.last());
  }

  /**
   * Uploads the durable records that the backup lacks, or else a heartbeat. Returns false if this
   * node is no longer the leader. Throws {@link ForeignContentException}.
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
    requireKeys();
    requireOwnContent(source, newest);
    recordClockErrors(source);
    recordErasure(store.eraser().newest(), store.metadata().lineageId());
    List<LogObject> heartbeats = catalog.log().stream().filter(LogObject::isHeartbeat).toList();
    if (catalog.chains().isEmpty() && store.metadata().restoredRevision() == null) {
      warnOfOtherStores();
    }
    if (catalog.chains().isEmpty() || !append(source, newest, upToMs)) {
      beginChain(source, newest, upToMs);
    }
    completeUpToMs = upToMs;
    deleteSuperseded(heartbeats);
    return true;
  }

  /**
   * Throws {@code BACKUP_KEY_MISSING} unless this node can read the newest checkpoint and the end
   * of the log. No restore could use what such a node appended.
   */
  synchronized void requireKeys() {
    BackupEncryption encryption = objects.encryption();
    String primary = encryption.primaryKey();
    BackupCheckpoint newest = catalog.newest();
    if (checkedKeys.equals(primary + newest)) {
      return;
    }
    if (catalog.isEmpty() && !encryption.isOn() && !encryption.allowsUnencrypted()) {
      // A new store beside an encrypted store has probably lost its keyset together with its disk.
      for (BackupCatalog other : BackupLocation.catalogs(objects)) {
        var _ = keyOfNewestCheckpoint(other);
      }
    }
    String ofLog =
        catalog.log().isEmpty() ? null : objects.keyOf(catalog.log().getLast().path(storeId));
    String ofCheckpoint = keyOfNewestCheckpoint(catalog);
    if (encryption.isOn()
        && !encryption.allowsUnencrypted()
        && NO_KEY.equals(ofLog)
        && NO_KEY.equals(ofCheckpoint)) {
      throw BackupErrors.unencrypted(storeId);
    }
    withOtherKey = ofCheckpoint == null || ofCheckpoint.equals(primary) ? null : newest;
    checkedKeys = primary + newest;
  }

  private @Nullable String keyOfNewestCheckpoint(BackupCatalog of) {
    BackupCheckpoint newest = of.newest();
    return newest == null
        ? null
        : objects.keyOf(newest.path(of.storeId(), BackupCheckpoint.COMPLETE));
  }

  /** Whether a checkpoint was found to be written before the present key. */
  boolean hasOtherKey(BackupCheckpoint checkpoint) {
    return checkpoint.equals(withOtherKey);
  }

  /**
   * Warns if the backup contains other stores, because a server that has lost its disk starts as a
   * new store and looks healthy.
   */
  @GuardedBy("this")
  private void warnOfOtherStores() {
    List<StoreId> others =
        BackupLocation.storeIds(objects).filter(other -> !other.equals(storeId)).toList();
    if (!others.isEmpty() && !hasWarned) {
      hasWarned = true;
      log.warn(
          "Store {} begins its backup beside {}, and was not restored from those backups."
              + " If this store should have their data, restore a backup: see"
              + " docs/operate/backup.md",
          storeId,
          others);
    }
  }

  @GuardedBy("this")
  private void requireOwnContent(LogExport source, long newest) {
    if (catalog.lastRevision() > newest) {
      throw new ForeignContentException(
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
    List<LogObject.Stored> uploaded;
    try {
      uploaded = object.read(objects, storeId);
    } catch (StoreException e) {
      var _ = heal(object, BackupErrors.damageOf(e), source);
      return;
    }
    try (LogCursor own = source.readAfter(from)) {
      for (LogObject.Stored logged :
          uploaded.stream().filter(logged -> logged.head().revision() > from).toList()) {
        LogRecord next = own.next();
        if (next == null || !logged.isSame(next)) {
          throw new ForeignContentException(
              storeId, "revision " + logged.head().revision() + " differs");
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
      if (isHeartbeatDue(chain, upToMs)) {
        create(new LogObject(newest, newest, upToMs), source, List.of());
      }
      return true;
    }
    return uploadRecords(source, chain.last(), newest, upToMs);
  }

  /**
   * Whether a heartbeat is due. If heartbeats cannot be deleted, their intervals grow, so that few
   * heartbeats accumulate.
   */
  private boolean isHeartbeatDue(BackupCatalog.Chain chain, long upToMs) {
    long idleSinceMs =
        catalog.log().stream()
            .filter(object -> object.isHeartbeat() && object.last() == chain.last())
            .mapToLong(LogObject::upToMs)
            .reduce(chain.upToMs(), Math::min);
    return upToMs - chain.upToMs() > (chain.upToMs() - idleSinceMs) / IDLE_TIME_PARTS;
  }

  /** Uploads the records of a break. Returns false if the log no longer has them. */
  synchronized boolean fill(BackupCatalog.Break missing, LogExport source) {
    return missing.last() >= source.base()
        && uploadRecords(source, missing.last(), missing.next(), 0);
  }

  /** Replaces a damaged object. Returns false if the log no longer has its records. */
  synchronized boolean heal(LogObject object, String damage, LogExport source) {
    List<LogRecord> records = new ArrayList<>();
    try (LogCursor cursor = object.isHeartbeat() ? null : source.readAfter(object.previous())) {
      for (long at = object.previous();
          cursor != null && at < object.last();
          at = records.getLast().revision()) {
        records.addAll(read(cursor, at, object.last()));
      }
    } catch (StoreException e) {
      requireTrimmed(e);
      log.warn("{} The commit log no longer has its records", damage);
      return false;
    }
    store(object, source, records, /* replaces= */ true);
    log.warn("{} It was uploaded again", damage);
    return true;
  }

  /**
   * Uploads the records after {@code after} up to {@code newest}. Returns false if they are
   * trimmed.
   */
  @GuardedBy("this")
  private boolean uploadRecords(LogExport source, long after, long newest, long upToMs) {
    try (LogCursor cursor = source.readAfter(after)) {
      for (long previous = after; previous < newest; ) {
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
            "The log ends at revision %s, but should reach revision %s."
                .formatted(previous, newest));
      } else if (next.previous() != previous) {
        throw new ForeignContentException(
            storeId, "it has revision " + previous + ", which this store skipped");
      }
      records.add(next);
      bytes += BatchCodec.recordBytes(next);
      previous = next.revision();
    }
    return records;
  }

  /**
   * Records the revisions that a crash has lost, before a later object would imply that nothing was
   * committed in that period.
   */
  @GuardedBy("this")
  private void recordLosses(LogExport source, BackupCatalog.Chain chain) {
    long oldest =
        catalog.checkpoints().isEmpty()
            ? chain.last()
            : Math.min(chain.last(), catalog.checkpoints().getFirst().revision());
    for (LostRevisionTable.Loss loss : source.losses()) {
      LostRevisions range = loss.range();
      long above = range.above().value();
      if (above >= oldest && !recorded.contains(range)) {
        if (catalog.readLosses(objects).stream().noneMatch(known -> known.range().equals(range))) {
          // What the backup has covered so far was durable.
          long sinceMs = Math.max(loss.sinceMs(), above >= chain.last() ? chain.upToMs() : 0);
          Mark.LOSS.write(objects, storeId, above, range.upTo().value(), sinceMs, loss.untilMs());
        }
        recorded.add(range);
      }
    }
  }

  /**
   * Records the periods whose commits have wrong times, before any of those commits is uploaded.
   */
  @GuardedBy("this")
  private void recordClockErrors(LogExport source) {
    for (ClockError error : source.clockErrors()) {
      if (!recorded.contains(error) && !catalog.readClockErrors(objects).contains(error)) {
        Mark.CLOCK_ERROR.write(objects, storeId, error.sinceMs(), error.untilMs());
      }
      recorded.add(error);
    }
  }

  /**
   * Records the newest erasure of the store, before its record is uploaded. The revision comes from
   * the store rather than from the log, because the record may have been trimmed.
   */
  @GuardedBy("this")
  private void recordErasure(long revision, StoreId lineageId) {
    if (revision > recordedErasure
        && catalog.readLastErasureAfter(revision - 1, lineageId, objects).isEmpty()) {
      objects.create(catalog.erasurePath(revision, lineageId), ObjectStore.Content.EMPTY);
    }
    recordedErasure = revision;
  }

  /**
   * Starts the log of a new backup, or continues after a gap. The new chain can be restored only
   * once a checkpoint follows.
   */
  @GuardedBy("this")
  private void beginChain(LogExport source, long newest, long upToMs) {
    if (!catalog.chains().isEmpty() || !catalog.checkpoints().isEmpty()) {
      Mark.GAP.write(objects, storeId, catalog.lastRevision(), newest);
      counters.gaps.increment();
      log.warn(
          "The backup has a gap after revision {} and before {}: the log was trimmed"
              + " before its upload, because the log had reached its size limit or disk space was"
              + " short."
              + " A new checkpoint will be uploaded. To bridge longer outages, raise"
              + " varve.backup.max-log-bytes, and provide that space",
          catalog.lastRevision(),
          newest);
    }
    create(new LogObject(newest, newest, upToMs), source, List.of());
  }

  @GuardedBy("this")
  private void create(LogObject object, LogExport source, List<LogRecord> records) {
    store(object, source, records, /* replaces= */ false);
    agreed.add(object);
    use(catalog.with(object));
  }

  private void store(
      LogObject object, LogExport source, List<LogRecord> records, boolean replaces) {
    ObjectStore.Content content = object.encode(storeId, source.formatVersion(), records);
    if (content.bytes() <= LogObject.MAX_HEAP_BYTES) {
      objects.store(object.path(storeId), content, replaces);
    } else {
      try {
        objects.storeFile(object.path(storeId), content, replaces, scratch);
      } finally {
        DurableFiles.deleteTree(scratch);
      }
    }
    counters.uploadedBytes.add(content.bytes());
  }

  /**
   * Deletes superseded heartbeats, because a quiet store would otherwise add an object with each
   * round. Stops at the first delete that is refused.
   */
  @GuardedBy("this")
  private void deleteSuperseded(List<LogObject> heartbeats) {
    for (LogObject heartbeat : heartbeats.reversed()) {
      if (isSuperseded(heartbeat)) {
        try {
          objects.delete(heartbeat.path(storeId));
        } catch (StoreException e) {
          log.debug("Cannot delete a heartbeat; the next round tries again", e);
          return;
        }
        agreed.remove(heartbeat);
        use(catalog.without(heartbeat));
      }
    }
  }

  private boolean isSuperseded(LogObject heartbeat) {
    return catalog.log().stream()
        .anyMatch(
            other ->
                other.previous() == heartbeat.previous() && other.upToMs() > heartbeat.upToMs());
  }
}

package io.varve.mvcc;

import static java.util.stream.Collectors.joining;

import io.varve.commit.CommitPipeline;
import io.varve.log.SegmentReport;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTableView;
import io.varve.model.CommitRecord;
import io.varve.model.Durability;
import io.varve.model.Expiry;
import io.varve.model.Key;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScrubTask;
import io.varve.model.StorageStats;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.model.StoreState;
import io.varve.model.StoreStatus;
import io.varve.model.Value;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A multi-version key-value store over one storage engine and one log: reads the state at any
 * revision that is kept, and flushes, prunes and copies itself. Commits go through {@link
 * #commits()}.
 *
 * <p>Thread-safe. Lock order: pruning, maintenance, commit lock, the engine.
 */
public final class MvccStore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MvccStore.class);

  private final StoreParts parts;
  private final Upkeep upkeep;
  private final Supplier<@Nullable ReopenState> survivors;

  MvccStore(StoreParts parts, Upkeep upkeep, Supplier<@Nullable ReopenState> survivors) {
    this.survivors = survivors;
    this.parts = parts;
    this.upkeep = upkeep;
  }

  /**
   * Opens a store over {@code storage}, creates it if there is none, and replays its log. On
   * failure the storage is closed.
   *
   * @param idOfNewStore the id that a new store gets
   */
  public static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener) {
    return open(storage, settings, clock, idOfNewStore, listener, null);
  }

  /**
   * Opens a store like {@link #open(StorageService, MvccSettings, InstantSource, StoreId,
   * MvccListener)}, in place of one that failed or was closed in this process.
   *
   * @param before what the earlier store left; ignored if it has another id
   */
  public static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener,
      @Nullable ReopenState before) {
    try {
      MvccStore store =
          StoreRecovery.open(storage, settings, clock, idOfNewStore, listener, before, null);
      var _ = store.stopIfDamaged();
      return store;
    } catch (RuntimeException | Error e) {
      storage.close();
      throw e;
    }
  }

  /**
   * Opens an existing store, and changes no file. A node of a cluster comes here only to be refused
   * for {@link #hasLostWrites lost writes}. The store is read-only. If it has lost commits, its
   * {@link #stateReason} says so; otherwise it {@link #needsReopening}. On failure the storage is
   * closed.
   *
   * @param before what an earlier store left, with no commits that are only in its heap; or null
   * @param reason why the store cannot be opened for writing
   */
  public static MvccStore openReadOnly(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      MvccListener listener,
      @Nullable ReopenState before,
      StoreException reason) {
    try {
      StoreId id = new StoreMeta(storage).storeId();
      if (id == null) {
        throw reason;
      }
      return StoreRecovery.open(storage, settings, clock, id, listener, before, reason);
    } catch (RuntimeException | Error e) {
      storage.close();
      throw e;
    }
  }

  /**
   * Whether the engine has lost synced writes that the log does not replay. It must then not be
   * opened for writing, which deletes the SST files that it has lost track of. Only reads.
   */
  public static boolean hasLostWrites(StorageService storage, MvccSettings settings) {
    return new DatabaseLoss(storage, settings).exists();
  }

  // Reading.

  /** The newest visible state. */
  public Snapshot snapshot() {
    return parts.snapshots.newest();
  }

  /**
   * As {@link Snapshot#renew}, after all ordered commits, visible or not. The caller must be the
   * only writer of {@code key}. An expired key is renewed too.
   */
  public @Nullable Value renewNewest(Key key, long expiresAtMs) {
    return parts.snapshots.renew(key, Revision.MAX_VALUE, ExpiryFilter.NONE, expiresAtMs);
  }

  /**
   * The state after every ordered commit, visible or not. Only for a transaction that will commit:
   * what it reads may still be lost, but then so is the transaction. Nothing read here may be sent
   * to a client before {@link #awaitVisible}. Once writes are refused, what is ordered and not
   * visible never will be, so this is the newest visible state.
   */
  public Snapshot snapshotOfOrdered() {
    return parts.snapshots.ofOrdered();
  }

  /** The state at {@code revision}; throws REVISION_IN_FUTURE, REVISION_LOST or REVISION_PRUNED. */
  public Snapshot snapshotAt(Revision revision) {
    return parts.snapshots.at(revision);
  }

  /**
   * The state after the last commit at or before {@code time}. Throws REVISION_IN_FUTURE,
   * REVISION_PRUNED, or REVISION_LOST if a crash or a restore took back what was visible then.
   */
  public Snapshot snapshotAt(Instant time) {
    return parts.snapshots.at(time);
  }

  /**
   * Returns the commit of {@code revision} with at most {@code maxWrites} of its writes to keys in
   * {@code shown}. Throws REVISION_IN_FUTURE, REVISION_LOST, REVISION_PRUNED if its log record was
   * trimmed, or NOT_FOUND if no commit has this revision.
   */
  public CommitRecord commit(Revision revision, KeyRanges shown, int maxWrites) {
    parts.snapshots.requireReached(revision);
    try {
      return parts.history.commit(revision, shown, maxWrites);
    } catch (StoreException e) {
      throw parts.damage.note(e);
    }
  }

  /** The commits that survive any crash, in order. */
  public CommitReader durableCommits() {
    return parts.durableCommits;
  }

  /** The newest revision that can be read. */
  public Revision visible() {
    return new Revision(parts.visibility.visible());
  }

  /** The newest revision that survives a power failure. */
  public Revision durable() {
    return new Revision(parts.visibility.durable());
  }

  /** Returns a read-only view of the engine, which is closed with this store. */
  public StorageService storage() {
    return parts.readOnlyStorage;
  }

  StoreParts parts() {
    return parts;
  }

  /** The clock that dates commits and decides what has expired. */
  public InstantSource clock() {
    return parts.clock;
  }

  public StoreId storeId() {
    return parts.storeId;
  }

  /** The first id of this store: a restore gives it another {@link #storeId}, and keeps this. */
  public StoreId lineageId() {
    return parts.meta.lineageId();
  }

  /**
   * Returns the secret of this store, for instance to sign with. If there is none yet, {@code
   * ifNone} becomes it.
   */
  public byte[] secret(byte[] ifNone) {
    byte[] secret = parts.state.secret();
    return secret == null ? upkeep.secret(ifNone) : secret;
  }

  /**
   * Returns this store as one of a group. Throws {@link IllegalStateException} if its settings name
   * no group.
   */
  public Replica replica() {
    if (!parts.isOfGroup()) {
      throw new IllegalStateException("The store is alone.");
    }
    return new Replica(parts, upkeep);
  }

  /** What an acknowledged commit has survived. */
  public Durability durability() {
    return parts.settings.durability();
  }

  /**
   * Waits until {@code revision} is visible. Returns false if it is not visible within {@code
   * limit}, or if the store takes no writes any more.
   */
  public boolean awaitVisible(Revision revision, Duration limit) throws InterruptedException {
    return parts.visibility.await(revision.value(), limit);
  }

  public CommitPipeline commits() {
    return parts.commits;
  }

  /** Learns which runs of keys were deleted. To be called when a commit is visible. */
  public void afterVisible() {
    parts.deleted.look();
  }

  /** Syncs the log up to the newest visible revision. A failed sync is not tried again. */
  public void syncLog() {
    parts.gate.requireWritable();
    parts.logSync.sync(parts.visibility.visible());
  }

  /** Notes the durable revision in the side file, if it moved. One thread at a time. */
  public void noteSynced() {
    parts.logSync.noteSynced();
  }

  public IdempotencyTable outcomes() {
    return parts.outcomes;
  }

  /** Removes expired outcomes and returns how many; none while the store takes no writes. */
  public int expireOutcomes() {
    return parts.gate.isLive() ? parts.outcomes.expireOverdue() : 0;
  }

  /** Returns up to {@code limit} wanted expired versions; none while the store takes no writes. */
  public List<Expiry> expired(int limit, Predicate<Expiry> wanted) {
    return parts.gate.isOpen() ? parts.expiries.due(limit, wanted) : List.of();
  }

  /**
   * Forgets wanted expired versions that a leader or a mirror has deleted or replaced. Returns how
   * many of the first {@code limit} it forgot.
   */
  public int forgetReplaced(int limit, Predicate<Expiry> wanted) {
    List<Expiry> due = parts.gate.isLive() ? parts.expiries.due(limit, wanted) : List.of();
    if (due.isEmpty()) {
      return 0;
    }
    try (Snapshot now = snapshot();
        VersionCheck versions = now.checkVersions()) {
      List<Expiry> replaced = due.stream().filter(versions::isReplaced).toList();
      if (!replaced.isEmpty()) {
        forgetExpired(replaced, now.revision());
      }
      return replaced.size();
    }
  }

  /**
   * Forgets expired versions that are not the newest of their keys at {@code revision}, once no
   * crash can make them the newest again.
   */
  public void forgetExpired(List<Expiry> done, Revision revision) {
    parts.logSync.sync(revision.value());
    parts.expiries.remove(done);
  }

  /** Revisions that stay readable until they are released or expire. */
  public Holds holds() {
    return parts.holds;
  }

  // Upkeep.

  /** Estimated heap bytes of unflushed data. */
  public long overlayBytes() {
    return parts.overlay.view().bytes();
  }

  /** The age of the oldest commit that is not flushed; zero if there is none. */
  public Duration unflushedAge() {
    long oldestMs = parts.overlay.view().oldestCommitMs();
    return Duration.ofMillis(oldestMs == 0 ? 0 : parts.clock.millis() - oldestMs);
  }

  /** Writes every ordered commit to sorted files. Waits for the commits to become visible. */
  public FlushResult flush() {
    return upkeep.flush();
  }

  /**
   * Makes a copy of the engine's files in {@code directory}, which must not exist yet. Flush and
   * prune wait until it is made, so everything up to its revision is in sorted files, and it needs
   * no log.
   */
  public StoreCheckpoint checkpoint(Path directory) {
    return upkeep.checkpoint(directory);
  }

  /** Removes versions that are no longer needed, and old log records. Lets flushes go first. */
  public PruneResult prune(PruneRequest request) {
    return upkeep.prune(request);
  }

  /**
   * Rewrites all sorted files to free the space of removed rows. Blocks. Throws SHUTTING_DOWN if
   * the store closes meanwhile.
   */
  public void compact() {
    compacting(parts.garbage::compactAll);
  }

  /** Whether {@link #compactGarbage} would do anything. */
  public boolean isWorthCompacting(long freeBytes) {
    return parts.gate.isLive() && parts.garbage.isWorthCompacting(freeBytes);
  }

  /**
   * Like {@link #compact}, but rewrites only files of which at least a quarter is removed rows, if
   * they fit into {@code freeBytes}. Returns the bytes of all SST files afterwards.
   */
  public long compactGarbage(long freeBytes) {
    compacting(() -> parts.garbage.compact(freeBytes));
    return parts.storage.stats().totalSstBytes();
  }

  private void compacting(Runnable compaction) {
    parts.gate.requireLive();
    try {
      compaction.run();
    } catch (StoreException e) {
      parts.gate.requireNotClosed();
      throw e;
    }
  }

  /** Bytes of the outcomes and expiries that were removed since the store was opened. */
  public long removedMetaBytes() {
    return parts.removedMetaBytes();
  }

  /** How many keys have flushed versions, deleted ones included. Reads a few thousand rows. */
  public long estimateFlushedKeys() {
    parts.gate.requireNotClosed();
    return KeyEstimate.of(parts.storage);
  }

  public StoreStatus status() {
    return status(parts.storage.stats());
  }

  /** Returns the current status, with statistics of the engine that were just read. */
  public StoreStatus status(StorageStats engine) {
    MemTableView view = parts.overlay.view();
    long visible = parts.visibility.visible();
    return new StoreStatus(
        parts.storeId,
        parts.gate.state(),
        parts.gate.reason(),
        parts.settings.durability(),
        new StoreStatus.Revisions(
            new Revision(visible),
            new Revision(parts.visibility.durable()),
            new Revision(parts.maintenance.flushed()),
            new Revision(parts.registry.floor()),
            parts.lost.ranges()),
        new StoreStatus.Unflushed(
            view.bytes(),
            view.unflushed().stream().mapToLong(MemTable::versions).sum(),
            view.unflushed().stream().mapToLong(MemTable::keyCount).sum(),
            view.oldestCommitMs()),
        new StoreStatus.Snapshots(
            parts.registry.size(),
            new Revision(parts.registry.oldest(visible)),
            parts.registry.oldestReaderAgeNanos(),
            parts.holds.count()),
        parts.revisions.clockStepsBack(),
        parts.log.log().bytes(),
        engine);
  }

  public StoreState state() {
    return parts.gate.state();
  }

  /** Why the store is not open; empty while it is. */
  public String stateReason() {
    return parts.gate.reason();
  }

  /**
   * Returns the first {@code STORAGE_CORRUPTED} that a read or the engine has met since the store
   * was opened, or null. Throws STORE_UNAVAILABLE once the engine is closed.
   */
  public @Nullable StoreException damage() {
    StoreException ofRead = parts.damage.get();
    return ofRead == null ? parts.storage.damage() : ofRead;
  }

  /**
   * Reads every block of the engine's files at full speed. Throws {@code STORAGE_CORRUPTED} at the
   * first damaged one, which {@link #damage} returns from then on.
   */
  public void verifyFiles() {
    parts.storage.files().forEach(parts.storage::verify);
  }

  /** Verifies like {@link #verifyFiles}, but only the small files that every opening reads. */
  public void verifyManifest() {
    parts.storage.files().stream().limit(1).forEach(parts.storage::verify);
  }

  /**
   * Makes a standalone store read-only for good if its engine has met a damaged file, and returns
   * whether it has. Reopening would not cure that. A node of a cluster goes on until it is
   * repaired, and damage to the log does not count, since flushed records are redundant.
   */
  public boolean stopIfDamaged() {
    StoreException damage = parts.storage.damage();
    if (damage == null || parts.isOfGroup()) {
      return false;
    }
    if (parts.gate.stayReadOnly(damage.detail())) {
      log.error("The store stays read-only. {}", damage.getMessage());
      parts.commits.stop();
      parts.commits.awaitSettled();
      try {
        parts.logSync.sync(parts.visibility.visible()); // no flush will follow
      } catch (StoreException e) {
        log.error("Commits above revision {} may be lost at the next start.", durable(), e);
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
    for (String segment : parts.log.log().segments()) {
      tasks.add(new ScrubTask("log/" + segment, () -> verifySegment(segment)));
    }
    return tasks;
  }

  private long verify(StorageFile file) {
    parts.storage.verify(file);
    return file.bytes();
  }

  private long verifySegment(String segment) {
    SegmentReport report = parts.log.log().verify(segment);
    if (!report.damage().isEmpty()) {
      if (parts.gate.isLive()) {
        var _ = flush(); // the heap has the only intact copy of an unflushed record
      }
      String damage =
          report.damage().stream().limit(10).map(Object::toString).collect(joining(" "));
      throw StoreErrors.corrupted("segment %s of the log: %s".formatted(segment, damage), null);
    }
    return report.bytes();
  }

  /** Tells clients why the reopening has to wait. Returns whether that is news. */
  public boolean explainWaiting(String reason) {
    return parts.gate.explainWaiting(reason);
  }

  /** Whether an error has made the store read-only, and opening it again may cure that. */
  public boolean needsReopening() {
    return parts.gate.needsReopening();
  }

  /**
   * Makes the store read-only after its engine has failed in the background, for instance in a
   * compaction: see {@link StorageStats#backgroundErrors}.
   */
  public void engineFailed() {
    parts.commits.becomeReadOnly(
        "The storage engine has failed in the background.", StoreErrors.engineFailed());
  }

  /**
   * Closes a store that failed, without writing anything. Refuses all calls with {@code reason},
   * closes the engine, and waits for calls under way. Idempotent.
   */
  public void abandon(String reason) {
    parts.gate.closeToBeReplaced(reason);
    upkeep.abandon();
  }

  /**
   * What a store that was closed or abandoned leaves to the one that replaces it. A store that was
   * opened read-only passes on what it got, which may be null.
   */
  public @Nullable ReopenState survivors() {
    return survivors.get();
  }

  /** The highest revision that was assigned. */
  public Revision handedOut() {
    return new Revision(parts.revisions.lastAssigned());
  }

  /** Closes the store like {@link #close()}, and then refuses all calls with {@code reason}. */
  public void closeToBeReplaced(String reason) {
    upkeep.close(() -> parts.gate.closeToBeReplaced(reason));
  }

  /** Flushes, notes the highest assigned revision, and closes the engine. Idempotent. */
  @Override
  public void close() {
    upkeep.close(parts.gate::close);
  }
}

package io.varve.mvcc;

import static java.util.Objects.requireNonNullElse;

import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.memtable.MemTableLimits;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Opens a store and recovers its state: the flushed versions, then the log records above them, then
 * commits that are only in the heap of the store before. With the log off, visible commits that
 * were not flushed are nowhere else. Used once, by one thread.
 */
final class StoreRecovery {
  private final StoreParts parts;
  private final Upkeep upkeep;
  private final CommitLog log;
  private final RecoveryPlan plan;
  private final StoreStateMachine gate;
  private final Watermarks visibility;
  private final CommitApplier applier;

  /** The flushed revision when the start began. */
  private final long flushed;

  private final @Nullable ReopenState before;

  /** Estimated heap bytes at which the overlay is written out before the start goes on. */
  private final long mostBytes;

  /** Leases for holds that may still have to be replayed; null until a flush needs them. */
  private @Nullable List<SnapshotRegistry.Lease> heldAhead;

  private StoreRecovery(StoreParts parts, Upkeep upkeep, @Nullable ReopenState before) {
    this.parts = parts;
    this.upkeep = upkeep;
    this.before = before;
    this.flushed = parts.maintenance.flushed();
    this.log = parts.log.log();
    this.plan = parts.log.plan();
    this.gate = parts.gate;
    this.visibility = parts.visibility;
    MemTableLimits limits = parts.settings.overlay();
    this.mostBytes = Math.max(limits.flushBytes(), limits.maxBytes() / 4 * 3);
    this.applier = new CommitApplier(parts, this::flushIfLarge);
  }

  /**
   * Opens a store as {@link MvccStore#open} does; {@code storage} stays open on failure.
   *
   * @param unwritable why no file may be changed, or null if files may
   */
  static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener,
      @Nullable ReopenState before,
      @Nullable StoreException unwritable) {
    StoreMeta meta = new StoreMeta(storage);
    DatabaseLoss loss = new DatabaseLoss(storage, settings);
    StoreId id = meta.openOrCreate(requireNonNullElse(loss.formerStoreId(), idOfNewStore));
    boolean isOfGroup = settings.logs().replication() != null;
    String lostMetadata = loss.ofMetadata();
    if (isOfGroup && !settings.acceptDataLoss()) {
      loss.refuse(); // the node takes a copy from another
    }
    boolean isOther = before == null || !before.storeId().equals(id);
    // In a group, the others have what this store promised, and what they lack was never seen.
    ReopenState left = isOther || isOfGroup ? null : before;
    if (left != null && unwritable == null) {
      meta.probe(); // what has failed may fail again, and should do so here
    }
    SyncedFile synced = new SyncedFile(settings.directory(), id);
    // After a restore, the side file is that of the store before.
    Consumer<String> warning = meta.log().isMade() ? listener::passedDamage : _ -> {};
    long vouchedFor = isOfGroup ? 0 : synced.read(warning); // a cluster has what it vouches for
    LogEvents events = new LogEvents(listener);
    OpenedLog log =
        new LogOpener(storage, meta, settings, clock, events, id)
            .open(vouchedFor, left, lostMetadata, unwritable == null);
    try {
      StoreParts parts = new StoreParts(storage, meta, id, log, synced, settings, clock, listener);
      events.bind(parts.commits);
      // A log that is only read is not synced again; the side file says how much of it was.
      parts.visibility.markDurable(Math.min(vouchedFor, log.log().bounds().last()));
      Upkeep upkeep = new Upkeep(parts);
      StoreRecovery recovery = new StoreRecovery(parts, upkeep, left);
      if (unwritable == null) {
        recovery.recover();
      } else {
        recovery.recoverReadOnly(unwritable, listener);
      }
      return new MvccStore(parts, upkeep, unwritable == null ? parts::survivors : () -> left);
    } catch (RuntimeException | Error e) {
      log.close();
      throw e;
    }
  }

  /** Unless the operator has to decide on a loss, asks for a reopening, which may write again. */
  private void recoverReadOnly(StoreException unwritable, MvccListener listener) {
    boolean isPassing = plan.readOnlyReason() == null && gate.failed(unwritable.detail());
    recover();
    if (isPassing) {
      listener.becameReadOnly(unwritable.detail(), unwritable);
    }
  }

  private void recover() {
    parts.lost.load();
    parts.holds.load(); // a replay may flush
    // A floor above what was recovered belongs to a flush that did not get to drop anything.
    long floor = Math.min(parts.maintenance.floorOnDisk(), plan.recovered());
    long metadataEnd = new TimeIndex(parts.storage).lastRevision();
    if (metadataEnd < flushed) {
      floor = Math.max(floor, flushed); // a read by time or by a hold could be wrong below it
    }
    parts.registry.raiseFloor(floor);
    if (parts.isOfGroup()) {
      gate.follow();
    }
    if (plan.readOnlyReason() != null) {
      gate.becomeReadOnly(plan.readOnlyReason());
    }
    if (metadataEnd < flushed && gate.isOpen()) {
      rebuildMetadata(metadataEnd, floor);
    }
    if (flushed > 0) {
      visibility.publish(flushed);
    }
    visibility.markDurable(Math.max(flushed, log.bounds().durable()));
    forEachUnflushed(LogCursor::next, applier::apply, this::takeOver);
    if (heldAhead != null) {
      heldAhead.forEach(SnapshotRegistry.Lease::close); // the holds have leases of their own now
    }
    parts.overlay.startAt(plan.recovered());
    parts.revisions.startAt(plan.handedOut(), plan.recovered(), log.bounds().lastTimeMs());
    if (gate.isOpen()) {
      if (parts.meta.position() != null) {
        parts.meta.forgetPosition(); // the group will not have what is written here
      }
      noteLoss();
      parts.state.putInForce(parts.settings.retention());
    }
    if (parts.isOfGroup()) {
      visibility.markDurable(plan.recovered()); // the group had it before this store did
    } else {
      // The release of a hold may be among the records that are missing.
      parts.holds.settle(plan.recovered(), plan.isDamaged() ? floor : 0);
    }
    if (gate.isOpen()) {
      parts.lost.settle();
      extendTimeIndex();
    }
    parts.outcomes.noteLost(parts.lost.ranges());
  }

  /** Rebuilds what the store cannot do without of the rows above {@code end}, which are lost. */
  private void rebuildMetadata(long end, long floor) {
    parts.meta.writePrunedTo(floor);
    parts.expiries.rebuildAbove(end);
  }

  /** Marks the loss of rows as accepted. Must come last: the next start will not see it. */
  private void extendTimeIndex() {
    if (new TimeIndex(parts.storage).lastRevision() >= flushed) {
      return;
    }
    StorageBatch rows = new StorageBatch();
    new TimeIndex(parts.storage).extendTo(rows, flushed, parts.clock.millis());
    parts.meta.write(rows);
  }

  /**
   * Passes on the records above the flushed revision: those that {@code read} takes from the log,
   * then those carried over from the store before.
   */
  private void forEachUnflushed(
      Function<LogCursor, @Nullable LogRecord> read,
      Consumer<LogRecord> logged,
      Consumer<LogRecord> carried) {
    if (log.bounds().base() <= flushed) {
      try (LogCursor unflushed = log.readAfter(flushed)) {
        for (LogRecord next = read.apply(unflushed); next != null; next = read.apply(unflushed)) {
          logged.accept(next);
        }
      }
    }
    if (before != null) {
      before.forEachAbove(plan.onDisk(), carried);
    }
  }

  /**
   * Flushes the overlay only if it is large: no request waits for the first flush after the start.
   */
  private void flushIfLarge() {
    if (gate.isLive() && parts.overlay.view().bytes() >= mostBytes) {
      keepHeldRevisions();
      var _ = upkeep.flush();
    }
  }

  /**
   * Registers every hold that is still to be replayed. Must run before the first flush, which
   * leaves out versions that no reader needs. Most starts do not flush, and need not read the log
   * twice.
   */
  private void keepHeldRevisions() {
    if (heldAhead == null) {
      List<SnapshotRegistry.Lease> held = new ArrayList<>();
      Consumer<LogRecord> keep =
          logged -> {
            if (logged instanceof LogRecord.HoldChange change && change.hold() != null) {
              held.add(parts.registry.resume(change.hold().revision().value()));
            }
          };
      forEachUnflushed(LogCursor::nextStateChange, keep, keep);
      heldAhead = held;
    }
  }

  /** Writes a record that was carried over to the log, and then applies it. */
  private void takeOver(LogRecord carried) {
    if (carried.previous() != visibility.visible()) {
      throw StoreErrors.corrupted(
          "the commits between revisions "
              + visibility.visible()
              + " and "
              + carried.revision()
              + " are missing.",
          null);
    }
    var _ = log.write(List.of(carried));
    applier.apply(carried);
  }

  /** Notes on disk which revisions were lost, before the store writes again. */
  private void noteLoss() {
    if (plan.lost() != null) {
      // The side file, which is about to be lowered, may be all that names the highest assigned
      // revision.
      parts.meta.writeCeiling(new StoreMeta.Ceiling(plan.handedOut(), true));
      parts.lost.add(plan.lost());
      StorageBatch times = new StorageBatch();
      var _ = new TimeIndex(parts.storage).removeAbove(times, plan.recovered());
      parts.meta.write(times);
    }
    parts.syncedFile.raiseTo(visibility.durable());
  }
}

package io.varve.mvcc.recovery;

import static java.util.Objects.requireNonNull;

import io.varve.log.CommitLog;
import io.varve.log.DeferredCommitLog;
import io.varve.log.LogBounds;
import io.varve.log.LogIdentity;
import io.varve.log.LogListener;
import io.varve.log.MissingCommitLog;
import io.varve.log.file.LogDirectory;
import io.varve.log.file.LogFiles;
import io.varve.log.segment.FlushState;
import io.varve.log.segment.LogSettings;
import io.varve.log.segment.LogThreads;
import io.varve.log.segment.SegmentedCommitLog;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens the log of a store and plans how the store is recovered. Used once, by one thread. */
public final class LogOpener {
  /*
   * The row `log` in `meta` names the log of the store. A store that is new or restored
   * names a log that is still to be created: then no commit was ever written to it, whatever its
   * directory holds, and it is created from nothing. The row that says that it was created is on stable
   * storage before the first commit. So a log that was created and is not there is missing, and
   * nothing is ever put in its place, unless the operator accepts the loss.
   */
  private final StorageService storage;
  private final StoreMeta meta;
  private final CommitLogOptions logs;
  private final Durability durability;
  private final boolean acceptDataLoss;
  private final InstantSource clock;
  private final LogListener events;
  private final Consumer<String> warning;
  private final StoreId storeId;
  private final long flushed;
  private final LogThreads threads;

  /** The revision in the file SYNCED. */
  private long synced;

  /** The state that the previous instance of the store has passed on, or null. */
  private @Nullable ReopenState before;

  /** Why the last {@link #read} has found no log. */
  private String unreadable = "";

  /**
   * Reserves the log for this store. The claim is released when the {@link OpenedLog} is closed.
   */
  private LogDirectory.Claim claim = () -> {};

  /**
   * Why the replaced log is missing, or else a description of the data that the engine has lost.
   * Null if nothing is missing.
   */
  private @Nullable String missing;

  /** The log that was read or created last; closed if the start fails. */
  private @Nullable SegmentedCommitLog current;

  /**
   * Prepares to open the log of the store in {@code storage}.
   *
   * @param events receives the events of the opened log
   * @param warning receives a description of corruption that loses no commit
   */
  public LogOpener(
      StorageService storage,
      StoreId storeId,
      CommitLogOptions logs,
      Durability durability,
      boolean acceptDataLoss,
      InstantSource clock,
      LogListener events,
      Consumer<String> warning) {
    this.storage = storage;
    this.storeId = storeId;
    this.logs = logs;
    this.durability = durability;
    this.acceptDataLoss = acceptDataLoss;
    this.clock = clock;
    this.events = events;
    this.warning = warning;
    this.meta = new StoreMeta(storage);
    this.flushed = VersionedKeyCodec.flushed(storage);
    this.missing = LostWriteDetector.ofMetadata(storage);
    this.threads = new LogThreads();
  }

  /**
   * Opens the log, for writing unless commits are missing.
   *
   * @param mayWrite whether files may be changed; if not, the log is only read
   */
  public OpenedLog open(long synced, @Nullable ReopenState before, boolean mayWrite) {
    this.synced = synced;
    this.before = before;
    return closingOnFailure(
        () -> {
          StoreMeta.LogRow row = meta.log();
          boolean mayCreate = mayWrite && (!row.isCreated() || acceptDataLoss);
          claim = logs.directory().claim(identity(row), mayCreate);
          return mayWrite ? openToWrite(row) : openToRead(row);
        });
  }

  /**
   * Opens the log of a copy of a store. Changes no file, and does not claim the log.
   *
   * @param hasLog false for a checkpoint, which is complete without the log of its store
   */
  public OpenedLog openForCopy(boolean hasLog) {
    return closingOnFailure(() -> hasLog ? openToRead(meta.log()) : withoutLog(missing));
  }

  private interface Opening {
    OpenedLog run() throws IOException;
  }

  private OpenedLog closingOnFailure(Opening opening) {
    try {
      return opening.run();
    } catch (IOException e) {
      closeAfterFailure();
      throw StoreErrors.io("open the log", String.valueOf(e.getMessage()), e);
    } catch (RuntimeException | Error e) {
      closeAfterFailure();
      throw e;
    }
  }

  private void closeAfterFailure() {
    try (LogDirectory.Claim _ = claim;
        threads) {
      if (current != null) {
        current.close();
      }
    } catch (StoreException _) {
      // The caller gets the failure to open instead.
    }
  }

  private OpenedLog openToRead(StoreMeta.LogRow row) throws IOException {
    SegmentedCommitLog log = read(row);
    return log == null
        ? withoutLog(row.isCreated() ? whereMissing() : missing)
        : new OpenedLog(log, threads, claim, plan(log, damage(log)));
  }

  private OpenedLog withoutLog(@Nullable String damage) {
    CommitLog none = new MissingCommitLog(flushed, lastCommitMs());
    return new OpenedLog(none, threads, claim, plan(none, damage));
  }

  private String whereMissing() {
    return unreadable + " Expected location: " + logs.directory() + ".";
  }

  private OpenedLog openToWrite(StoreMeta.LogRow row) throws IOException {
    if (isReplica()) {
      return openAsReplica(row);
    }
    SegmentedCommitLog log = read(row);
    if (!row.isCreated()) {
      return opened(usedOrNew(row, log));
    }
    if (log == null) {
      return acceptDataLoss ? replaced(row, unreadable) : withoutLog(whereMissing());
    }
    if (log.bounds().base() > flushed && acceptDataLoss) {
      // Continued, it would be read at no later start: its records follow others that are gone.
      String damage = LostWriteDetector.beginsAfterFlushed(log.bounds().base());
      synced = Math.max(synced, log.bounds().last());
      log.close();
      return replaced(row, damage);
    }
    return opened(log);
  }

  /** Creates a new log in place of a log that is abandoned because of {@code damage}. */
  private OpenedLog replaced(StoreMeta.LogRow row, String damage) throws IOException {
    missing = damage;
    return opened(create(meta.replaceLog(row)));
  }

  /**
   * Opens the log of a store in a cluster. A log that is damaged or not trusted, or does not reach
   * the flushed revision, is replaced by a new log, because the cluster has all records and sends
   * the records after the flushed revision.
   */
  private OpenedLog openAsReplica(StoreMeta.LogRow row) throws IOException {
    boolean isKept = row.isCreated() && requireNonNull(logs.replication()).trustsOwnLog();
    SegmentedCommitLog log = isKept ? readIfComplete(row) : null;
    if (log == null) {
      log = create(row);
    }
    long end = log.bounds().last();
    if (!log.isWriting()) {
      log.startWriting(end, false);
    }
    long lastAssigned = Math.max(end, meta.ceiling().revision());
    RecoveryPlan plan = new RecoveryPlan(end, end, lastAssigned, null, null, false);
    return new OpenedLog(decorate(log), threads, claim, plan);
  }

  private @Nullable SegmentedCommitLog readIfComplete(StoreMeta.LogRow row) throws IOException {
    SegmentedCommitLog log = read(row);
    if (log != null) {
      LogBounds bounds = log.bounds();
      boolean isIntact = log.damage() == null && bounds.base() <= flushed;
      if (isIntact && flushed <= bounds.last()) {
        return log;
      }
      log.close();
      if (isIntact) {
        return null; // all its records are flushed
      }
    }
    requireNonNull(logs.replication()).beforeReplacingDamagedLog(flushed);
    return null;
  }

  /** Returns null if the log is missing, or too damaged to be opened. */
  private @Nullable SegmentedCommitLog read(StoreMeta.LogRow row) throws IOException {
    // A clean stop lowers the ceiling to the last revision. A cluster does not keep the ceiling.
    boolean isAllFlushed = !isReplica() && flushed > 0 && meta.ceiling().revision() == flushed;
    SegmentedCommitLog log;
    try {
      log =
          SegmentedCommitLog.open(files(row), settings(row), new FlushState(flushed, isAllFlushed));
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
      unreadable = StoreErrors.damage(e);
      return null;
    }
    current = log;
    if (log.passedDamage() != null) {
      warning.accept(
          "Flushed records of the log in " + logs.directory() + " are gone: " + log.passedDamage());
    }
    return log;
  }

  /**
   * Creates the log, unless the one that was {@code found} has records. In that case the disk has
   * lost the update of the row, and the log must not be created again. Throws {@code
   * STORAGE_CORRUPTED} if a new log would hide the loss of synced commits, unless the operator has
   * accepted the loss.
   */
  private SegmentedCommitLog usedOrNew(StoreMeta.LogRow row, @Nullable SegmentedCommitLog found)
      throws IOException {
    if (found != null) {
      if (found.bounds().last() > found.bounds().base()) {
        meta.markLogCreated(row);
        return found;
      }
      found.close();
    }
    if (flushed < synced && !acceptDataLoss) {
      throw StoreErrors.corruptedWithAlternative(
          ("revision %s was on stable storage, but the store ends at revision %s and has no log in"
                  + " %s.")
              .formatted(synced, flushed, logs.directory()),
          StoreErrors.ACCEPT_LOSS);
    }
    return create(row);
  }

  private OpenedLog opened(SegmentedCommitLog log) throws IOException {
    RecoveryPlan plan = plan(log, damage(log));
    if (plan.readOnlyReason() == null) {
      if (!log.isWriting()) {
        log.startWriting(plan.onDisk(), acceptDataLoss);
      }
      // An earlier start may have deleted the log that this one replaces.
      String replaced = meta.replacedLog();
      if (replaced != null) {
        logs.directory().delete(replaced);
        meta.deleteReplacedLog();
      }
    }
    return new OpenedLog(decorate(log), threads, claim, plan);
  }

  /**
   * Describes which file lacks data that was on stable storage, or returns null if no file lacks
   * such data.
   */
  private @Nullable String damage(SegmentedCommitLog log) {
    if (log.bounds().base() > flushed) {
      return LostWriteDetector.beginsAfterFlushed(log.bounds().base());
    }
    String damage = missing == null ? log.damage() : missing;
    if (damage == null && log.bounds().last() < Math.max(flushed, synced)) {
      return "segment %s of the log is damaged at its end, or the next one is missing."
          .formatted(log.lastSegment());
    }
    return damage;
  }

  private CommitLog decorate(SegmentedCommitLog log) {
    if (logs.replication() != null) {
      return logs.replication().over(log);
    }
    return durability == Durability.FLUSH_ONLY ? new DeferredCommitLog(log) : log;
  }

  private long lastCommitMs() {
    return new TimeIndex(storage).timeOf(flushed);
  }

  private SegmentedCommitLog create(StoreMeta.LogRow row) throws IOException {
    logs.directory().delete(identity(row).directoryName());
    SegmentedCommitLog log =
        SegmentedCommitLog.create(files(row), settings(row), flushed, lastCommitMs());
    current = log;
    meta.markLogCreated(row);
    return log;
  }

  private LogFiles files(StoreMeta.LogRow row) throws IOException {
    return logs.directory().open(identity(row));
  }

  /**
   * Whether the store belongs to a cluster. In a cluster, the members have the records on stable
   * storage, and the local log is synced by each flush.
   */
  private boolean isReplica() {
    return logs.replication() != null;
  }

  private LogIdentity identity(StoreMeta.LogRow row) {
    return new LogIdentity(storeId, row.id());
  }

  private LogSettings settings(StoreMeta.LogRow row) {
    return new LogSettings(
        identity(row),
        logs.segmentBytes(),
        durability == Durability.SYNC_ON_COMMIT && !isReplica(),
        clock,
        new SecureRandom()::nextLong,
        threads.writer(),
        threads.preparer(),
        events);
  }

  private RecoveryPlan plan(CommitLog log, @Nullable String damage) {
    long end = log.bounds().last();
    if (before == null) {
      return RecoveryPlan.of(flushed, end, 0, synced, meta.ceiling(), damage, acceptDataLoss);
    }
    // The previous store knew exactly which revisions it had assigned and which were visible.
    long carried = before.lastCommit();
    boolean lostSight = before.visible() > Math.max(Math.max(flushed, end), carried);
    var ceiling = new StoreMeta.Ceiling(before.lastAssigned(), lostSight);
    long durable = Math.max(synced, before.durable());
    return RecoveryPlan.of(flushed, end, carried, durable, ceiling, damage, acceptDataLoss);
  }
}

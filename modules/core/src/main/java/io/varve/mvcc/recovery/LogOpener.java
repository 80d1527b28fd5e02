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
  }

  /**
   * Opens the log, for writing unless commits are missing.
   *
   * @param synced the revision in the file SYNCED
   * @param before the state that the previous instance of the store has passed on, or null
   * @param lostMetadata describes rows that the engine has lost, or null
   * @param mayWrite whether files may be changed; if not, the log is only read
   */
  public OpenedLog open(
      long synced, @Nullable ReopenState before, @Nullable String lostMetadata, boolean mayWrite) {
    missing = lostMetadata;
    LogThreads threads = new LogThreads();
    boolean isOpen = false;
    try {
      StoreMeta.LogRow row = meta.log();
      boolean mayCreate = mayWrite && (!row.isCreated() || acceptDataLoss);
      claim = logs.directory().claim(identity(row), mayCreate);
      OpenedLog opened =
          mayWrite ? open(row, threads, synced, before) : openToRead(row, threads, synced, before);
      isOpen = true;
      return opened;
    } catch (IOException e) {
      throw StoreErrors.io("open the log", String.valueOf(e.getMessage()), e);
    } finally {
      if (!isOpen) {
        closeAfterFailure(threads);
      }
    }
  }

  /**
   * Opens the log of a copy of a store. Changes no file, and does not claim the log.
   *
   * @param hasLog false for a checkpoint, which is complete without the log of its store
   * @param lostMetadata describes rows that the engine has lost, or null
   */
  public OpenedLog openForCopy(boolean hasLog, @Nullable String lostMetadata) {
    missing = lostMetadata;
    LogThreads threads = new LogThreads();
    try {
      return hasLog
          ? openToRead(meta.log(), threads, 0, null)
          : withoutLog(threads, missing, 0, null);
    } catch (IOException e) {
      closeAfterFailure(threads);
      throw StoreErrors.io("open the log", String.valueOf(e.getMessage()), e);
    } catch (RuntimeException | Error e) {
      closeAfterFailure(threads);
      throw e;
    }
  }

  private void closeAfterFailure(LogThreads threads) {
    try (LogDirectory.Claim _ = claim;
        threads) {
      if (current != null) {
        current.close();
      }
    } catch (StoreException _) {
      // The caller gets the failure to open instead.
    }
  }

  private OpenedLog openToRead(
      StoreMeta.LogRow row, LogThreads threads, long synced, @Nullable ReopenState before)
      throws IOException {
    try {
      SegmentedCommitLog log = read(row, threads);
      RecoveryPlan plan = plan(log, damage(log, synced), synced, before);
      return new OpenedLog(log, threads, claim, plan);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
      return withoutLog(threads, row.isCreated() ? whereMissing(e) : missing, synced, before);
    }
  }

  private OpenedLog withoutLog(
      LogThreads threads, @Nullable String damage, long synced, @Nullable ReopenState before) {
    CommitLog none = new MissingCommitLog(flushed, lastCommitMs());
    return new OpenedLog(none, threads, claim, plan(none, damage, synced, before));
  }

  private String whereMissing(StoreException noLog) {
    return StoreErrors.damage(noLog) + " Expected location: " + logs.directory() + ".";
  }

  private OpenedLog open(
      StoreMeta.LogRow row, LogThreads threads, long synced, @Nullable ReopenState before)
      throws IOException {
    if (isReplica()) {
      return openAsReplica(row, threads);
    }
    if (!row.isCreated()) {
      SegmentedCommitLog used = findUsed(row, threads);
      if (used == null) {
        requireFlushed(synced);
      }
      return opened(used == null ? create(row, threads) : used, threads, synced, before);
    }
    SegmentedCommitLog log;
    try {
      log = read(row, threads);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
      if (acceptDataLoss) {
        return replaced(row, threads, synced, before, StoreErrors.damage(e));
      }
      return withoutLog(threads, whereMissing(e), synced, before);
    }
    if (log.bounds().base() > flushed && acceptDataLoss) {
      // Continued, it would be read at no later start: its records follow others that are gone.
      String damage = beginsAfterFlushed(log);
      long end = log.bounds().last();
      log.close();
      return replaced(row, threads, Math.max(synced, end), before, damage);
    }
    return opened(log, threads, synced, before);
  }

  /** Creates a new log in place of a log that is abandoned because of {@code damage}. */
  private OpenedLog replaced(
      StoreMeta.LogRow row,
      LogThreads threads,
      long synced,
      @Nullable ReopenState before,
      String damage)
      throws IOException {
    missing = damage;
    return opened(create(meta.replaceLog(row), threads), threads, synced, before);
  }

  private static String beginsAfterFlushed(SegmentedCommitLog log) {
    return LostWriteDetector.beginsAfterFlushed(log.bounds().base());
  }

  /**
   * Opens the log of a store in a cluster. A log that is damaged or not trusted, or does not reach
   * the flushed revision, is replaced by a new log, because the cluster has all records and sends
   * the records after the flushed revision.
   */
  private OpenedLog openAsReplica(StoreMeta.LogRow row, LogThreads threads) throws IOException {
    boolean isKept = row.isCreated() && requireNonNull(logs.replication()).trustsOwnLog();
    SegmentedCommitLog log = isKept ? readIfComplete(row, threads) : null;
    if (log == null) {
      log = create(row, threads);
    }
    long end = log.bounds().last();
    if (!log.isWriting()) {
      log.startWriting(end, false);
    }
    long lastAssigned = Math.max(end, meta.ceiling().revision());
    RecoveryPlan plan = new RecoveryPlan(end, end, lastAssigned, null, null, false);
    return new OpenedLog(decorate(log), threads, claim, plan);
  }

  private @Nullable SegmentedCommitLog readIfComplete(StoreMeta.LogRow row, LogThreads threads)
      throws IOException {
    try {
      SegmentedCommitLog log = read(row, threads);
      LogBounds bounds = log.bounds();
      boolean isIntact = log.damage() == null && bounds.base() <= flushed;
      if (isIntact && flushed <= bounds.last()) {
        return log;
      }
      log.close();
      if (isIntact) {
        return null; // all its records are flushed
      }
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
    }
    requireNonNull(logs.replication()).beforeReplacingDamagedLog(flushed);
    return null;
  }

  private SegmentedCommitLog read(StoreMeta.LogRow row, LogThreads threads) throws IOException {
    // A clean stop lowers the ceiling to the last revision. A cluster does not keep the ceiling.
    boolean isAllFlushed = !isReplica() && flushed > 0 && meta.ceiling().revision() == flushed;
    FlushState start = new FlushState(flushed, isAllFlushed);
    SegmentedCommitLog log = SegmentedCommitLog.open(files(row), settings(row, threads), start);
    current = log;
    if (log.passedDamage() != null) {
      warning.accept(
          "Flushed records of the log in " + logs.directory() + " are gone: " + log.passedDamage());
    }
    return log;
  }

  /**
   * Returns the log if it has records although its metadata row says that it was not created, and
   * otherwise returns null. In that case the disk has lost the update of the row, and the log must
   * not be created again.
   */
  private @Nullable SegmentedCommitLog findUsed(StoreMeta.LogRow row, LogThreads threads)
      throws IOException {
    try {
      SegmentedCommitLog found = read(row, threads);
      if (found.bounds().last() > found.bounds().base()) {
        meta.markLogCreated(row);
        return found;
      }
      found.close();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
    }
    return null;
  }

  private OpenedLog opened(
      SegmentedCommitLog log, LogThreads threads, long synced, @Nullable ReopenState before)
      throws IOException {
    RecoveryPlan plan = plan(log, damage(log, synced), synced, before);
    if (plan.readOnlyReason() == null) {
      if (!log.isWriting()) {
        log.startWriting(plan.onDisk(), acceptDataLoss);
      }
      deleteReplaced();
    }
    return new OpenedLog(decorate(log), threads, claim, plan);
  }

  /**
   * Describes which file lacks data that was on stable storage, or returns null if no file lacks
   * such data.
   */
  private @Nullable String damage(SegmentedCommitLog log, long synced) {
    if (log.bounds().base() > flushed) {
      return beginsAfterFlushed(log);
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

  /**
   * Throws {@code STORAGE_CORRUPTED} if a new log would hide the loss of synced commits, unless the
   * operator has accepted the loss.
   */
  private void requireFlushed(long synced) {
    if (flushed < synced && !acceptDataLoss) {
      throw StoreErrors.corruptedWithAlternative(
          ("revision %s was on stable storage, but the store ends at revision %s and has no log in"
                  + " %s.")
              .formatted(synced, flushed, logs.directory()),
          StoreErrors.ACCEPT_LOSS);
    }
  }

  private SegmentedCommitLog create(StoreMeta.LogRow row, LogThreads threads) throws IOException {
    logs.directory().delete(identity(row).directoryName());
    SegmentedCommitLog log =
        SegmentedCommitLog.create(files(row), settings(row, threads), flushed, lastCommitMs());
    current = log;
    meta.markLogCreated(row);
    return log;
  }

  /** Deletes the log that the new log replaces, unless an earlier start has done so. */
  private void deleteReplaced() throws IOException {
    String replaced = meta.replacedLog();
    if (replaced != null) {
      logs.directory().delete(replaced);
      meta.deleteReplacedLog();
    }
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

  private LogSettings settings(StoreMeta.LogRow row, LogThreads threads) {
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

  private RecoveryPlan plan(
      CommitLog log, @Nullable String damage, long synced, @Nullable ReopenState before) {
    long end = log.bounds().last();
    RecoveryPlan.Found found;
    if (before == null) {
      found = new RecoveryPlan.Found(flushed, end, 0, synced, meta.ceiling(), damage);
    } else {
      // The previous store knew exactly which revisions it had assigned and which were visible.
      long carried = before.lastCommit();
      boolean lostSight = before.visible() > Math.max(Math.max(flushed, end), carried);
      found =
          new RecoveryPlan.Found(
              flushed,
              end,
              carried,
              Math.max(synced, before.durable()),
              new StoreMeta.Ceiling(before.lastAssigned(), lostSight),
              damage);
    }
    return RecoveryPlan.of(found, acceptDataLoss);
  }
}

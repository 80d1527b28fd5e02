package io.varve.mvcc;

import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.memtable.MemTableLimits;
import io.varve.memtable.MemTables;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.recovery.OpenedLog;
import io.varve.mvcc.recovery.ReopenState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the records above the flushed revision when a store is opened: first the records of the
 * log, and then the records that are only in the heap of the previous instance of the store. With
 * the log turned off, that heap is the only place that has the visible commits that were not
 * flushed. Used once, by one thread.
 */
final class LogReplay {
  private final CommitLog log;
  private final long flushed;
  private final @Nullable ReopenState before;
  private final long onDisk;
  private final CommitApplier applier;
  private final MemTables memTables;
  private final Watermarks watermarks;
  private final StoreStateMachine state;
  private final MaintenanceCoordinator maintenance;

  /** Estimated heap bytes at which the memtables are written out before the start continues. */
  private final long flushThresholdBytes;

  private boolean mayFlush = true;

  LogReplay(
      OpenedLog opened,
      @Nullable ReopenState before,
      CommitApplier applier,
      MemTables memTables,
      Watermarks watermarks,
      StoreStateMachine state,
      MaintenanceCoordinator maintenance,
      MemTableLimits limits) {
    this.before = before;
    this.applier = applier;
    this.memTables = memTables;
    this.watermarks = watermarks;
    this.state = state;
    this.maintenance = maintenance;
    this.log = opened.log();
    this.onDisk = opened.plan().onDisk();
    this.flushed = maintenance.flushed();
    this.flushThresholdBytes = Math.max(limits.flushBytes(), limits.maxBytes() / 4 * 3);
  }

  void run() {
    if (log.bounds().base() <= flushed) {
      try (LogCursor unflushed = log.readAfter(flushed)) {
        for (LogRecord next = unflushed.next(); next != null; next = unflushed.next()) {
          apply(next);
        }
      }
    }
    if (before != null) {
      before.forEachAbove(onDisk, this::takeOver);
    }
  }

  private void apply(LogRecord logged) {
    applier.apply(logged);
    flushIfLarge();
  }

  /**
   * Flushes the memtables only if they are large, so that requests need not wait for a flush at
   * startup.
   */
  private void flushIfLarge() {
    if (mayFlush && state.isLive() && memTables.view().bytes() >= flushThresholdBytes) {
      try {
        var _ = maintenance.flush();
      } catch (StoreException e) {
        if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
          throw e;
        }
        mayFlush =
            false; // the store reports the damaged file once it is open, and still serves reads
      }
    }
  }

  /**
   * Writes a record from the previous instance of the store to the log, and then applies the
   * record.
   */
  private void takeOver(LogRecord carried) {
    if (carried.previous() != watermarks.visible()) {
      throw StoreErrors.corrupted(
          "the commits between revisions "
              + watermarks.visible()
              + " and "
              + carried.revision()
              + " are missing.",
          null);
    }
    var _ = log.write(List.of(carried));
    apply(carried);
  }
}

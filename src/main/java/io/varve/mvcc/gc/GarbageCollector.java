package io.varve.mvcc.gc;

import io.varve.log.CommitLog;
import io.varve.log.LogRetention;
import io.varve.memtable.MemTables;
import io.varve.model.Retention;
import io.varve.model.Revision;
import io.varve.mvcc.gc.VersionPruner.ScanEnd;
import io.varve.mvcc.read.CommitTimes;
import io.varve.mvcc.read.LogPins;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a prune: removes obsolete versions, trims the commit log, and sweeps the tables of {@code
 * meta}, in this order. Used by one thread at a time.
 */
public final class GarbageCollector {
  /** A scan is worth it if it frees a part of the log larger than the store divided by this. */
  private static final int WORTH_A_SCAN = 64;

  private final StorageService storage;
  private final CommitLog log;
  private final MemTables memTables;
  private final SnapshotRegistry registry;
  private final CommitTimes times;
  private final ExpiryTable expiries;
  private final GarbageCompactor garbage;
  private final RetentionCutoff cutoff;
  private final Retention retention;
  private final LogRetention logRetention;
  private final LogPins pins;
  private final LongUnaryOperator lowestHoldFrom;
  private final LongSupplier flushed;
  private final StoreMeta meta;
  private final VersionPruner pruner;
  private final OneTimePrune oneTime;
  private final TimeIndexSweep timeSweep;

  /** Records up to here may have left the log before prune looked at them. */
  private long skippedTo;

  /** The full scan that is under way; null if it began before this run. */
  private @Nullable FullScan scanning;

  /**
   * What a full scan knew when it began.
   *
   * @param cutoff the last revision that was old enough
   * @param flushed the flushed revision
   */
  private record FullScan(long cutoff, long flushed) {}

  /** How far a scan of all keys by the settings has come. */
  private enum ScanProgress {
    /** Only versions that snapshots need are left. */
    COMPLETE,
    /** It has removed all that is old enough, and must be repeated when more is. */
    TOO_EARLY,
    UNFINISHED
  }

  /**
   * Continues from the progress that is stored.
   *
   * @param lowestHoldFrom returns the lowest held revision at or above its argument
   * @param flushed returns the flushed revision
   * @param maxHeapBytes roughly the heap that a prune may take for its candidates and removals
   */
  public GarbageCollector(
      StorageService storage,
      CommitLog log,
      MemTables memTables,
      SnapshotRegistry registry,
      CommitTimes times,
      ExpiryTable expiries,
      GarbageCompactor garbage,
      RetentionCutoff cutoff,
      Retention retention,
      LogRetention logRetention,
      LogPins pins,
      LongUnaryOperator lowestHoldFrom,
      LongSupplier flushed,
      long maxHeapBytes) {
    this.storage = storage;
    this.log = log;
    this.memTables = memTables;
    this.registry = registry;
    this.times = times;
    this.expiries = expiries;
    this.garbage = garbage;
    this.cutoff = cutoff;
    this.retention = retention;
    this.logRetention = logRetention;
    this.pins = pins;
    this.lowestHoldFrom = lowestHoldFrom;
    this.flushed = flushed;
    this.meta = new StoreMeta(storage);
    PruneStep step =
        new PruneStep(
            storage,
            new GcSafePoint(meta, registry),
            expiries,
            garbage,
            maxHeapBytes / 2,
            key -> memTables.view().hasVersion(key));
    this.pruner = new VersionPruner(storage, log, step);
    this.oneTime = new OneTimePrune(meta, registry, pruner, retention.keepVersions());
    this.timeSweep = new TimeIndexSweep(storage);
    // What was skipped is behind us once no scan is left to be done.
    this.skippedTo =
        meta.fullPrune() == null ? 0 : Math.max(log.bounds().base(), pruner.scannedTo());
  }

  /** Prunes; {@code yieldPoint} is called between steps, and may let a flush run. */
  public PruneResult prune(PruneRequest request, Runnable yieldPoint) {
    long started = System.nanoTime();
    VersionPruner.Counts counts = new VersionPruner.Counts();
    Retention asked = request.retention();
    boolean complete;
    if (request.dryRun()) {
      Retention rule = asked == null ? retention : asked;
      StoreMeta.FullPrune scan = StoreMeta.FullPrune.start(rule);
      complete =
          pruner.pruneByScan(scan, run(rule, request, yieldPoint), counts, _ -> {})
              != ScanEnd.OUT_OF_TIME;
    } else {
      if (asked != null) {
        oneTime.request(asked, cutoff.of(asked), flushed());
      }
      complete = prune(request, yieldPoint, counts);
      complete &= oneTime.resume(request.budget(), yieldPoint, counts);
      complete &= trimLog(request.log());
      complete &= pruneSideTables(run(retention, request, yieldPoint));
      garbage.store();
    }
    memTables.trim(registry.oldestReader());
    return new PruneResult(
        counts.keys,
        counts.versions,
        counts.bytes,
        new Revision(log.bounds().base() == 0 ? 0 : log.bounds().base() + 1),
        new Revision(registry.safePoint()),
        new Revision(pruner.position()),
        complete,
        request.dryRun(),
        Duration.ofNanos(System.nanoTime() - started));
  }

  /** Removes the rows of {@code meta} that have outlived their versions. */
  private boolean pruneSideTables(PruneRun run) {
    times.thin(registry);
    return expiries.sweep(run::flushed, run::yieldAndCheckTime) && timeSweep.resume(run);
  }

  private boolean prune(PruneRequest request, Runnable yieldPoint, VersionPruner.Counts counts) {
    PruneRun run = run(retention, request, yieldPoint);
    pruner.retryDeferred(run, counts);
    // A scan for what was skipped evaluates the keys of newer records too: these come after it.
    boolean scansFirst = skippedTo > 0 && meta.fullPrune() != null;
    boolean complete = scansFirst || pruner.pruneByLog(run, counts, this::scheduleScan);
    StoreMeta.FullPrune pending = meta.fullPrune();
    ScanProgress scan =
        pending == null ? ScanProgress.COMPLETE : scanAllKeys(pending, request, yieldPoint, counts);
    if (scan != ScanProgress.COMPLETE) {
      // A request with a rule of its own does not wait for the keep-age of the settings.
      return complete && scan == ScanProgress.TOO_EARLY && request.retention() != null;
    }
    return scansFirst
        ? pruner.pruneByLog(run(retention, request, yieldPoint), counts, this::scheduleScan)
        : complete;
  }

  /**
   * Continues the scan of all keys by the settings. One that began under another rule begins again:
   * that rule is no longer in force.
   */
  private ScanProgress scanAllKeys(
      StoreMeta.FullPrune stored,
      PruneRequest request,
      Runnable yieldPoint,
      VersionPruner.Counts counts) {
    Retention rule = retention;
    StoreMeta.FullPrune start = StoreMeta.FullPrune.start(rule);
    StoreMeta.FullPrune from = stored.retention().equals(rule) ? stored : start;
    PruneRun scan = run(rule, request, yieldPoint);
    if (from.isAtStart()) {
      scanning = new FullScan(scan.cutoff(), flushed());
    }
    ScanEnd end = pruner.pruneByScan(from, scan, counts, meta::writeFullPrune);
    boolean mustRepeat = wasTooEarly(scan);
    if (end == ScanEnd.DONE) {
      if (scanning != null) {
        pruner.scanned(Math.min(scanning.cutoff(), scanning.flushed()));
      }
      if (mustRepeat) {
        meta.writeFullPrune(start);
      } else {
        meta.endFullPrune();
      }
    }
    if (end == ScanEnd.OUT_OF_TIME || (mustRepeat && !from.isAtStart())) {
      return ScanProgress.UNFINISHED;
    }
    return mustRepeat ? ScanProgress.TOO_EARLY : ScanProgress.COMPLETE;
  }

  /**
   * Whether records were too young for a scan, and nothing else names their keys. These are records
   * that left the log early, or that were done with before keep-age was raised.
   */
  private boolean wasTooEarly(PruneRun scan) {
    long oldEnough = scanning == null ? 0 : scanning.cutoff();
    return oldEnough < skippedTo || scan.cutoff() < pruner.scannedTo();
  }

  /** Trims the log. Returns whether prune has looked at all that was removed. */
  private boolean trimLog(LogTrimPolicy trim) {
    long done = Math.min(flushed(), pruner.position());
    // A hold keeps the log from the record of its revision on, up to the size in the settings.
    long belowHolds = Math.min(done, lowestHoldFrom.applyAsLong(log.bounds().base()) - 1);
    switch (trim) {
      case BY_SETTINGS -> {
        log.trimBelow(Math.min(belowHolds, pins.lowest()), logRetention);
        log.trimBelow(Math.min(done, pins.lowest()), logRetention.atAnyAge());
        long upTo = Math.min(flushed(), pins.lowest());
        // A store that is written faster than prune can follow would keep all of its log.
        if (isWorthAScan(log.trimmableBytes(upTo) - logRetention.keepBytes())) {
          skipTo(flushed());
          log.trimBelow(upTo, logRetention);
          return false;
        }
      }
      case PRUNED -> log.trimBelow(belowHolds, LogRetention.NOTHING);
      case FLUSHED -> {
        log.trimBelow(done, LogRetention.NOTHING);
        if (isWorthAScan(log.trimmableBytes(flushed()))) {
          skipTo(flushed());
          log.trimBelow(flushed(), LogRetention.NOTHING);
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Whether removing {@code bytes} of the log is worth a scan of all keys, which reads a row of
   * each.
   */
  private boolean isWorthAScan(long bytes) {
    return bytes > 0 && bytes > storage.stats().totalSstBytes() / WORTH_A_SCAN;
  }

  /**
   * Leaves the keys of records up to {@code revision} to a scan of all keys. Must be called before
   * records leave the log that prune has not looked at.
   */
  private void skipTo(long revision) {
    if (meta.fullPrune() == null) {
      meta.writeFullPrune(StoreMeta.FullPrune.start(retention));
    }
    skippedTo = Math.max(skippedTo, revision);
    pruner.leaveToScan(revision);
  }

  /** Begins a scan of all keys, in place of unreadable records up to {@code revision}. */
  private void scheduleScan(long revision) {
    meta.writeFullPrune(StoreMeta.FullPrune.start(retention));
    skippedTo = Math.max(skippedTo, revision);
  }

  private PruneRun run(Retention rule, PruneRequest request, Runnable yieldPoint) {
    return new PruneRun(
        rule,
        cutoff.of(rule),
        flushed,
        request.dryRun(),
        request.budget(),
        yieldPoint,
        System::nanoTime);
  }

  private long flushed() {
    return flushed.getAsLong();
  }
}

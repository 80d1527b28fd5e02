package io.varve.mvcc.gc;

import io.varve.model.Retention;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.StoreMeta;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Carries out a prune that was requested with a rule of its own. Used by one maintenance thread.
 */
final class OneTimePrune {
  /*
   * The rule is turned into revisions when it is requested. So it never reaches a version that is
   * written or superseded later, however long the scan takes, and across restarts.
   *
   * Versions that a snapshot needs are left for another pass. That pass would find nothing new
   * while the same snapshots are open, so it waits until one of them is released.
   */

  private final StoreMeta meta;
  private final SnapshotRegistry snapshots;
  private final VersionPruner pruner;
  private final int settingsKeepVersions;

  /** The revisions in use for which the last pass has left versions; empty if none is known. */
  private long[] waitsFor = {};

  OneTimePrune(
      StoreMeta meta, SnapshotRegistry snapshots, VersionPruner pruner, int settingsKeepVersions) {
    this.meta = meta;
    this.snapshots = snapshots;
    this.pruner = pruner;
    this.settingsKeepVersions = settingsKeepVersions;
  }

  /** Stores a request, which replaces an unfinished one. */
  void request(Retention rule, long cutoff, long flushed) {
    waitsFor = new long[0];
    meta.writeRequestedPrune(
        new StoreMeta.RequestedPrune(
            Math.min(cutoff, flushed), flushed, StoreMeta.FullPrune.start(rule)));
  }

  /** Continues the stored request, if any. Returns false if the time ran out. */
  boolean resume(Duration budget, Runnable yieldPoint, VersionPruner.Counts counts) {
    StoreMeta.RequestedPrune request = meta.requestedPrune();
    if (request == null || isWaiting()) {
      return true;
    }
    Retention rule = request.scan().retention();
    PruneRun run =
        new PruneRun(
            rule, request.cutoff(), request::upTo, false, budget, yieldPoint, System::nanoTime);
    VersionPruner.ScanEnd end =
        pruner.pruneByScan(
            request.scan(),
            run,
            counts,
            progress -> meta.writeRequestedPrune(request.at(progress)));
    waitsFor =
        end == VersionPruner.ScanEnd.HELD_BACK
            ? LongStream.of(snapshots.held()).filter(held -> held < request.cutoff()).toArray()
            : new long[0];
    if (end == VersionPruner.ScanEnd.DONE) {
      if (rule.keepVersions() <= settingsKeepVersions) {
        pruner.scanned(request.cutoff()); // the settings find no more at these records
      }
      meta.endRequestedPrune();
    }
    return end != VersionPruner.ScanEnd.OUT_OF_TIME;
  }

  private boolean isWaiting() {
    long[] held = snapshots.held();
    return waitsFor.length > 0
        && LongStream.of(waitsFor).allMatch(revision -> Arrays.binarySearch(held, revision) >= 0);
  }
}

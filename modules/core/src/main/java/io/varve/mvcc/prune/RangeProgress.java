package io.varve.mvcc.prune;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.KeyRange;
import io.varve.model.history.Cutoff;
import org.jspecify.annotations.Nullable;

/**
 * The progress of prune in one range of the policy. A mutable copy of what {@link PruneProgress}
 * stores; not thread-safe.
 */
final class RangeProgress {
  /*
   * The writes above `position` are pending. A version that was superseded up to that position and
   * is still stored is "retained": by keep-versions, by snapshots, as a light key at the size limit, or because no pending flush
   * covered the version. Prune does not return to those writes, so a scan of the range must find
   * the version once the rule allows its removal.
   */

  /** A scan that is not needed yet may read this many versions for each revision that has aged. */
  private static final int VERSIONS_PER_REVISION = 8;

  /** A cut scans for retained versions if they exceed this part of the flushes that it removes. */
  private static final int SCAN_WORTHY_PART = 16;

  /** The id under which the flushes of the range are stored. An id is never reused. */
  final long id;

  final KeyRange range;

  /** The revision up to which flushes were evaluated. */
  long position;

  /** Estimated bytes of history that the pending flushes stand for. */
  long pendingBytes;

  /** Bytes of the stored versions that were superseded up to {@link #position}. */
  long retainedBytes;

  /**
   * Whether {@link #retainedBytes} is accurate, because a scan has counted it or no scan was
   * needed.
   */
  boolean isMeasured;

  /** The keep-versions with which the last flushes were evaluated; 0 before the first flush. */
  int keepVersions;

  /**
   * The keys that were written up to this revision have not been evaluated by the rule since they
   * became old enough. The value is 0 if there are no such keys.
   */
  long unindexedTo;

  /** The cutoff by age of the last complete scan. */
  long scannedTo;

  /**
   * The versions that were superseded up to this revision were removed from the heavy ranges,
   * regardless of keep-versions.
   */
  long removedTo;

  @Nullable Scan scan;

  /**
   * A scan of all keys of the range that is under way.
   *
   * @param rest the keys that are left
   * @param cutoff the lowest cutoff that it has applied
   * @param countTo the position when the scan began
   * @param bytes the bytes that the scan has counted, minus the retained bytes when the scan began
   */
  record Scan(KeyRange rest, Cutoff cutoff, long countTo, long bytes) {}

  /**
   * Creates the progress of a range that has no pending flushes for the revisions up to {@code
   * flushed}.
   */
  RangeProgress(long id, KeyRange range, long flushed) {
    this.id = id;
    this.range = range;
    this.position = flushed;
    this.unindexedTo = flushed;
    this.isMeasured = flushed == 0;
  }

  /**
   * Records the keep-versions in force. If the value is lower than before, the keys of earlier
   * flushes are evaluated again, because more of their versions may now be removed.
   */
  void useKeepVersions(int now) {
    if (now < keepVersions) {
      evaluateAgain();
    }
    keepVersions = now;
  }

  /** Schedules a scan to evaluate the keys of flushes that are no longer pending. */
  void evaluateAgain() {
    unindexedTo = Math.max(unindexedTo, position);
    scannedTo = 0;
    scan = null;
  }

  /** Notes that the flushes up to a revision were evaluated. */
  void consume(long upTo, long flushBytes, Cutoff cutoff) {
    if (retainedBytes > 0 && upTo > cutoff.byAge()) {
      unindexedTo = Math.max(unindexedTo, upTo); // a spared version must still go by its age
    }
    if (removedTo >= position && retainedBytes <= flushBytes / SCAN_WORTHY_PART) {
      removedTo = Math.max(removedTo, Math.min(cutoff.bySize(), upTo));
    }
    position = Math.max(position, upTo);
    pendingBytes = Math.max(0, pendingBytes - flushBytes);
  }

  void addRetained(long bytes) {
    retainedBytes = Math.max(0, retainedBytes + bytes);
  }

  /**
   * Returns the scan that is under way or due, or null. {@code versions} is the number of versions
   * in the store.
   */
  @Nullable Scan scanFor(Cutoff cutoff, long versions) {
    long aged = cutoff.byAge() - scannedTo;
    boolean isCheap =
        versions <= PrunePlan.KEYS_PER_STEP || aged >= versions / VERSIONS_PER_REVISION;
    boolean isDueByAge = unindexedTo > 0 && aged > 0 && (cutoff.byAge() >= unindexedTo || isCheap);
    boolean isDueBySize = retainedBytes > 0 && Math.min(cutoff.bySize(), position) > removedTo;
    return scan == null && (!isMeasured || isDueByAge || isDueBySize)
        ? new Scan(range, cutoff, position, -retainedBytes)
        : scan;
  }

  /** Notes that a page of a scan was evaluated with {@code cutoff}, and has retained some bytes. */
  void advance(Scan before, @Nullable KeyRange rest, Cutoff cutoff, long bytes) {
    Cutoff lowest =
        new Cutoff(
            Math.min(cutoff.byAge(), before.cutoff.byAge()),
            Math.min(cutoff.bySize(), before.cutoff.bySize()));
    scan = rest == null ? null : new Scan(rest, lowest, before.countTo, before.bytes + bytes);
    if (rest == null) {
      addRetained(before.bytes + bytes);
      isMeasured = true;
      scannedTo = lowest.byAge();
      long evaluatedTo = retainedBytes == 0 ? lowest.highest() : lowest.byAge();
      unindexedTo = evaluatedTo >= unindexedTo ? 0 : unindexedTo;
      // The flushes since it began were then all evaluated by size.
      boolean isAllBySize = lowest.bySize() >= Math.max(before.countTo, cutoff.byAge());
      removedTo = Math.max(removedTo, Math.max(lowest.bySize(), isAllBySize ? position : 0));
    }
  }

  void write(FieldWriter out) {
    out.number(id).range(range).number(position).number(pendingBytes).number(retainedBytes);
    out.flag(isMeasured).number(keepVersions).number(unindexedTo).number(scannedTo);
    out.number(removedTo).flag(scan != null);
    if (scan != null) {
      out.range(scan.rest).number(scan.cutoff.byAge()).number(scan.cutoff.bySize());
      out.number(scan.countTo).number(scan.bytes);
    }
  }

  static RangeProgress read(FieldReader in) {
    RangeProgress progress = new RangeProgress(in.number(), in.range(), in.number());
    progress.pendingBytes = in.number();
    progress.retainedBytes = in.number();
    progress.isMeasured = in.flag();
    progress.keepVersions = in.smallNumber();
    progress.unindexedTo = in.number();
    progress.scannedTo = in.number();
    progress.removedTo = in.number();
    progress.scan =
        in.flag()
            ? new Scan(in.range(), new Cutoff(in.number(), in.number()), in.number(), in.number())
            : null;
    return progress;
  }
}

package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.log.file.LogFiles;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Determines what the files of a log hold. Changes nothing. */
final class LogRecovery {
  /*
   * The log is the longest run of valid batches in which each record follows the one before it.
   * Where that run ends, either a write was cut short, which is harmless, or data that was on
   * stable storage is damaged or missing. Two kinds of evidence distinguish these cases. Every
   * batch and every header names the newest revision that was on stable storage when it was
   * written: if a valid batch or header anywhere after the end names a revision above the end, that
   * revision was on stable storage. In addition, headers are on stable storage before the segment
   * before them says that it is sealed: a segment that is missing between two segments, or after a
   * sealed segment, must have existed.
   *
   * With a sync of each batch, a batch can only be torn if no batch follows it. With a sync at an
   * interval, the pages of several batches and segments reach the disk in any order, and the log is
   * cut before the first batch that did not reach the disk.
   *
   * Segments that end at or below the flushed revision are not read at all: their ends are in the
   * headers of the segments that follow them, and their batches are checked when they are read. The
   * store has their data in SST files, so damage there loses no commit.
   */
  private final LogFiles files;
  private final FlushState start;
  private final List<SegmentFile> found;
  private final SegmentLoader chain;

  private final List<Segment> segments = new ArrayList<>();
  private @Nullable String damage;

  /** The newest revision that the scanned segments say was on stable storage. */
  private long claimed;

  private int writeAfter = -1;
  private LogPosition writeFrom = new LogPosition(0, 0, 0);
  private @Nullable String passedDamage;

  private LogRecovery(LogFiles files, SegmentLoader chain, FlushState start) {
    this.files = files;
    this.chain = chain;
    this.found = chain.segments();
    this.start = start;
    this.passedDamage = chain.oldestDamage();
  }

  /**
   * The content of a log, as recovery has found it.
   *
   * @param segments the segments that belong to the log, each with its end; at least one
   * @param damage why the log ends before a record that was on stable storage, or null
   * @param writeAfter the index of the segment that contains the flushed revision, or else of the
   *     last segment
   * @param writeFrom the last position in that segment before which no record is above the flushed
   *     revision
   * @param leftOver the files that do not belong to the log
   * @param passedDamage damage that affects only flushed records, or null
   */
  record Recovered(
      List<Segment> segments,
      @Nullable String damage,
      int writeAfter,
      LogPosition writeFrom,
      List<String> leftOver,
      @Nullable String passedDamage) {}

  /** Throws {@code STORAGE_CORRUPTED} if there is no segment of this log at all. */
  static Recovered run(LogFiles files, LogIdentity identity, FlushState start) throws IOException {
    SegmentLoader chain = SegmentLoader.read(files, identity);
    if (chain.segments().isEmpty()) {
      String why = chain.newestDamage();
      throw StoreErrors.corrupted(
          "the log "
              + identity.directoryName()
              + " is missing: "
              + (why == null ? "there is no segment." : why),
          null);
    }
    return new LogRecovery(files, chain, start).recover();
  }

  private Recovered recover() throws IOException {
    int from = firstToScan();
    for (int i = 0; i < from; i++) {
      addUnread(i);
    }
    for (int i = from; i < found.size() && scan(i); i++) {
      // goes on while the log does
    }
    if (segments.size() == found.size() && chain.newestDamage() != null) {
      damage = chain.newestDamage();
    }
    if (start.isAllFlushed() && Math.max(claimed, segments.getLast().last()) == start.flushed()) {
      pass(damage); // whatever is missing at the end had no later record
      damage = null;
    }
    return new Recovered(
        List.copyOf(segments), damage, writeAfter, writeFrom, chain.leftOver(), passedDamage);
  }

  private void pass(@Nullable String problem) {
    passedDamage = problem == null ? passedDamage : problem;
  }

  private int firstToScan() {
    int from = 0;
    for (int i = 1; i < found.size(); i++) {
      if (found.get(i).header().base() <= start.flushed()) {
        from = i;
      }
    }
    return from;
  }

  /**
   * Adds a segment that ends at or below the flushed revision, with the end that the next header
   * names.
   */
  private void addUnread(int i) throws IOException {
    SegmentFile segment = found.get(i);
    SegmentHeader next = found.get(i + 1).header();
    LogPosition end =
        next.predecessor() == segment.header().nonce()
            ? new LogPosition(next.predecessorEnd(), next.base(), next.baseTimeMs())
            : new SegmentScanner(files, segment, segment.size(), FlushState.NOTHING_FLUSHED)
                .run()
                .end();
    if (end.revision() < next.base()) {
      pass(found.get(i + 1).problem());
    }
    add(segment, end);
  }

  private void add(SegmentFile segment, LogPosition end) {
    segments.add(new Segment(files, segment.header(), segment.size(), end));
  }

  /**
   * Adds a segment as far as it is valid. Returns whether the log continues in the next segment.
   */
  private boolean scan(int i) throws IOException {
    SegmentFile segment = found.get(i);
    SegmentFile next = i + 1 < found.size() ? found.get(i + 1) : null;
    SegmentFile linked = next == null || next.problem() != null ? null : next;
    long limit = linked != null ? linked.header().predecessorEnd() : segment.size();
    SegmentScanner.Scanned scan = new SegmentScanner(files, segment, limit, start).run();
    add(segment, scan.end());
    claimed = Math.max(claimed, scan.claimed());
    if (scan.passedDamage()) {
      pass("segment " + name(i) + " is damaged or cut short, or the next one is missing.");
    }
    if (writeAfter < 0 || segment.header().base() <= start.flushed()) {
      writeAfter = i;
      writeFrom = scan.settledEnd();
    }
    // A header that was inferred does not say where its predecessor ends.
    boolean isWhole = linked == null || scan.isWhole();
    if (next != null && isWhole && scan.end().revision() == next.header().base()) {
      return true;
    }
    damage = damageAfter(i, scan, next);
    return false;
  }

  private @Nullable String damageAfter(
      int i, SegmentScanner.Scanned scan, @Nullable SegmentFile next) throws IOException {
    if (next != null && next.problem() != null) {
      claimed = Math.max(claimed, next.header().synced());
      return next.problem();
    }
    if (next == null && scan.isSealed()) {
      return "the segment after " + name(i) + " is missing.";
    }
    for (int later = i + 1; later < found.size(); later++) {
      SegmentFile segment = found.get(later);
      claimed =
          Math.max(
              claimed, new SegmentScanner(files, segment, segment.size(), start).run().claimed());
    }
    return claimed <= scan.end().revision()
        ? null
        : "segment "
            + name(i)
            + " of the log is damaged at byte "
            + scan.end().position()
            + ", after revision "
            + scan.end().revision()
            + "; revision "
            + claimed
            + " was on stable storage.";
  }

  private String name(int i) {
    return SegmentName.of(found.get(i).header());
  }
}

package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.codec.RecordBatch;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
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
  private final LogIdentity identity;
  private final FlushState start;

  /** The segment files of the log, oldest first. */
  private final List<SegmentFile> found = new ArrayList<>();

  /** Why the segments after the last found segment are missing, or null. */
  private @Nullable String newestDamage;

  /** The newest revision that the scanned segments say was on stable storage. */
  private long claimed;

  private final List<Segment> segments = new ArrayList<>();
  private final List<String> leftOver = new ArrayList<>();
  private @Nullable String damage;
  private int writeAfter = -1;
  private LogPosition writeFrom = new LogPosition(0, 0, 0);
  private @Nullable String passedDamage;

  /**
   * A file that belongs to the log.
   *
   * @param problem why records are missing between the previous segment and this one, or null
   */
  private record SegmentFile(SegmentHeader header, long size, @Nullable String problem) {}

  private record Candidate(
      String name, SegmentName parts, @Nullable SegmentHeader header, long size) {}

  LogRecovery(LogFiles files, LogIdentity identity, FlushState start) {
    this.files = files;
    this.identity = identity;
    this.start = start;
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
  Recovered run() throws IOException {
    String gap = null;
    for (Candidate candidate : candidates()) {
      gap = link(candidate, gap);
    }
    if (found.isEmpty()) {
      throw StoreErrors.corrupted(
          "the log %s is missing: %s"
              .formatted(identity.directoryName(), gap == null ? "there is no segment." : gap),
          null);
    }
    pass(gap);
    int from = found.size() - 1;
    while (from > 0 && found.get(from).header().base() > start.flushed()) {
      from--;
    }
    for (int i = 0; i < from; i++) {
      addUnread(i);
    }
    for (int i = from; i < found.size() && scan(i); i++) {
      // goes on while the log does
    }
    if (segments.size() == found.size() && newestDamage != null) {
      damage = newestDamage;
    }
    if (start.isAllFlushed() && Math.max(claimed, segments.getLast().last()) == start.flushed()) {
      pass(damage); // whatever is missing at the end had no later record
      damage = null;
    }
    return new Recovered(segments, damage, writeAfter, writeFrom, leftOver, passedDamage);
  }

  /** The files that have the name of a segment, newest first. */
  private List<Candidate> candidates() throws IOException {
    List<Candidate> candidates = new ArrayList<>();
    for (String name : files.list()) {
      SegmentName parts = SegmentName.parse(name);
      if (parts != null) {
        candidates.add(candidate(name, parts));
      } else if (name.endsWith(SegmentName.TEMPORARY)) {
        leftOver.add(name);
      }
    }
    candidates.sort(
        Comparator.comparingLong((Candidate candidate) -> candidate.parts.sequence())
            .thenComparingLong(candidate -> candidate.parts.base())
            .reversed());
    return candidates;
  }

  private Candidate candidate(String name, SegmentName parts) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
    try (LogFile file = files.openToRead(name)) {
      file.read(bytes, 0);
      SegmentHeader header = SegmentHeader.decode(bytes.flip());
      if (header == null) {
        header = infer(file, parts);
      }
      boolean isOurs =
          header != null
              && header.identity().equals(identity)
              && SegmentName.of(header).equals(name);
      return new Candidate(name, parts, isOurs ? header : null, file.size());
    }
  }

  /**
   * Derives a damaged header from the name of its file and from its first batch, or returns null.
   * Because the predecessor is unknown, the derived header names the segment's own nonce as the
   * predecessor, which matches no older segment.
   */
  private @Nullable SegmentHeader infer(LogFile file, SegmentName name) throws IOException {
    ByteBuffer mark = ByteBuffer.allocate(Long.BYTES);
    file.read(mark, SegmentHeader.BYTES);
    long nonce = BatchCodec.nonce(mark.getLong(0), SegmentHeader.BYTES);
    RecordBatch batch = new BatchReader(file, nonce).read(SegmentHeader.BYTES, file.size());
    if (batch == null || batch.count() == 0) {
      return null;
    }
    LogRecordCodec.Head first = new BatchCodec.Records(batch).nextHead();
    if (first.previous() != name.base()) {
      return null; // a batch of an earlier use of the file
    }
    return new SegmentHeader(
        identity,
        name.sequence(),
        nonce,
        name.base(),
        first.timeMs(),
        Math.min(batch.synced(), name.base()),
        nonce,
        SegmentHeader.BYTES);
  }

  /**
   * Adds the next older file if the newer one names it as its predecessor, or follows it after a
   * gap. A file that newer files replace is a leftover of an interrupted start. Returns the reason
   * for a gap before the oldest segment found so far, or null.
   */
  private @Nullable String link(Candidate candidate, @Nullable String problem) {
    SegmentHeader newer = found.isEmpty() ? null : found.getFirst().header();
    SegmentHeader header = candidate.header;
    if (newer != null && (newer.predecessor() == 0 || isReplaced(candidate, newer))) {
      leftOver.add(candidate.name);
      return problem;
    }
    if (header == null) {
      return "segment " + candidate.name + " has no header of this log.";
    }
    if (newer == null) {
      newestDamage = problem;
    } else if (header.nonce() != newer.predecessor()) {
      String hole =
          problem == null
              ? "the segment before " + SegmentName.of(newer) + " is missing."
              : problem;
      SegmentFile holed = found.removeFirst();
      found.addFirst(new SegmentFile(holed.header(), holed.size(), hole));
    }
    found.addFirst(new SegmentFile(header, candidate.size, null));
    return null;
  }

  private static boolean isReplaced(Candidate candidate, SegmentHeader newer) {
    SegmentHeader header = candidate.header;
    boolean isNamed = header != null && header.nonce() == newer.predecessor();
    return !isNamed && candidate.parts.base() >= newer.base();
  }

  private void pass(@Nullable String problem) {
    passedDamage = problem == null ? passedDamage : problem;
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
            : scanned(segment, segment.size(), FlushState.NOTHING_FLUSHED).end;
    if (end.revision() < next.base()) {
      pass(found.get(i + 1).problem());
    }
    add(segment, end);
  }

  private SegmentScanner scanned(SegmentFile segment, long limit, FlushState state)
      throws IOException {
    try (LogFile file = files.openToRead(SegmentName.of(segment.header()))) {
      return new SegmentScanner(file, segment.header(), Math.min(limit, segment.size()), state);
    }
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
    SegmentScanner scan = scanned(segment, limit, start);
    add(segment, scan.end);
    claimed = Math.max(claimed, scan.claimed);
    if (scan.passedDamage) {
      pass("segment " + name(i) + " is damaged or cut short, or the next one is missing.");
    }
    if (writeAfter < 0 || segment.header().base() <= start.flushed()) {
      writeAfter = i;
      writeFrom = scan.settledEnd;
    }
    // A header that was inferred does not say where its predecessor ends.
    boolean isWhole = linked == null || scan.isWhole();
    if (next != null && isWhole && scan.end.revision() == next.header().base()) {
      return true;
    }
    damage = damageAfter(i, scan, next);
    return false;
  }

  private @Nullable String damageAfter(int i, SegmentScanner scan, @Nullable SegmentFile next)
      throws IOException {
    if (next != null && next.problem() != null) {
      claimed = Math.max(claimed, next.header().synced());
      return next.problem();
    }
    if (next == null && scan.isSealed) {
      return "the segment after " + name(i) + " is missing.";
    }
    for (int later = i + 1; later < found.size(); later++) {
      SegmentFile segment = found.get(later);
      claimed = Math.max(claimed, scanned(segment, segment.size(), start).claimed);
    }
    return claimed <= scan.end.revision()
        ? null
        : ("segment %s of the log is damaged at byte %s, after revision %s; revision %s was on"
                + " stable storage.")
            .formatted(name(i), scan.end.position(), scan.end.revision(), claimed);
  }

  private String name(int i) {
    return SegmentName.of(found.get(i).header());
  }
}

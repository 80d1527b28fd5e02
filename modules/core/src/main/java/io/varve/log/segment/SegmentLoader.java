package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.codec.RecordBatch;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts the files of a directory into the order of the log. The loader begins with the newest file,
 * and follows the predecessor that each header names. A file that newer files replace is a leftover
 * of an interrupted start. The loader changes nothing.
 */
final class SegmentLoader {
  private final LogFiles files;
  private final LogIdentity identity;

  private final Deque<SegmentFile> segments = new ArrayDeque<>();
  private final List<String> leftOver = new ArrayList<>();
  private @Nullable String newestDamage;
  private @Nullable String oldestDamage;

  private record Candidate(
      String name, SegmentName parts, @Nullable SegmentHeader header, long size) {}

  private SegmentLoader(LogFiles files, LogIdentity identity) {
    this.files = files;
    this.identity = identity;
  }

  static SegmentLoader read(LogFiles files, LogIdentity identity) throws IOException {
    SegmentLoader chain = new SegmentLoader(files, identity);
    String problem = null;
    for (Candidate candidate : chain.candidates()) {
      problem = chain.link(candidate, problem);
    }
    if (chain.segments.isEmpty()) {
      chain.newestDamage = problem;
    } else {
      chain.oldestDamage = problem;
    }
    return chain;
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
   * Adds the next older file. Returns the reason for a gap before the oldest segment found so far,
   * or null.
   */
  private @Nullable String link(Candidate candidate, @Nullable String problem) {
    SegmentHeader newer = segments.isEmpty() ? null : segments.getFirst().header();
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
      SegmentFile holed = segments.removeFirst();
      segments.addFirst(new SegmentFile(holed.header(), holed.size(), hole));
    }
    segments.addFirst(new SegmentFile(header, candidate.size, null));
    return null;
  }

  private static boolean isReplaced(Candidate candidate, SegmentHeader newer) {
    SegmentHeader header = candidate.header;
    boolean isNamed = header != null && header.nonce() == newer.predecessor();
    return !isNamed && candidate.parts.base() >= newer.base();
  }

  /** The segments of the log, oldest first. */
  List<SegmentFile> segments() {
    return List.copyOf(segments);
  }

  /** Files that are not part of the log. */
  List<String> leftOver() {
    return leftOver;
  }

  /** Why the segments before the first loaded segment cannot be read, or null. */
  @Nullable String oldestDamage() {
    return oldestDamage;
  }

  /** Why the segments after the last loaded segment are missing, or null. */
  @Nullable String newestDamage() {
    return newestDamage;
  }
}

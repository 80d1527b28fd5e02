package io.varve.log.segment;

import io.varve.log.SegmentReport;
import io.varve.log.SegmentReport.Damage;
import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.RecordBatch;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Verifies the checksums of a segment, and reports which revisions are corrupt. */
final class SegmentVerifier {
  private SegmentVerifier() {}

  /** Reads the header and every group of {@code segment}, through a file of its own. */
  static SegmentReport verify(LogFiles files, Segment segment) throws IOException {
    long end = segment.end();
    SegmentHeader header = segment.header();
    ByteBuffer first = ByteBuffer.allocate(SegmentHeader.BYTES);
    try (LogFile file = files.openToRead(segment.name())) {
      file.read(first, 0);
      List<Damage> damage = new ArrayList<>();
      if (!header.equals(SegmentHeader.decode(first.flip()))) {
        damage.add(new Damage(0, header.base(), header.base()));
      }
      damage.addAll(walk(new BatchReader(file, header.nonce()), segment, end));
      return new SegmentReport(end, damage);
    } catch (NoSuchFileException _) {
      return new SegmentReport(0, List.of(new Damage(0, header.base(), segment.last())));
    }
  }

  private static List<Damage> walk(BatchReader groups, Segment segment, long end)
      throws IOException {
    List<Damage> damage = new ArrayList<>();
    long revision = segment.header().base();
    long position = SegmentHeader.BYTES;
    while (position < end) {
      RecordBatch group = groups.read(position, end);
      if (group == null) {
        group = nextWithRecords(groups, position, end);
        long upTo =
            group == null ? segment.last() : new BatchCodec.Records(group).nextHead().previous();
        damage.add(new Damage(position, revision, upTo));
      }
      if (group == null) {
        break;
      }
      for (var records = new BatchCodec.Records(group); records.hasNext(); ) {
        revision = records.nextHead().revision();
      }
      position = group.end();
    }
    return damage;
  }

  private static @Nullable RecordBatch nextWithRecords(BatchReader groups, long position, long end)
      throws IOException {
    RecordBatch group = groups.find(position, end);
    while (group != null && group.count() == 0) {
      group = groups.find(group.end(), end);
    }
    return group;
  }
}

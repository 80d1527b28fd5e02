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

  /** Reads the header and every batch of {@code segment}, through a separate file handle. */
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

  private static List<Damage> walk(BatchReader batches, Segment segment, long end)
      throws IOException {
    List<Damage> damage = new ArrayList<>();
    long revision = segment.header().base();
    long position = SegmentHeader.BYTES;
    while (position < end) {
      RecordBatch batch = batches.read(position, end);
      if (batch == null) {
        batch = nextWithRecords(batches, position, end);
        long upTo =
            batch == null ? segment.last() : new BatchCodec.Records(batch).nextHead().previous();
        damage.add(new Damage(position, revision, upTo));
      }
      if (batch == null) {
        break;
      }
      for (var records = new BatchCodec.Records(batch); records.hasNext(); ) {
        revision = records.nextHead().revision();
      }
      position = batch.end();
    }
    return damage;
  }

  private static @Nullable RecordBatch nextWithRecords(BatchReader batches, long position, long end)
      throws IOException {
    RecordBatch batch = batches.find(position, end);
    while (batch != null && batch.count() == 0) {
      batch = batches.find(batch.end(), end);
    }
    return batch;
  }
}

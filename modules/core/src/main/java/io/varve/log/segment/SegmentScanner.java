package io.varve.log.segment;

import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.codec.RecordBatch;
import io.varve.log.file.LogFile;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches of one segment at startup, up to the first position without a valid batch. The
 * scanner then searches beyond that position for batches that show which records were on stable
 * storage. Damage that affects only flushed records is skipped.
 */
final class SegmentScanner {
  private final BatchReader batches;
  private final long limit;
  private final FlushState start;

  /** Where the valid batches end. */
  LogPosition end;

  /** The last place before which nothing is above the flushed revision. */
  LogPosition settledEnd;

  /** Whether the segment says that another segment follows it. */
  boolean isSealed;

  /** The newest revision that a valid batch or the header says was on stable storage. */
  long claimed;

  /** Whether flushed records are damaged or missing. */
  boolean passedDamage;

  /** Scans a segment whose batches end at {@code limit} at the latest. */
  SegmentScanner(LogFile file, SegmentHeader header, long limit, FlushState start)
      throws IOException {
    this.batches = new BatchReader(file, header.nonce());
    this.limit = limit;
    this.start = start;
    end = LogPosition.startOf(header);
    settledEnd = end;
    claimed = header.synced();
    walk();
    for (RecordBatch later = batches.find(end.position(), limit);
        later != null;
        later = batches.find(later.end(), limit)) {
      claimed = Math.max(claimed, later.synced());
      isSealed |= later.isSeal();
    }
    if (end.revision() < start.flushed() && claimed <= start.flushed() && endsAtFlushed()) {
      passedDamage = true;
      end = new LogPosition(end.position(), start.flushed(), end.timeMs());
      settledEnd = end;
    }
  }

  /** Whether there are valid batches up to the limit. */
  boolean isWhole() {
    return end.position() == limit;
  }

  /**
   * Whether the damage at the end of the segment hides no record above the flushed revision. That
   * is true in three cases: the store has no record above that revision; a valid batch without
   * records closes the segment at that revision; or the damage lies within the last batch, which
   * ends at that revision.
   */
  private boolean endsAtFlushed() throws IOException {
    if (start.isAllFlushed()) {
      return true;
    }
    RecordBatch later = batches.find(end.position(), limit);
    if (later != null) {
      return later.count() == 0 && later.synced() == start.flushed();
    }
    ByteBuffer damaged = batches.recordsOfDamagedEnd(end.position(), limit);
    return damaged != null && lastRevision(new BatchCodec.Records(damaged)) == start.flushed();
  }

  /** The revision of the last record; 0 if the records are malformed or do not rise. */
  private long lastRevision(BatchCodec.Records records) {
    long last = end.revision();
    try {
      while (records.hasNext()) {
        long revision = records.skip();
        if (revision <= last) {
          return 0;
        }
        last = revision;
      }
      return last;
    } catch (StoreException _) {
      return 0;
    }
  }

  private void walk() throws IOException {
    while (end.position() < limit) {
      RecordBatch batch = batches.read(end.position(), limit);
      LogPosition next = batch == null ? null : positionAfter(batch, end.revision());
      if (next == null) {
        batch = batches.find(end.position() + BatchCodec.ALIGNMENT, limit);
        next = batch == null ? null : positionAfterDamage(batch);
      }
      if (batch == null || next == null) {
        return;
      }
      claimed = Math.max(claimed, batch.synced());
      isSealed |= batch.isSeal();
      end = next;
      // Flushed records are on stable storage; a batch without records behind them may not be.
      if (batch.count() > 0 && end.revision() <= start.flushed()) {
        settledEnd = end;
      }
    }
  }

  /**
   * Returns the position after a batch that follows damage, or null if the log ends before that
   * batch. The log continues after damage to flushed records, because such damage fails only reads
   * of those records.
   */
  private @Nullable LogPosition positionAfterDamage(RecordBatch batch) {
    if (end.revision() >= start.flushed() || batch.count() == 0) {
      return null;
    }
    try {
      long previous = new BatchCodec.Records(batch).nextHead().previous();
      LogPosition position = previous <= start.flushed() ? positionAfter(batch, previous) : null;
      if (position != null) {
        passedDamage = true;
        settledEnd = new LogPosition(batch.start(), previous, end.timeMs());
      }
      return position;
    } catch (StoreException _) {
      return null;
    }
  }

  /**
   * Returns the position of the log after the batch, or null if the records of the batch do not
   * follow {@code last}.
   */
  private @Nullable LogPosition positionAfter(RecordBatch batch, long last) {
    BatchCodec.Records records = new BatchCodec.Records(batch);
    long revision = last;
    long timeMs = end.timeMs();
    try {
      while (records.hasNext()) {
        LogRecordCodec.Head head = records.nextHead();
        if (head.previous() != revision) {
          return null;
        }
        revision = head.revision();
        timeMs = head.timeMs();
      }
    } catch (StoreException _) {
      return null;
    }
    return new LogPosition(batch.end(), revision, timeMs);
  }
}

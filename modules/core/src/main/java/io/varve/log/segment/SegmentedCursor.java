package io.varve.log.segment;

import io.varve.log.Commit;
import io.varve.log.LogCursor;
import io.varve.log.LogErrors;
import io.varve.log.LogListener;
import io.varve.log.LogRecord;
import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.RecordBatch;
import io.varve.log.file.LogFile;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * Reads segments forward. Each step pins a segment, reads one batch into the cursor's own memory,
 * and releases the segment, so that an idle cursor prevents no file from being removed.
 *
 * <p>A cursor skips damage, and fails only if a record that it must return is missing.
 */
final class SegmentedCursor implements LogCursor {
  private final SegmentChain chain;

  /** Called when this cursor was the last reader of a trimmed segment. */
  private final Runnable released;

  private final LogListener listener;
  private long after;
  private Segment segment;
  private long position;
  private @Nullable BatchReader reader;
  private BatchCodec.@Nullable Records records;

  /** The record of the current batch if that batch is cut, and the record is still to be read. */
  private @Nullable Commit large;

  /** Whether this cursor is for {@link #nextRaw}, which needs all bytes of a record. */
  private final boolean isRaw;

  private @Nullable StoreException failure;

  SegmentedCursor(SegmentChain chain, Runnable released, LogListener listener, long after) {
    this.chain = chain;
    this.listener = listener;
    this.released = released;
    this.after = after;
    this.isRaw = false;
    this.segment = holding();
    this.position = segment.index().floor(after);
  }

  /**
   * Creates a cursor for raw records of a log that is not trimmed, at a position in a segment. The
   * cursor does not read the bytes before that position, which may be damaged.
   */
  SegmentedCursor(SegmentChain chain, Segment segment, LogPosition position) {
    this.chain = chain;
    this.released = () -> {};
    this.after = position.revision();
    this.listener = LogListener.NONE;
    this.isRaw = true;
    this.segment = segment;
    this.position = position.position();
  }

  /** The segment that holds the next record. Throws REVISION_PRUNED if that segment was trimmed. */
  private Segment holding() {
    Segment holding = chain.holding(after);
    if (holding == null) {
      throw StoreErrors.commitTrimmed(
          new Revision(after), new Revision(chain.first().header().base() + 1));
    }
    return holding;
  }

  @Override
  public @Nullable LogRecord next() {
    BatchCodec.Records ahead = advance();
    if (ahead == null) {
      return null;
    }
    LogRecord logged = large == null ? ahead.next() : large;
    if (large != null) {
      ahead.skip();
      large = null;
    }
    passed(logged.previous(), logged.revision());
    if (!ahead.hasNext() && bufferBytes() > 0) {
      close(); // the next call may be far off
    }
    return logged;
  }

  @Override
  public long bufferBytes() {
    return reader == null ? 0 : reader.widenedBytes();
  }

  /**
   * Reads the next record like {@link #next}, without decoding it. The record is valid until the
   * next call.
   */
  BatchCodec.@Nullable RawRecord nextRaw() {
    BatchCodec.Records ahead = advance();
    if (ahead == null) {
      return null;
    }
    BatchCodec.RawRecord logged = ahead.nextRaw();
    passed(logged.head().previous(), logged.head().revision());
    return logged;
  }

  private void passed(long previous, long revision) {
    if (previous > after) {
      throw missing(previous);
    }
    after = revision;
  }

  /**
   * Moves to the next record to be read. Returns the records of its batch from there on, or null if
   * there is none.
   */
  private BatchCodec.@Nullable Records advance() {
    if (failure != null) {
      throw failure;
    }
    while (true) {
      BatchCodec.Records ahead = records;
      while (ahead != null && ahead.hasNext()) {
        if (ahead.peekRevision() > after) {
          return ahead;
        }
        ahead.skip();
      }
      if (!nextBatch()) {
        return null;
      }
    }
  }

  /**
   * Moves to the next batch, which may have no records, or to the next segment. Returns false at
   * the end of the log.
   */
  private boolean nextBatch() {
    records = null;
    // In this order: a segment that has a successor has its final end.
    Segment successor = chain.after(segment);
    long limit = segment.end();
    boolean hasMore = position < limit;
    RecordBatch batch = hasMore ? read(limit) : null;
    if (batch != null) {
      records = new BatchCodec.Records(batch);
      position = batch.end();
      return true;
    }
    if (!chain.has(segment)) {
      moveTo(holding()); // what follows the last record of a trimmed segment may still be there
      return true;
    }
    if (successor == null) {
      if (hasMore && segment.last() > after) {
        throw missing(segment.last());
      }
      return false;
    }
    if (successor.header().base() > after) {
      throw missing(successor.header().base());
    }
    moveTo(successor);
    return true;
  }

  private void moveTo(Segment next) {
    segment = next;
    position = next.index().floor(after);
    reader = null;
  }

  /** Reads the next valid batch; null if there is none, or the segment was trimmed. */
  private @Nullable RecordBatch read(long limit) {
    LogFile file = null;
    try {
      file = segment.pin();
      if (file == null) {
        return null;
      }
      if (reader == null) {
        reader = new BatchReader(file, segment.header().nonce());
      }
      RecordBatch batch = reader.read(position, limit);
      if (batch == null) {
        segment.noteDamage();
        batch = reader.find(position + BatchCodec.ALIGNMENT, Math.min(limit, file.size()));
      }
      if (batch != null && batch.count() > 0) {
        segment.index().note(new BatchCodec.Records(batch).nextHead().previous(), batch.start());
      }
      if (batch != null && batch.isCut() && new BatchCodec.Records(batch).peekRevision() > after) {
        large = isRaw ? null : reader.readRun(batch, segment);
        return large != null ? batch : reader.readWhole(batch.start(), batch.end(), limit);
      }
      return batch;
    } catch (NoSuchFileException _) {
      segment.noteDamage();
      return null;
    } catch (IOException e) {
      throw LogErrors.of("read segment " + segment.name() + " of the log", e);
    } finally {
      if (file != null && segment.unpin()) {
        released.run();
      }
    }
  }

  private StoreException missing(long upTo) {
    listener.damaged(segment.name(), after, upTo);
    StoreException error = StoreErrors.commitsDamaged(segment.name(), after, upTo);
    failure = error;
    return error;
  }

  @Override
  public void close() {
    records = null;
    large = null;
    reader = null;
  }
}

package io.varve.mvcc.mirror;

import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.MirroredRange;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mirrored ranges as of the last ordered or applied record, visible or not. A flush stores them
 * in a row of {@code meta}. Thread-safe.
 */
public final class MirroredRangeTable implements Table {
  private static final MetaRow RANGES = new MetaRow("mirrored-ranges");

  /** The id of an idempotency record that sets the ranges, as a stored log may have one. */
  public static final IdempotencyId RECORD_ID = IdempotencyId.of("varve", "mirrored ranges");

  private volatile List<MirroredRange> ranges;

  public MirroredRangeTable(StorageService storage) {
    byte[] row = RANGES.get(storage);
    ranges = row == null ? List.of() : MirroredRangeCodec.decode(ByteBuffer.wrap(row));
  }

  public List<MirroredRange> ranges() {
    return ranges;
  }

  @Override
  public void addRows(Flush flush) {
    flush
        .memTables()
        .forEachRecord(
            logged -> {
              List<MirroredRange> changed = rangesSetBy(logged);
              if (changed != null) {
                RANGES.set(flush.rows(), MirroredRangeCodec.encode(changed));
              }
            });
  }

  @Override
  public void apply(LogRecord logged) {
    List<MirroredRange> changed = rangesSetBy(logged);
    if (changed != null) {
      ranges = changed;
    }
  }

  /** Returns the ranges after a record, or null if the record does not set them. */
  private static @Nullable List<MirroredRange> rangesSetBy(LogRecord logged) {
    if (logged instanceof LogRecord.MirrorsChange change) {
      return change.ranges();
    }
    List<IdempotencyRecord> records = logged.idempotencyRecords();
    for (int i = 0; i < records.size(); i++) {
      if (records.get(i).id().equals(RECORD_ID)) {
        return MirroredRangeCodec.decode(ByteBuffer.wrap(records.get(i).content()));
      }
    }
    return null;
  }
}

package io.varve.mvcc.schema;

import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.MirroredRange;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mirrored ranges as of the last ordered or applied record, visible or not. A flush stores them
 * in a row of {@code meta}. Thread-safe.
 */
public final class MirroredRangeTable {
  /** The id of an idempotency record that sets the ranges, as a stored log may have one. */
  public static final IdempotencyId RECORD_ID = IdempotencyId.of("varve", "mirrored ranges");

  private volatile List<MirroredRange> ranges;

  public MirroredRangeTable(StoreMeta meta) {
    ranges = meta.mirroredRanges();
  }

  public List<MirroredRange> ranges() {
    return ranges;
  }

  /** Applies a record. Called under the commit lock. */
  public void apply(LogRecord logged) {
    List<MirroredRange> changed = rangesSetBy(logged);
    if (changed != null) {
      ranges = changed;
    }
  }

  /** Returns the ranges after a record, or null if the record does not set them. */
  public static @Nullable List<MirroredRange> rangesSetBy(LogRecord logged) {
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

package io.varve.mvcc.schema;

import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.MirroredRange;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mirrored ranges as of the last ordered or applied record, visible or not. Thread-safe.
 *
 * <p>The ranges change with a {@link LogRecord.MirrorsChange}, which a flush turns into a row of
 * {@code meta}. Formats 3 and 4 store them in the <em>legacy form</em>: an idempotency record that
 * never expires. The legacy form applies only until the first log record of that kind. A start does
 * not convert it, because that would raise the format of a store whose mirrors never change.
 */
public final class MirroredRangeTable {
  private static final IdempotencyId LEGACY_ID = IdempotencyId.of("varve", "mirrored ranges");

  private final StoreMeta meta;
  private final IdempotencyTable idempotency;

  /** Null until it is first needed, which is after recovery has found the lost revisions. */
  private volatile @Nullable State state;

  private record State(List<MirroredRange> ranges, boolean isLegacy) {}

  public MirroredRangeTable(StoreMeta meta, IdempotencyTable idempotency) {
    this.meta = meta;
    this.idempotency = idempotency;
  }

  /** Returns the ranges; reads the disk only the first time. */
  public List<MirroredRange> ranges() {
    State known = state;
    return (known == null ? load() : known).ranges();
  }

  private synchronized State load() {
    State known = state;
    if (known == null) {
      List<MirroredRange> row = meta.mirroredRanges();
      known = row == null ? readLegacy() : new State(row, false);
      state = known;
    }
    return known;
  }

  private State readLegacy() {
    CommittedIdempotencyRecord stored = idempotency.find(LEGACY_ID);
    byte[] content = stored == null ? new byte[0] : stored.record().content();
    return new State(MirroredRangeCodec.decode(ByteBuffer.wrap(content)), true);
  }

  /** Applies a record. Called under the commit lock, after the idempotency table has the record. */
  public void apply(LogRecord logged) {
    if (logged instanceof LogRecord.MirrorsChange change) {
      replace(change.ranges());
      return;
    }
    List<IdempotencyRecord> records = logged.idempotencyRecords();
    for (int i = 0; i < records.size(); i++) {
      if (records.get(i).id().equals(LEGACY_ID)) {
        reloadLegacy();
      }
    }
  }

  private synchronized void replace(List<MirroredRange> ranges) {
    state = new State(ranges, false);
  }

  private synchronized void reloadLegacy() {
    State known = state;
    if (known != null && known.isLegacy()) {
      state = readLegacy();
    }
  }
}

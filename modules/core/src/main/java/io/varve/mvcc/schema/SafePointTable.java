package io.varve.mvcc.schema;

import io.varve.log.codec.RetentionCodec;
import io.varve.model.KeyRange;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import org.jspecify.annotations.Nullable;

/**
 * The stored safe points. Thread-safe: it keeps no state of its own. Rows in {@code meta}:
 *
 * <pre>
 * safe-points | safe points of {@link RetentionCodec} |
 * pruned-to   | highest safe point, 8 bytes |
 * </pre>
 */
public record SafePointTable(StorageService storage) {
  private static final MetaRow BY_RANGE = new MetaRow("safe-points");
  private static final MetaRow HIGHEST = new MetaRow("pruned-to");

  /**
   * Returns the stored safe points. The last removal of versions may have stored higher safe points
   * than {@code meta} has.
   */
  public SafePoints read() {
    SafePoints ofRemoval =
        decode(
            storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.SAFE_POINTS),
            storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.SAFE_POINT));
    return decode(BY_RANGE.get(storage), HIGHEST.get(storage)).raise(ofRemoval);
  }

  private static SafePoints decode(byte @Nullable [] byRange, byte @Nullable [] highest) {
    SafePoints stored = RetentionCodec.decodeSafePoints(byRange);
    long ofAll = VersionedKeyCodec.revisionOf(highest);
    // A highest safe point that no range has applies to all keys.
    return ofAll > stored.highest(KeyRange.ALL) ? stored.raise(KeyRange.ALL, ofAll) : stored;
  }

  public void write(SafePoints safePoints) {
    StorageBatch rows = BY_RANGE.set(new StorageBatch(), RetentionCodec.encode(safePoints));
    storage.write(HIGHEST.set(rows, MetaRow.longs(safePoints.highest(KeyRange.ALL))));
  }
}

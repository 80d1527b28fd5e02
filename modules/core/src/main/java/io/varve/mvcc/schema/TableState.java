package io.varve.mvcc.schema;

import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The last row of {@link ColumnFamily#CURRENT}, which is ingested together with the rows that it
 * describes.
 *
 * <pre>
 * state | flushed revision, 8 bytes | keys, 8 | boundary, to the end |
 * </pre>
 *
 * @param flushed the revision up to which everything is in SST files
 * @param keys the number of keys in the table
 * @param boundary the first key that is not converted, and still has all its versions in the
 *     history; null if all keys are converted
 */
public record TableState(long flushed, long keys, @Nullable Key boundary) {
  private static final byte[] KEY = StoreMeta.ascii("state");
  private static final int HEADER_BYTES = 2 * Long.BYTES;

  /** Reads the state. A store without the row is new, or its conversion has not begun. */
  public static TableState read(StorageService storage) {
    byte[] row = storage.get(ColumnFamily.CURRENT, KEY);
    if (row == null) {
      long flushed =
          VersionedKeyCodec.revisionOf(
              storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.FLUSHED));
      boolean isNew = flushed == 0 && new StoreMeta(storage).format() >= StoreFormat.CURRENT_TABLE;
      return new TableState(flushed, 0, isNew ? null : Key.LOWEST);
    }
    if (row.length < HEADER_BYTES) {
      throw StoreErrors.corrupted("the row with the flushed revision is truncated.", null);
    }
    return new TableState(
        VersionedKeyCodec.revisionOf(Arrays.copyOf(row, Long.BYTES)),
        ByteBuffer.wrap(row).getLong(Long.BYTES),
        row.length == HEADER_BYTES
            ? null
            : Key.wrap(Arrays.copyOfRange(row, HEADER_BYTES, row.length)));
  }

  /** Adds the row to an ingestion, after all other rows. */
  public void addTo(SortedRowWriter rows) {
    byte[] rest = boundary == null ? new byte[0] : boundary.array();
    rows.put(
        KEY,
        ByteBuffer.allocate(HEADER_BYTES + rest.length)
            .putLong(flushed)
            .putLong(keys)
            .put(rest)
            .array());
  }

  public boolean isConverted(Key key) {
    return boundary == null || key.compareTo(boundary) < 0;
  }

  /** Whether no key is converted, so that the store keeps the layout of version 0.4.0. */
  public boolean hasOneTable() {
    return Key.LOWEST.equals(boundary);
  }
}

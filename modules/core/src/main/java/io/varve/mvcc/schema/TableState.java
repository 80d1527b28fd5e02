package io.varve.mvcc.schema;

import io.varve.model.StoreErrors;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The last row of {@link ColumnFamily#CURRENT}, which is ingested together with the rows that it
 * describes.
 *
 * <pre>
 * state | flushed revision, 8 bytes | keys, 8 |
 * </pre>
 *
 * @param flushed the revision up to which everything is in SST files
 * @param keys the number of keys in the table, or {@link #UNCOUNTED}
 */
public record TableState(long flushed, long keys) {
  /** The number of keys that a read-only view of a store shows if it does not know the number. */
  public static final long UNCOUNTED = -1;

  /** The length of the row. */
  public static final int BYTES = 2 * Long.BYTES;

  private static final byte[] KEY = "state".getBytes(StandardCharsets.US_ASCII);

  /** Reads the state. A store without the row has flushed nothing. */
  public static TableState read(StorageService storage) {
    byte[] row = storage.get(ColumnFamily.CURRENT, KEY);
    return row == null ? new TableState(0, 0) : decode(row);
  }

  /** Throws {@code STORAGE_CORRUPTED} unless {@code row} is a state. */
  public static TableState decode(byte[] row) {
    if (row.length != BYTES) {
      throw StoreErrors.corrupted("the row with the flushed revision cannot be read.", null);
    }
    return new TableState(
        VersionedKeyCodec.revisionOf(Arrays.copyOf(row, Long.BYTES)),
        ByteBuffer.wrap(row).getLong(Long.BYTES));
  }

  public static byte[] key() {
    return KEY.clone();
  }

  public byte[] encode() {
    return MetaRow.longs(flushed, keys);
  }

  /** Adds the row to an ingestion, after all other rows. */
  public void addTo(SortedRowWriter rows) {
    rows.put(KEY, encode());
  }
}

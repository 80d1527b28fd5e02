package io.varve.migration;

import io.varve.model.Key;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tells which keys of a store are in the current table. Up to Varve 0.4.0, a store had all versions
 * in the history, and its flushed revision in a reserved row there. While such a store is
 * converted, the boundary follows the fields of the {@link TableState}.
 *
 * @param boundary the first key that still has all its versions in the history; null if all keys
 *     are converted
 */
record ConversionState(TableState table, @Nullable Key boundary) {
  private static final byte[] FLUSHED = "\0\0flushed".getBytes(StandardCharsets.US_ASCII);

  static ConversionState read(StorageService storage) {
    byte[] row = storage.get(ColumnFamily.CURRENT, TableState.key());
    if (row == null) {
      long flushed = VersionedKeyCodec.revisionOf(storage.get(ColumnFamily.VERSIONS, FLUSHED));
      return new ConversionState(new TableState(flushed, 0), flushed == 0 ? null : Key.LOWEST);
    }
    int end = Math.min(row.length, TableState.BYTES);
    return new ConversionState(
        TableState.decode(Arrays.copyOf(row, end)),
        row.length == end ? null : Key.wrap(Arrays.copyOfRange(row, end, row.length)));
  }

  byte[] encode() {
    byte[] rest = boundary == null ? new byte[0] : boundary.array();
    return ByteBuffer.allocate(TableState.BYTES + rest.length)
        .put(table.encode())
        .put(rest)
        .array();
  }
}

package io.varve.migration;

import io.varve.model.Key;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Removes the {@code expiry/} rows whose versions Varve 0.2.0 has pruned. Such a row names its key,
 * and no erasure would find it. The row {@code expiry-swept} has the row at which the sweep
 * continues, and is empty once the sweep has ended.
 */
record ExpirySweep(OlderStore store) implements Migration {
  private static final String NEXT = "expiry-swept";
  private static final byte[] PREFIX = new MetaRow("expiry/").key();
  private static final int REVISION_AT = PREFIX.length + Long.BYTES;
  private static final int KEY_AT = REVISION_AT + Long.BYTES;

  /** The heap holds the deletes of a batch. */
  private static final long MAX_BATCH_BYTES = 1 << 20;

  @Override
  public boolean isDue() {
    byte[] next = store.row(NEXT);
    return next == null || next.length > 0;
  }

  @Override
  public void run() {
    byte[] stored = store.row(NEXT);
    byte[] next = stored == null ? PREFIX : stored;
    while (next.length > 0) {
      next = sweepBatch(next);
    }
  }

  /** Returns the first row that is left to be checked, or no bytes if there is none. */
  private byte[] sweepBatch(byte[] from) {
    StorageService storage = store.storage();
    long flushed = VersionedKeyCodec.flushed(storage);
    long bytesLeft = Math.min(store.batchBytes(), MAX_BATCH_BYTES);
    StorageBatch changes = new StorageBatch();
    try (StorageIterator rows = storage.iterate(ColumnFamily.META, PREFIX)) {
      for (rows.seek(from); rows.valid() && bytesLeft > 0; rows.next()) {
        byte[] row = rows.key();
        bytesLeft -= row.length;
        if (isOrphan(row, flushed)) {
          changes.delete(ColumnFamily.META, row);
        }
      }
      byte[] next = rows.valid() ? rows.key() : new byte[0];
      storage.write(changes.put(ColumnFamily.META, new MetaRow(NEXT).key(), next));
      return next;
    }
  }

  private boolean isOrphan(byte[] row, long flushed) {
    if (row.length <= KEY_AT) {
      return false; // the engine reports the damage
    }
    long revision = ByteBuffer.wrap(row).getLong(REVISION_AT);
    Key key = Key.wrap(Arrays.copyOfRange(row, KEY_AT, row.length));
    return revision <= flushed && !VersionTables.contains(store.storage(), key, revision);
  }
}

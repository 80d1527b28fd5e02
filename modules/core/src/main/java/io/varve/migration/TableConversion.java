package io.varve.migration;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.status.StorageStats;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.MeteredIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the live keys of a store of Varve 0.4.0 or earlier from the history to the current table.
 * Varve 0.5.0 may have moved a part of them.
 */
record TableConversion(OlderStore store) implements Migration {
  /*
   * A batch takes these durable steps:
   *
   *  1. The row `conversion` in `meta` gets the boundary.
   *  2. One ingestion copies the keys to the current table, and moves the boundary.
   *  3. The history loses the copied versions, and is compacted, which returns their space.
   *  4. The row `conversion` is deleted.
   *
   * The history may repeat a version of the current table, so the store is valid after each step.
   * Step 3 takes its keys from the current table. It can therefore be repeated at any time, even
   * if Varve 0.5.0, which ignores the row, has written to the store since.
   */
  private static final Logger log = LoggerFactory.getLogger(TableConversion.class);
  private static final String COPIED_FROM = "conversion";

  /** Space for RocksDB's own files, and for the smallest batch. */
  private static final long SPARE_BYTES = 4 << 20;

  /** The compaction of a batch rewrites a file at each end of the batch, on about two levels. */
  private static final int FILES_PER_COMPACTION = 4;

  /** A batch and its tombstones must leave most of the free space to their compaction. */
  private static final int SHARE_OF_FREE_SPACE = 8;

  private static final int KEYS_PER_ESTIMATE = 256;

  @Override
  public boolean isDue() {
    return state().boundary() != null || store.row(COPIED_FROM) != null;
  }

  /** A file that a checkpoint shares is rewritten like any other, but its space is not returned. */
  @Override
  public long bytesNeeded() {
    byte[] from = startOf(state().boundary());
    long all = 0;
    long largest = 0;
    long shared = 0;
    for (StorageFile file : storage().files()) {
      StorageFile.Rows rows = file.rows();
      if (rows != null
          && rows.family() == ColumnFamily.VERSIONS
          && from != null
          && Arrays.compareUnsigned(rows.last(), from) >= 0) {
        all += file.bytes();
        largest = Math.max(largest, file.bytes());
        shared += store.isShared().test(file) ? file.bytes() : 0;
      }
    }
    StorageStats stats = storage().stats();
    long compaction = stats.compactions().level0RoomBytes() + FILES_PER_COMPACTION * largest;
    return SPARE_BYTES + Math.min(2 * all, shared + compaction);
  }

  @Override
  public void run() {
    removeCopied();
    ConversionState state = state();
    long allBytes = Math.max(1, bytesFrom(state.boundary()));
    while (state.boundary() != null) {
      store.requireSpace(older -> new TableConversion(older).bytesNeeded());
      storage().write(OlderStore.put(COPIED_FROM, state.boundary().array()));
      state = copyBatch(state);
      removeCopied();
      log.info(
          "Upgrading the store: {} keys are converted, and about {} MB ({} %) are left.",
          state.table().keys(),
          bytesFrom(state.boundary()) >> 20,
          Math.min(100, 100 * bytesFrom(state.boundary()) / allBytes));
    }
  }

  private ConversionState copyBatch(ConversionState before) {
    var rest = new KeyRange(before.boundary(), null);
    long flushed = before.table().flushed();
    long keys = before.table().keys();
    long maxBytes =
        Math.min(store.batchBytes(), storage().stats().diskFreeBytes() / SHARE_OF_FREE_SPACE);
    var history = new MeteredIterator(VersionTables.iterateHistory(storage(), rest));
    try (var rows = new UnconvertedRows(history, flushed);
        SstIngestion current = storage().ingest(ColumnFamily.CURRENT)) {
      boolean isFull = false;
      for (rows.seekToFirst(); rows.valid() && !isFull; rows.next()) {
        current.put(rows.key(), rows.value());
        keys++;
        // A long history is skipped and not visited, but the compaction rewrites it too.
        isFull =
            history.visitedBytes() >= maxBytes
                || (keys % KEYS_PER_ESTIMATE == 0 && bytesUpTo(rest, rows.userKey()) >= maxBytes);
      }
      var after =
          new ConversionState(new TableState(flushed, keys), rows.valid() ? rows.userKey() : null);
      current.put(TableState.key(), after.encode());
      current.commit();
      return after;
    }
  }

  /** Removes the versions that the last batch has copied from the history, except large values. */
  private void removeCopied() {
    byte[] copiedFrom = store.row(COPIED_FROM);
    if (copiedFrom == null) {
      return;
    }
    byte[] from = VersionedKeyCodec.lowerBound(Key.wrap(copiedFrom));
    byte[] to = startOf(state().boundary());
    if ((to == null || Arrays.compareUnsigned(from, to) < 0) && removeRepeated(from, to)) {
      storage().compact(ColumnFamily.VERSIONS, from, to);
    }
    storage().write(OlderStore.delete(COPIED_FROM));
  }

  /** Returns whether the range has a version to remove. */
  private boolean removeRepeated(byte[] from, byte @Nullable [] to) {
    try (SstIngestion removals = storage().ingest(ColumnFamily.VERSIONS);
        StorageIterator rows =
            storage().iterate(ColumnFamily.CURRENT, CurrentRow.bound(from), CurrentRow.bound(to))) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        CurrentRow row = CurrentRow.decode(rows.value());
        if (!row.isPointer()) {
          Key key = Objects.requireNonNull(CurrentRow.userKey(rows.key()));
          removals.delete(VersionedKeyCodec.encode(key, row.revision()));
        }
      }
      removals.commit();
      return removals.bytes() > 0;
    }
  }

  private long bytesUpTo(KeyRange range, Key key) {
    return storage()
        .approximateBytes(
            ColumnFamily.VERSIONS,
            VersionedKeyCodec.lowerBound(range),
            VersionedKeyCodec.lowerBound(key));
  }

  private long bytesFrom(@Nullable Key key) {
    return key == null ? 0 : bytesUpTo(new KeyRange(key, null), Key.wrap(new byte[] {-1, -1}));
  }

  private static byte @Nullable [] startOf(@Nullable Key key) {
    return key == null ? null : VersionedKeyCodec.lowerBound(key);
  }

  private ConversionState state() {
    return ConversionState.read(storage());
  }

  private StorageService storage() {
    return store.storage();
  }
}

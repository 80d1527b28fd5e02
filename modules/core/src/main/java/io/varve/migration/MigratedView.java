package io.varve.migration;

import io.varve.model.Key;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.DelegatingStorageService;
import io.varve.storage.MergingIterator;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Shows a database that must not be changed as if it were migrated. The missing rows of the current
 * table are computed from the history, and the rows that steps write to {@code meta} stay in the
 * heap. Only {@link #get} sees these rows of {@code meta}. Thread-safe once it is {@link #seal
 * sealed}.
 */
final class MigratedView extends DelegatingStorageService {
  private final StorageService stored;
  private final Runnable afterClose;

  /** The changed rows of {@code meta}; a deleted row is empty. */
  private final Map<Key, Optional<byte[]>> meta = new ConcurrentHashMap<>();

  private volatile boolean isSealed;

  /** Read on first use, so that {@code meta} stays readable if another table is damaged. */
  private volatile @Nullable ConversionState state;

  /** Takes ownership of {@code stored}, which is open for reading only. */
  MigratedView(StorageService stored, Runnable afterClose) {
    super(() -> stored);
    this.stored = stored;
    this.afterClose = afterClose;
  }

  /** Ends the steps. The database refuses all later writes. */
  void seal() {
    isSealed = true;
  }

  @Override
  public void write(StorageBatch batch) {
    if (isSealed) {
      stored.write(batch);
    } else {
      batch
          .mutations()
          .forEach(row -> meta.put(Key.wrap(row.key()), Optional.ofNullable(row.value())));
    }
  }

  private ConversionState state() {
    ConversionState known = state;
    if (known == null) {
      known = ConversionState.read(stored);
      state = known;
    }
    return known;
  }

  private boolean isComputed(ColumnFamily family) {
    return family == ColumnFamily.CURRENT && state().boundary() != null;
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    Optional<byte[]> changed = family == ColumnFamily.META ? meta.get(Key.wrap(key)) : null;
    if (changed != null) {
      return changed.orElse(null);
    } else if (!isComputed(family)) {
      return stored.get(family, key);
    } else if (Arrays.equals(key, TableState.key())) {
      // To count the keys would read the whole history.
      return new TableState(state().table().flushed(), TableState.UNCOUNTED).encode();
    }
    byte[] row = stored.get(family, key);
    Key userKey = row == null ? CurrentRow.userKey(key) : null;
    if (userKey == null) {
      return row;
    }
    StorageRow found = first(family, key, CurrentRow.bound(VersionedKeyCodec.upperBound(userKey)));
    return found == null ? null : found.value();
  }

  @Override
  public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
    if (!isComputed(family)) {
      return stored.first(family, from, to);
    }
    try (StorageIterator rows = iterate(family, from, to)) {
      rows.seekToFirst();
      return rows.valid() ? new StorageRow(rows.key(), rows.value()) : null;
    }
  }

  @Override
  public StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    Key boundary = family == ColumnFamily.CURRENT ? state().boundary() : null;
    if (boundary == null) {
      return stored.iterate(family, from, to);
    }
    byte[] first = CurrentRow.key(boundary);
    byte[] start =
        UnconvertedRows.inHistory(
            from == null || Arrays.compareUnsigned(from, first) < 0 ? first : from);
    byte[] end = to == null ? null : UnconvertedRows.inHistory(to);
    StorageIterator converted = stored.iterate(family, from, to);
    if (start == null || (end != null && Arrays.compareUnsigned(start, end) >= 0)) {
      return converted;
    }
    try {
      StorageIterator history = stored.iterate(ColumnFamily.VERSIONS, start, end);
      return new MergingIterator(
          converted, new UnconvertedRows(history, state().table().flushed()));
    } catch (RuntimeException | Error e) {
      converted.close();
      throw e;
    }
  }

  @Override
  public void close() {
    try {
      stored.close();
    } finally {
      afterClose.run();
    }
  }
}

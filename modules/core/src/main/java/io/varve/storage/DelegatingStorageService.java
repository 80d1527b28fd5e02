package io.varve.storage;

import io.varve.model.api.StoreException;
import io.varve.model.status.StorageStats;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes each call to the storage of the store that is open now. Thread-safe. */
public class DelegatingStorageService implements StorageService {
  private final Supplier<StorageService> current;

  /** Delegates to the storage that {@code current} returns at each call. */
  public DelegatingStorageService(Supplier<StorageService> current) {
    this.current = current;
  }

  @Override
  public void write(StorageBatch batch) {
    current.get().write(batch);
  }

  @Override
  public SstIngestion ingest(ColumnFamily family) {
    return current.get().ingest(family);
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return current.get().get(family, key);
  }

  @Override
  public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
    return current.get().first(family, from, to);
  }

  @Override
  public StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    return current.get().iterate(family, from, to);
  }

  @Override
  public void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] last) {
    current.get().compact(family, first, last);
  }

  @Override
  public void postponeCompaction(boolean postpone) {
    current.get().postponeCompaction(postpone);
  }

  @Override
  public void checkpoint(Path directory) {
    current.get().checkpoint(directory);
  }

  @Override
  public long approximateBytes(ColumnFamily family, byte[] from, byte[] to) {
    return current.get().approximateBytes(family, from, to);
  }

  @Override
  public List<StorageFile> files() {
    return current.get().files();
  }

  @Override
  public Set<String> unlistedFiles() {
    return current.get().unlistedFiles();
  }

  @Override
  public void verify(StorageFile file) {
    current.get().verify(file);
  }

  @Override
  public StorageStats stats() {
    return current.get().stats();
  }

  @Override
  public @Nullable StoreException damage() {
    return current.get().damage();
  }

  /** Does nothing, because the bean is shared, and the service closes the store when it stops. */
  @Override
  public void close() {}
}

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

  /** Returns the storage for the next call. */
  StorageService engine() {
    return current.get();
  }

  @Override
  public void write(StorageBatch batch) {
    engine().write(batch);
  }

  @Override
  public SstIngestion ingest(ColumnFamily family) {
    return engine().ingest(family);
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return engine().get(family, key);
  }

  @Override
  public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
    return engine().first(family, from, to);
  }

  @Override
  public StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    return engine().iterate(family, from, to);
  }

  @Override
  public void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] last) {
    engine().compact(family, first, last);
  }

  @Override
  public void postponeCompaction(boolean postpone) {
    engine().postponeCompaction(postpone);
  }

  @Override
  public void checkpoint(Path directory) {
    engine().checkpoint(directory);
  }

  @Override
  public long approximateBytes(ColumnFamily family, byte[] from, byte[] to) {
    return engine().approximateBytes(family, from, to);
  }

  @Override
  public List<StorageFile> files() {
    return engine().files();
  }

  @Override
  public Set<String> unlistedFiles() {
    return engine().unlistedFiles();
  }

  @Override
  public void verify(StorageFile file) {
    engine().verify(file);
  }

  @Override
  public StorageStats stats() {
    return engine().stats();
  }

  @Override
  public @Nullable StoreException damage() {
    return engine().damage();
  }

  /** Does nothing, because the bean is shared, and the service closes the store when it stops. */
  @Override
  public void close() {}
}

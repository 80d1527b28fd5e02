package io.varve.storage;

import io.varve.model.api.StoreException;
import io.varve.model.status.StorageStats;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Passes every call on; a test overrides the ones it wants to watch, delay or fail. */
@NullMarked
public class ForwardingStorageService implements StorageService {
  private final StorageService delegate;

  /** Passes calls on to {@code delegate}. */
  protected ForwardingStorageService(StorageService delegate) {
    this.delegate = delegate;
  }

  @Override
  public void write(StorageBatch batch) {
    delegate.write(batch);
  }

  @Override
  public SstIngestion ingest(ColumnFamily family) {
    return delegate.ingest(family);
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return delegate.get(family, key);
  }

  @Override
  public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
    return delegate.first(family, from, to);
  }

  @Override
  public StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    return delegate.iterate(family, from, to);
  }

  @Override
  public void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] last) {
    delegate.compact(family, first, last);
  }

  @Override
  public void postponeCompaction(boolean postpone) {
    delegate.postponeCompaction(postpone);
  }

  @Override
  public void checkpoint(Path directory) {
    delegate.checkpoint(directory);
  }

  @Override
  public List<StorageFile> files() {
    return delegate.files();
  }

  @Override
  public void verify(StorageFile file) {
    delegate.verify(file);
  }

  @Override
  public StorageStats stats() {
    return delegate.stats();
  }

  @Override
  public @Nullable StoreException damage() {
    return delegate.damage();
  }

  @Override
  public void close() {
    delegate.close();
  }
}

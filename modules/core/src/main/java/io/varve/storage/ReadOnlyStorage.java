package io.varve.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.StoreErrors;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A view of an engine for code that does not own it. Thread-safe.
 *
 * <p>Calls that write throw {@link UnsupportedOperationException}, because they would bypass
 * versions, the commit log and replication. {@link #close()} closes the view and its cursors, and
 * leaves the engine open. The owner of the engine closes the view first, because the engine would
 * otherwise wait for a forgotten cursor forever.
 */
public final class ReadOnlyStorage extends DelegatingStorageService {
  /*
   * Lock order: this, then a cursor. A cursor is used by one thread, so its lock is contended only
   * by close(), which must not free it in the middle of a native call.
   */
  private final Set<Cursor> cursors = ConcurrentHashMap.newKeySet();

  /** Written under the lock of this object. */
  private volatile boolean closed;

  public ReadOnlyStorage(StorageService engine) {
    super(() -> engine);
  }

  @Override
  public synchronized StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    Cursor cursor = new Cursor(engine().iterate(family, from, to));
    cursors.add(cursor);
    return cursor;
  }

  @Override
  public void write(StorageBatch batch) {
    throw readOnly("Write keys with MvccTransactionManager.");
  }

  @Override
  public SstIngestion ingest(ColumnFamily family) {
    throw readOnly("Load keys with MvccTransactionManager.bulkWriter.");
  }

  @Override
  public void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] last) {
    throw readOnly("Compact the store with POST /v1/admin/compact.");
  }

  @Override
  public void postponeCompaction(boolean postpone) {
    // Only the owner of the engine gives it hints.
  }

  @Override
  public void checkpoint(Path directory) {
    throw readOnly("Create a checkpoint with CheckpointService, which includes unflushed commits.");
  }

  /** Closes all cursors of this view, and refuses further calls. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    cursors.forEach(Cursor::close);
  }

  @Override
  StorageService engine() {
    requireOpen();
    return super.engine();
  }

  private void requireOpen() {
    if (closed) {
      throw StoreErrors.unavailable("The store was closed or replaced. Retry the read.");
    }
  }

  private static UnsupportedOperationException readOnly(String remedy) {
    return new UnsupportedOperationException("This StorageService is read-only. " + remedy);
  }

  private final class Cursor implements StorageIterator {
    @GuardedBy("this")
    private final StorageIterator rows;

    Cursor(StorageIterator rows) {
      this.rows = rows;
    }

    @GuardedBy("this")
    private StorageIterator rows() {
      requireOpen();
      return rows;
    }

    @Override
    public synchronized void seek(byte[] key) {
      rows().seek(key);
    }

    @Override
    public synchronized void seekForPrev(byte[] key) {
      rows().seekForPrev(key);
    }

    @Override
    public synchronized void seekToFirst() {
      rows().seekToFirst();
    }

    @Override
    public synchronized void seekToLast() {
      rows().seekToLast();
    }

    @Override
    public synchronized void next() {
      rows().next();
    }

    @Override
    public synchronized void prev() {
      rows().prev();
    }

    @Override
    public synchronized boolean valid() {
      return rows().valid();
    }

    @Override
    public synchronized byte[] key() {
      return rows().key();
    }

    @Override
    public synchronized byte[] value() {
      return rows().value();
    }

    @Override
    public synchronized byte[] value(int most) {
      return rows().value(most);
    }

    @Override
    public synchronized int valueBytes() {
      return rows().valueBytes();
    }

    @Override
    public synchronized void close() {
      try {
        rows.close();
      } finally {
        cursors.remove(this);
      }
    }
  }
}

package io.varve.storage.rocksdb;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Owns the native objects that live as long as a store. Closes them newest first, because a newer
 * object may use an older object, and then releases the lock of the directory. Used by one thread
 * at a time.
 */
final class RocksDbHandles {
  private final Deque<AbstractNativeReference> newestFirst = new ArrayDeque<>();
  private @Nullable RocksDbLock lock;

  /** Takes ownership of the lock of the store's directory. */
  void own(RocksDbLock store) {
    lock = store;
  }

  /** Takes ownership of {@code handle} and returns it. */
  <T extends AbstractNativeReference> T own(T handle) {
    newestFirst.push(NativeLeakDetector.track(handle));
    return handle;
  }

  /** Closes {@code handle} before the other objects. It must not be in use. */
  void closeEarly(AbstractNativeReference handle) {
    newestFirst.remove(handle);
    NativeLeakDetector.close(handle);
  }

  /**
   * Closes all objects even if the database fails to close, and throws that failure. Idempotent.
   */
  void close() throws RocksDBException {
    RocksDBException failure = null;
    while (!newestFirst.isEmpty()) {
      AbstractNativeReference handle = newestFirst.pop();
      try {
        if (handle instanceof RocksDB db) {
          db.closeE(); // close() would swallow the failure, and does nothing afterwards
        }
      } catch (RocksDBException e) {
        failure = e;
      } finally {
        NativeLeakDetector.close(handle);
      }
    }
    if (lock != null) {
      lock.close();
    }
    if (failure != null) {
      throw failure;
    }
  }
}

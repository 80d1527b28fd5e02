package io.varve.storage.rocksdb;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Owns the native objects that live as long as a store. Closes them newest first, because a newer
 * object may use an older object, and then releases the claim on the directory. Used by one thread
 * at a time.
 */
final class RocksDbHandles {
  private final Deque<AbstractNativeReference> newestFirst = new ArrayDeque<>();
  private InProcessDirectoryLocks.@Nullable Claim claim;
  private @Nullable RocksDbLock lock;

  /** Takes ownership of the claim on the directory of the store. */
  void own(InProcessDirectoryLocks.Claim directory) {
    claim = directory;
  }

  /** Takes ownership of the lock of a store, which a read-only database does not take itself. */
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

  /** Closes all objects even if some fail, and throws the first failure. Idempotent. */
  void close() throws RocksDBException {
    RocksDBException failure = null;
    for (AbstractNativeReference handle = newestFirst.poll();
        handle != null;
        handle = newestFirst.poll()) {
      RocksDBException next = close(handle);
      if (failure == null) {
        failure = next;
      } else if (next != null) {
        failure.addSuppressed(next);
      }
    }
    if (claim != null) {
      claim.close();
    }
    if (lock != null) {
      lock.close();
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static @Nullable RocksDBException close(AbstractNativeReference handle) {
    if (!(handle instanceof RocksDB db)) {
      NativeLeakDetector.close(handle);
      return null;
    }
    try {
      db.closeE(); // close() would swallow the failure
      return null;
    } catch (RocksDBException e) {
      return e;
    } finally {
      NativeLeakDetector.untrack(db);
    }
  }
}

package io.varve.storage.rocksdb;

import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.AbstractNativeReference;

/**
 * Counts the open native objects of this process, to detect leaks, because an object that is not
 * closed is never freed. Does not count objects that a try-with-resources closes within one method.
 * Thread-safe.
 */
final class NativeLeakDetector {
  private static final LongAdder OPEN = new LongAdder();

  private NativeLeakDetector() {}

  /** Counts {@code handle} until {@link #close} and returns it. */
  static <T extends AbstractNativeReference> T track(T handle) {
    OPEN.increment();
    return handle;
  }

  /** Closes a tracked object. Only its owner may call this, and only once. */
  static void close(AbstractNativeReference handle) {
    try {
      handle.close();
    } finally {
      OPEN.decrement();
    }
  }

  /** The number of open native objects in this process. */
  static long open() {
    return OPEN.sum();
  }
}

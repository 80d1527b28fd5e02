package io.varve.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.AbstractNativeReference;

/**
 * Counts the open native objects of this process, to detect leaks, because an object that is not
 * closed is never freed. With assertions enabled, as in tests, it also records where each object
 * was opened. Does not count objects that a try-with-resources closes within one method.
 * Thread-safe.
 */
final class NativeLeakDetector {
  private static final boolean KEEP_STACKS = NativeLeakDetector.class.desiredAssertionStatus();
  private static final LongAdder OPEN = new LongAdder();

  @GuardedBy("STACKS")
  private static final IdentityHashMap<AbstractNativeReference, Opened> STACKS =
      new IdentityHashMap<>();

  /** Records where a native object was opened; never thrown. */
  static final class Opened extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private Opened(AbstractNativeReference handle) {
      super(handle.getClass().getSimpleName() + " was opened here and is still open");
    }
  }

  private NativeLeakDetector() {}

  /** Counts {@code handle} until {@link #close} and returns it. */
  static <T extends AbstractNativeReference> T track(T handle) {
    OPEN.increment();
    if (KEEP_STACKS) {
      synchronized (STACKS) {
        STACKS.put(handle, new Opened(handle));
      }
    }
    return handle;
  }

  /** Closes a tracked object. Only its owner may call this, and only once. */
  static void close(AbstractNativeReference handle) {
    try {
      handle.close();
    } finally {
      untrack(handle);
    }
  }

  /** Stops counting an object that its owner has closed. */
  static void untrack(AbstractNativeReference handle) {
    OPEN.decrement();
    if (KEEP_STACKS) {
      synchronized (STACKS) {
        STACKS.remove(handle);
      }
    }
  }

  /** The number of open native objects in this process. */
  static long open() {
    return OPEN.sum();
  }

  /** Where each open object was opened; empty unless assertions are enabled. */
  static List<Opened> stacks() {
    synchronized (STACKS) {
      return List.copyOf(STACKS.values());
    }
  }
}

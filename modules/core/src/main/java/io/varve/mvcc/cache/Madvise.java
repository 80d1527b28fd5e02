package io.varve.mvcc.cache;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;

/**
 * Linux's {@code madvise(2)}, for which Java has no API. Freeing memory is no substitute, because
 * allocators keep freed memory for seconds or for good. Thread-safe.
 */
final class Madvise {
  private static final int MADV_DONTNEED = 4;

  private static final MethodHandle MADVISE =
      link("madvise", FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle PAGE_SIZE =
      link("getpagesize", FunctionDescriptor.of(JAVA_INT));

  private Madvise() {}

  @SuppressWarnings("restricted") // The manifest enables native access, as RocksDB needs it too.
  private static MethodHandle link(String name, FunctionDescriptor signature) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
  }

  /** Gives the whole pages of a direct buffer back to the kernel. Their content is lost. */
  static void discard(ByteBuffer buffer) {
    MemorySegment memory = MemorySegment.ofBuffer(buffer);
    try {
      long pageBytes = (int) PAGE_SIZE.invokeExact();
      long skipped = -memory.address() & (pageBytes - 1);
      long bytes = (memory.byteSize() - skipped) & -pageBytes;
      if (bytes > 0) {
        MADVISE.invokeExact(memory.asSlice(skipped), bytes, MADV_DONTNEED);
      }
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot call madvise.", e);
    }
  }
}

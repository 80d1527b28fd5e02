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

  /** A multiple of every size of a page. */
  private static final long PAGE_BYTES = 64 << 10;

  @SuppressWarnings("restricted") // The manifest enables native access, as RocksDB needs it too.
  private static final MethodHandle MADVISE =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("madvise"),
              FunctionDescriptor.ofVoid(ADDRESS, JAVA_LONG, JAVA_INT));

  private Madvise() {}

  /** Gives the whole pages of a direct buffer back to the kernel. Their content is lost. */
  static void discard(ByteBuffer buffer) {
    MemorySegment memory = MemorySegment.ofBuffer(buffer);
    long skipped = -memory.address() & (PAGE_BYTES - 1);
    long bytes = (memory.byteSize() - skipped) & -PAGE_BYTES;
    try {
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

package io.varve.log.file;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** Linux's {@code fallocate(2)}, for which Java has no API. Thread-safe. */
final class Fallocate {
  private static final int O_WRONLY = 1;
  private static final int O_CLOEXEC = 0x80000;
  private static final Linker LINKER = Linker.nativeLinker();

  /** Whether the function is available. Only Linux has a function of this name. */
  private static final boolean IS_AVAILABLE = LINKER.defaultLookup().find("fallocate").isPresent();

  private Fallocate() {}

  /** The functions of the C library, linked when they are first used. */
  private static final class Libc {
    static final MethodHandle OPEN = link("open", ADDRESS, JAVA_INT);
    static final MethodHandle FALLOCATE =
        link("fallocate", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG);
    static final MethodHandle CLOSE = link("close", JAVA_INT);

    @SuppressWarnings("restricted") // The manifest enables native access, as RocksDB needs it too.
    private static MethodHandle link(String name, MemoryLayout... parameters) {
      return LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
  }

  /** Reserves the first {@code bytes} of an existing file. Returns whether that has succeeded. */
  static boolean allocate(Path file, long bytes) {
    if (!IS_AVAILABLE) {
      return false;
    }
    try (Arena arena = Arena.ofConfined()) {
      int descriptor =
          (int) Libc.OPEN.invokeExact(arena.allocateFrom(file.toString()), O_WRONLY | O_CLOEXEC);
      if (descriptor < 0) {
        return false;
      }
      int allocated = (int) Libc.FALLOCATE.invokeExact(descriptor, 0, 0L, bytes);
      return (int) Libc.CLOSE.invokeExact(descriptor) == 0 && allocated == 0;
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot call fallocate for " + file + ".", e);
    }
  }
}

package io.varve.faults.powercut;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** The system calls of 64-bit Linux that a FUSE server needs and the JDK does not offer. */
final class Libc {
  private static final int O_RDWR = 2;

  private static final MethodHandle OPEN = function("open", JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle READ =
      function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle WRITE =
      function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle MOUNT =
      function("mount", JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS);

  private Libc() {}

  @SuppressWarnings("restricted")
  private static MethodHandle function(String name, MemoryLayout result, MemoryLayout... inputs) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(result, inputs));
  }

  /** Mounts a FUSE file system that is a single file, and returns the descriptor that serves it. */
  static int mountFuse(Path file) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long descriptor = call(OPEN, arena.allocateFrom("/dev/fuse"), O_RDWR);
      MemorySegment type = arena.allocateFrom("fuse");
      MemorySegment target = arena.allocateFrom(file.toString());
      MemorySegment options =
          arena.allocateFrom("fd=" + descriptor + ",rootmode=100000,user_id=0,group_id=0");
      if (descriptor < 0 || call(MOUNT, type, target, type, 0L, options) < 0) {
        throw new IOException("Cannot mount FUSE at " + file + "; it needs root and /dev/fuse.");
      }
      return (int) descriptor;
    }
  }

  /** Returns the number of bytes read, or -1. */
  static long read(int descriptor, MemorySegment target) {
    return call(READ, descriptor, target, target.byteSize());
  }

  /** Returns the number of bytes written, or -1. */
  static long write(int descriptor, MemorySegment source) {
    return call(WRITE, descriptor, source, source.byteSize());
  }

  private static long call(MethodHandle function, Object... arguments) {
    try {
      return ((Number) function.invokeWithArguments(arguments)).longValue();
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot call " + function + ".", e);
    }
  }
}

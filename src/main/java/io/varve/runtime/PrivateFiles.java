package io.varve.runtime;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps other users of the machine out of the files of this process. */
public final class PrivateFiles {
  private static final Logger log = LoggerFactory.getLogger(PrivateFiles.class);
  private static final int GROUP_AND_OTHERS = 0b111_111;
  private static final int OTHERS = 0b111;

  private PrivateFiles() {}

  /**
   * Sets the umask to 077, which also covers the files that RocksDB, Ratis and Logback create. A
   * umask that already excludes other users stays, so that an operator can admit a group. Does
   * nothing on a system without a umask.
   */
  public static void restrictUmask() {
    if (isKnownToBeRestricted()) {
      return;
    }
    try {
      callUmask(Linker.nativeLinker());
    } catch (UnsupportedOperationException _) {
      // Java cannot call C on this platform.
    }
  }

  /** Whether the launcher has set the umask, which saves linking a native call at the start. */
  private static boolean isKnownToBeRestricted() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .anyMatch(line -> line.startsWith("Umask:") && line.endsWith("7"));
    } catch (IOException _) {
      return false;
    }
  }

  @SuppressWarnings("restricted") // The manifest enables native access, as RocksDB needs it too.
  private static void callUmask(Linker linker) {
    MemorySegment function = linker.defaultLookup().find("umask").orElse(null);
    if (function == null) {
      return;
    }
    MethodHandle umask =
        linker.downcallHandle(
            function, FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    try {
      int before = (int) umask.invokeExact(GROUP_AND_OTHERS);
      if ((before & OTHERS) == OTHERS) {
        var _ = (int) umask.invokeExact(before);
      }
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("Cannot call umask.", e);
    }
  }

  /**
   * Logs a warning if all users of the machine may read a file, or enter a directory.
   *
   * @param what names the path in the warning, such as "The data directory"
   */
  public static void warnIfShared(String what, Path path) {
    try {
      PosixFilePermission opens =
          Files.isDirectory(path)
              ? PosixFilePermission.OTHERS_EXECUTE
              : PosixFilePermission.OTHERS_READ;
      if (Files.getPosixFilePermissions(path).contains(opens)) {
        log.warn(
            "{} {} is open to all users of this machine. Close it with chmod o-rwx.", what, path);
      }
    } catch (IOException | UnsupportedOperationException _) {
      // It does not exist yet, or its file system has no such permissions.
    }
  }
}

package io.varve.bench.measure;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Processor time of a JVM since it started, as counted by Linux.
 *
 * @param cpuNanos user and system time of all its threads
 * @param mainThreadNanos the part of {@code cpuNanos} that the main thread used
 */
public record ProcessUsage(long cpuNanos, long mainThreadNanos) {
  /** The name that the {@code java} launcher leaves the main thread. The JVM names all others. */
  private static final String MAIN_THREAD = "java";

  /** Reads the usage of a process, or returns null where the system does not report it. */
  public static @Nullable ProcessUsage of(ProcessHandle process) {
    Duration cpu = process.info().totalCpuDuration().orElse(null);
    if (cpu == null) {
      return null;
    }
    Path directory = Path.of("/proc", Long.toString(process.pid()));
    try {
      return new ProcessUsage(cpu.toNanos(), mainThreadNanos(directory));
    } catch (IOException _) {
      return null;
    }
  }

  private static long mainThreadNanos(Path process) throws IOException {
    long nanos = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
      for (Path thread : threads) {
        if (name(thread).equals(MAIN_THREAD)) {
          nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
        }
      }
    }
    return nanos;
  }

  private static String name(Path thread) {
    try {
      return Files.readString(thread.resolve("comm")).strip();
    } catch (IOException _) {
      // It has ended since the directory was read, which the main thread never does.
      return "";
    }
  }
}

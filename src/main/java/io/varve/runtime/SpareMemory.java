package io.varve.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Measures how much more memory this process may take, on Linux. Only the memory that the kernel
 * cannot reclaim counts as taken. Other processes of a container count too, such as a command that
 * an operator runs there. Thread-safe.
 *
 * @param status the file with the memory of the process
 * @param cgroup the file with the memory of the container; null if there is none
 */
public record SpareMemory(long limitBytes, Path status, long machineBytes, @Nullable Path cgroup)
    implements LongSupplier {
  private static final Path STATUS = Path.of("/proc/self/status");
  private static final Path OWN_CGROUPS = Path.of("/proc/self/cgroup");
  private static final Path CGROUPS = Path.of("/sys/fs/cgroup");

  /** The page cache needs this share for code and the log, and it cushions a growing heap. */
  private static final int RESERVE_PARTS = 8;

  private static final long MIN_RESERVE_BYTES = 64L << 20;

  /** Whether this system tells how much memory a process has. */
  public static boolean isMeasurable() {
    return Files.isReadable(STATUS) && Files.isReadable(OWN_CGROUPS);
  }

  /** Returns the spare memory of this process, which must be {@linkplain #isMeasurable known}. */
  public static SpareMemory ofThisProcess() {
    return new SpareMemory(
        MemoryLimit.ofThisProcess().limitBytes(),
        STATUS,
        MemoryLimit.machineBytes(),
        findCgroup(lines(OWN_CGROUPS), CGROUPS));
  }

  /**
   * Finds the statistics of the memory controller, in version 1 or else 2. A container may have its
   * own cgroup at the root, whatever path the lines of {@code /proc/self/cgroup} name.
   */
  static @Nullable Path findCgroup(List<String> lines, Path root) {
    return lines.stream()
        .map(line -> line.split(":", 3))
        .filter(fields -> fields[1].equals("memory") || fields[1].isEmpty())
        .flatMap(
            fields ->
                Stream.of(fields[2], "")
                    .map(path -> Path.of(root.toString(), fields[1], path, "memory.stat")))
        .filter(Files::isReadable)
        .findFirst()
        .orElse(null);
  }

  @Override
  public long getAsLong() {
    try {
      long spare = usable(limitBytes) - (sum(status, "RssAnon:", "RssShmem:") << 10);
      return cgroup == null
          ? spare
          : Math.min(spare, usable(machineBytes) - sum(cgroup, "anon ", "rss ", "shmem "));
    } catch (UncheckedIOException _) {
      return 0; // as while the process has no free file descriptor
    }
  }

  private static long usable(long bytes) {
    return bytes - Math.max(MIN_RESERVE_BYTES, bytes / RESERVE_PARTS);
  }

  /** Adds the numbers of the lines that begin with these names. */
  private static long sum(Path file, String... names) {
    long sum = 0;
    for (String line : lines(file)) {
      for (String name : names) {
        if (line.startsWith(name)) {
          sum += Long.parseLong(line.substring(name.length()).replace("kB", "").strip());
        }
      }
    }
    return sum;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

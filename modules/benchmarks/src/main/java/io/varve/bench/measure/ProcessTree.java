package io.varve.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A process and its descendants. Outside Linux, only the processor time of the root is known. */
public record ProcessTree(long pid) {
  private static final Path PROC = Path.of("/proc");
  private static final double TICKS_PER_SECOND = 100;

  /** Index of utime among the fields after the name. Then come stime, cutime and cstime. */
  private static final int USER_TIME = 11;

  /** Returns the processes, with the root last. */
  public List<ProcessHandle> processes() {
    return ProcessHandle.of(pid).stream()
        .flatMap(root -> Stream.concat(root.descendants(), Stream.of(root)))
        .toList();
  }

  /** Returns user and system time, including that of children that have ended. */
  public double cpuSeconds() {
    if (Files.exists(PROC.resolve(pid + "/stat"))) {
      return processes().stream().mapToLong(ProcessTree::ticks).sum() / TICKS_PER_SECOND;
    }
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .map(duration -> duration.toMillis() / 1000.0)
        .orElseThrow(() -> new IllegalStateException("No CPU time of process " + pid + "."));
  }

  private static long ticks(ProcessHandle process) {
    String stat = read(process, "stat");
    return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" "))
        .skip(USER_TIME)
        .limit(4)
        .mapToLong(Long::parseLong)
        .sum();
  }

  /**
   * Returns the resident set size of a single process. For several, returns the sum of their
   * proportional set sizes, which counts shared memory once. Returns null outside Linux.
   */
  public @Nullable Long residentBytes() {
    List<ProcessHandle> processes = processes();
    String label = processes.size() == 1 ? "Rss:" : "Pss:";
    long kibibytes =
        processes.stream()
            .flatMap(process -> read(process, "smaps_rollup").lines())
            .filter(line -> line.startsWith(label))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
            .sum();
    return kibibytes == 0 ? null : kibibytes << 10;
  }

  /** Returns a file of the process, or an empty string if the process has ended. */
  private static String read(ProcessHandle process, String file) {
    try {
      return Files.readString(PROC.resolve(process.pid() + "/" + file));
    } catch (IOException _) {
      return "";
    }
  }
}

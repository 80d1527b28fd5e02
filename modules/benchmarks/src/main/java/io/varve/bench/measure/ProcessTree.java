package io.varve.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /** Stops all processes, so that their background work does not slow another contender. */
  public void suspend() throws IOException {
    signal("-STOP");
  }

  public void resume() throws IOException {
    signal("-CONT");
  }

  /** Does nothing if the root has ended, which the next call to that process reveals. */
  private void signal(String signal) throws IOException {
    String pids =
        processes().stream().map(member -> " " + member.pid()).collect(Collectors.joining());
    // It succeeds if one process got the signal: a child may have ended meanwhile.
    Programs.run("bash", "-c", "kill " + signal + pids + " || ! kill -0 " + pid);
  }

  /** Returns user and system time, including that of children that have ended. */
  public double cpuSeconds() {
    if (Files.exists(PROC.resolve(pid + "/stat"))) {
      return processes().stream().mapToLong(ProcessTree::ticks).sum() / TICKS_PER_SECOND;
    }
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .map(duration -> duration.toNanos() / 1e9)
        .orElse(Double.NaN);
  }

  private static long ticks(ProcessHandle process) {
    String stat = read(process.pid(), "stat");
    return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" "))
        .skip(USER_TIME)
        .limit(4)
        .mapToLong(Long::parseLong)
        .sum();
  }

  /**
   * Returns the resident set size of a single process. For several, returns the sum of their
   * proportional set sizes, which counts shared memory once. Returns NaN outside Linux.
   */
  public double residentMib() {
    List<ProcessHandle> processes = processes();
    String label = processes.size() == 1 ? "Rss:" : "Pss:";
    long kibibytes =
        processes.stream()
            .flatMap(process -> read(process.pid(), "smaps_rollup").lines())
            .filter(line -> line.startsWith(label))
            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
            .sum();
    return kibibytes == 0 ? Double.NaN : kibibytes / 1024.0;
  }

  /** Returns a file of the process, or an empty string if the process has ended. */
  private static String read(long pid, String file) {
    try {
      return Files.readString(PROC.resolve(pid + "/" + file));
    } catch (IOException _) {
      return "";
    }
  }
}

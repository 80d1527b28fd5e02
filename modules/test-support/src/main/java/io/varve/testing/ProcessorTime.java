package io.varve.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Measures the processor time, user and system, of this JVM and the processes that it started. */
final class ProcessorTime {
  /** The unit of the times in {@code /proc}, on amd64 and arm64. */
  private static final Duration TICK = Duration.ofMillis(10);

  /** Where {@code utime}, {@code stime}, {@code cutime} and {@code cstime} follow the name. */
  private static final int FIRST_TIME_FIELD = 11;

  private static final int TIME_FIELDS = 4;

  private ProcessorTime() {}

  /**
   * Returns the time used so far. Containers are not counted, because they are children of their
   * engine. Processes that have ended are counted on Linux only.
   */
  static Duration used() {
    ProcessHandle self = ProcessHandle.current();
    return self.descendants().map(ProcessorTime::of).reduce(of(self), Duration::plus);
  }

  /** Returns the time of a process and of its ended children; see proc_pid_stat(5). */
  private static Duration of(ProcessHandle process) {
    String stat;
    try {
      stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
    } catch (IOException _) { // not Linux, or the process has just ended
      return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    long ticks = 0;
    for (int i = 0; i < TIME_FIELDS; i++) {
      ticks += Long.parseLong(fields[FIRST_TIME_FIELD + i]);
    }
    return TICK.multipliedBy(ticks);
  }
}

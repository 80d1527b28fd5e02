package io.varve.bench.http;

import io.varve.bench.measure.ProcessTree;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/**
 * CPU seconds used since each process began, or between two moments.
 *
 * @param clientSeconds of this process
 * @param serverSeconds of all processes of the server; null where its process was not named
 */
record CpuTimes(double clientSeconds, @Nullable Double serverSeconds) {
  private static final double NANOS_PER_SECOND = MeasurementWindow.NANOS_PER_SECOND;

  /** Up to now. Throws {@link IllegalStateException} where the system does not tell. */
  static CpuTimes now(@Nullable Long serverPid) {
    var bean = ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class);
    double client = bean.getProcessCpuTime() / NANOS_PER_SECOND;
    return new CpuTimes(client, serverPid == null ? null : new ProcessTree(serverPid).cpuSeconds());
  }

  CpuTimes minus(CpuTimes earlier) {
    return new CpuTimes(
        clientSeconds - earlier.clientSeconds,
        serverSeconds == null || earlier.serverSeconds == null
            ? null
            : serverSeconds - earlier.serverSeconds);
  }
}

package io.varve.bench.http;

import io.varve.bench.measure.ProcessTree;
import java.lang.management.ManagementFactory;

/**
 * CPU seconds used since each process began, or between two moments.
 *
 * @param clientSeconds of this process
 * @param serverSeconds of all processes of the server
 */
record CpuTimes(double clientSeconds, double serverSeconds) {
  private static final double NANOS_PER_SECOND = MeasurementWindow.NANOS_PER_SECOND;

  /** Up to now. Throws {@link IllegalStateException} where the system does not tell. */
  static CpuTimes now(long serverPid) {
    var bean = ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class);
    double client = bean.getProcessCpuTime() / NANOS_PER_SECOND;
    return new CpuTimes(client, new ProcessTree(serverPid).cpuSeconds());
  }

  CpuTimes minus(CpuTimes earlier) {
    return new CpuTimes(
        clientSeconds - earlier.clientSeconds, serverSeconds - earlier.serverSeconds);
  }
}

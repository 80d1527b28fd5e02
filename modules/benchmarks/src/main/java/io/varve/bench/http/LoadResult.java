package io.varve.bench.http;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * What one round at one number of connections gave.
 *
 * @param connections connections that were busy
 * @param seconds length of the window that was measured
 * @param requestsPerSecond good responses a second
 * @param failures responses that were not good, and failures of connections, by kind
 * @param p99Millis the 99th percentile of the times from a request to its good response
 * @param clientCpuSeconds what this program used in the window
 * @param serverCpuSeconds what the server used in it
 * @param serverResidentBytes its memory at the end of the window; null where that is unknown
 */
public record LoadResult(
    int connections,
    double seconds,
    double requestsPerSecond,
    Map<String, Long> failures,
    double p99Millis,
    double clientCpuSeconds,
    double serverCpuSeconds,
    @Nullable Long serverResidentBytes) {
  private static final double NANOS_PER_MS = 1e6;

  static LoadResult of(
      MeasurementWindow window,
      List<ConnectionStatistics> tallies,
      CpuTimes used,
      @Nullable Long serverResidentBytes) {
    Histogram service = ConnectionStatistics.newHistogram();
    Map<String, Long> failures = new TreeMap<>();
    long good = 0;
    for (ConnectionStatistics tally : tallies) {
      service.add(tally.serviceTimes());
      tally.failures().forEach((how, count) -> failures.merge(how, count, Long::sum));
      good += tally.goodInTime();
    }
    double seconds = window.lengthNanos() / (double) MeasurementWindow.NANOS_PER_SECOND;
    return new LoadResult(
        tallies.size(),
        seconds,
        good / seconds,
        failures,
        service.getValueAtPercentile(99) / NANOS_PER_MS,
        used.clientSeconds(),
        used.serverSeconds(),
        serverResidentBytes);
  }
}

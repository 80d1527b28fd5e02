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
 * @param round counts from 1
 * @param seconds length of the window that was measured
 * @param requestsPerSecond good responses a second
 * @param entriesPerSecond the same times the entries of a request
 * @param conflicts responses with status 409
 * @param failures other responses that were not good, and failures of connections, by kind
 * @param closedByServer connections that the server ended after a response
 * @param service from sending a request to its whole response, good ones only, in ms
 * @param corrected the same, corrected for coordinated omission
 * @param clientCpuSeconds what this program used in the window
 * @param serverCpuSeconds what the server used in it; null where its process was not named
 * @param serverResidentBytes its memory at the end of the window; null where that is unknown
 */
public record LoadResult(
    int connections,
    int round,
    double seconds,
    double requestsPerSecond,
    double entriesPerSecond,
    long conflicts,
    Map<String, Long> failures,
    long closedByServer,
    Percentiles service,
    Percentiles corrected,
    double clientCpuSeconds,
    @Nullable Double serverCpuSeconds,
    @Nullable Long serverResidentBytes) {
  /*
   * Coordinated omission: a connection that waits for a slow response does not send what users who do
   * not wait would have sent, so a stall of a second is one slow request where they would have seen
   * many. The service times say what they say; the corrected ones add, for each response that took
   * longer than the mean interval between the responses of its connection, those that would have been
   * due meanwhile.
   */

  static LoadResult of(
      int round,
      MeasurementWindow window,
      int entriesPerRequest,
      List<ConnectionStatistics> tallies,
      CpuTimes used,
      @Nullable Long serverResidentBytes) {
    Histogram service = ConnectionStatistics.newHistogram();
    Histogram corrected = ConnectionStatistics.newHistogram();
    Map<String, Long> failures = new TreeMap<>();
    long good = 0;
    long conflicts = 0;
    long closedByServer = 0;
    for (ConnectionStatistics tally : tallies) {
      service.add(tally.serviceTimes());
      corrected.add(corrected(tally, window));
      tally.failures().forEach((how, count) -> failures.merge(how, count, Long::sum));
      good += tally.goodInTime();
      conflicts += tally.conflicts();
      closedByServer += tally.closedByServer();
    }
    double seconds = window.lengthNanos() / (double) MeasurementWindow.NANOS_PER_SECOND;
    return new LoadResult(
        tallies.size(),
        round,
        seconds,
        good / seconds,
        good * entriesPerRequest / seconds,
        conflicts,
        failures,
        closedByServer,
        Percentiles.of(service),
        Percentiles.of(corrected),
        used.clientSeconds(),
        used.serverSeconds(),
        serverResidentBytes);
  }

  private static Histogram corrected(ConnectionStatistics tally, MeasurementWindow window) {
    long intervalNanos = window.lengthNanos() / Math.max(1, tally.goodInTime());
    return tally.serviceTimes().copyCorrectedForCoordinatedOmission(intervalNanos);
  }

  long failed() {
    return failures.values().stream().mapToLong(Long::longValue).sum();
  }
}

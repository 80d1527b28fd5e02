package io.varve.bench.worker;

import io.varve.bench.measure.Figure;
import io.varve.bench.measure.Round;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The response of a worker to a {@link WorkerRequest}.
 *
 * @param result what the command promises, or null if it failed
 * @param error why it failed, or null
 */
public record WorkerResponse(@Nullable JsonNode result, @Nullable String error) {
  /**
   * A round. Workers of earlier builds respond in this form too, so it must not change.
   *
   * @param flushedPerSecond of a bulk round only
   * @param latency of increments only
   */
  record Measured(
      double seconds,
      double perSecond,
      @Nullable Double startedOverPerSecond,
      @Nullable Double flushedPerSecond,
      @Nullable Latency latency) {

    Round toRound(int threads) {
      if (latency == null) {
        return new Round(threads, flushedPerSecond * seconds, seconds)
            .with(Figure.PER_SECOND, perSecond)
            .with(Figure.FLUSHED_PER_SECOND, flushedPerSecond);
      }
      return new Round(threads, perSecond * seconds, seconds)
          .with(Figure.STARTED_OVER_PER_SECOND, startedOverPerSecond)
          .with(Figure.P50_US, latency.p50Micros)
          .with(Figure.P99_US, latency.p99Micros)
          .with(Figure.P999_US, latency.p999Micros)
          .with(Figure.MAX_US, latency.maxMicros);
    }
  }

  /** The percentiles of transactions, including their attempts that failed. */
  record Latency(double p50Micros, double p99Micros, double p999Micros, double maxMicros) {}

  /** It is done. */
  public record Done() {}

  /** A store is open. */
  public record Opened(Map<String, String> settings) {}

  /** The sum of all counters. */
  public record Total(long sum) {}
}

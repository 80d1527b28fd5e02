package io.varve.etcd.server;

import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.varve.etcd.watch.WatchLimits;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** The metrics of the API; see docs/reference/metrics.md. Thread-safe. */
final class EtcdMeters {
  private static final List<Status.Code> CODES =
      List.of(
          Status.Code.INVALID_ARGUMENT,
          Status.Code.NOT_FOUND,
          Status.Code.FAILED_PRECONDITION,
          Status.Code.OUT_OF_RANGE,
          Status.Code.UNAUTHENTICATED,
          Status.Code.PERMISSION_DENIED,
          Status.Code.RESOURCE_EXHAUSTED,
          Status.Code.UNAVAILABLE,
          Status.Code.INTERNAL,
          Status.Code.UNKNOWN);

  private static final Duration[] BOUNDS =
      LongStream.of(
              500, 1_000, 2_500, 5_000, 10_000, 25_000, 100_000, 250_000, 1_000_000, 5_000_000)
          .mapToObj(micros -> Duration.of(micros, ChronoUnit.MICROS))
          .toArray(Duration[]::new);

  private final Map<Method, Timer> calls = new EnumMap<>(Method.class);
  private final Map<Status.Code, Counter> errors = new EnumMap<>(Status.Code.class);
  private final Counter events;

  EtcdMeters(MeterRegistry registry, WatchLimits watches, Keyspaces keyspaces) {
    for (Method method : Method.values()) {
      calls.put(
          method,
          Timer.builder("varve.etcd.calls")
              .tag("method", method.label())
              .description(
                  "Duration of calls to the etcd API, except watches; each keep-alive"
                      + " counts as a call")
              .serviceLevelObjectives(BOUNDS)
              .register(registry));
    }
    for (Status.Code code : CODES) {
      errors.put(
          code,
          Counter.builder("varve.etcd.errors")
              .tag("code", code.name().toLowerCase(Locale.ROOT))
              .description("Calls of the etcd API that ended with an error, by gRPC status")
              .register(registry));
    }
    events =
        Counter.builder("varve.etcd.events")
            .description("Events sent to watches of the etcd API")
            .register(registry);
    Gauge.builder("varve.etcd.watches", watches::watches)
        .description("Open watches of the etcd API")
        .register(registry);
    Gauge.builder("varve.etcd.leases", keyspaces::leaseCount)
        .description("Number of leases of the etcd API; 0 on a follower")
        .register(registry);
  }

  void recordCall(Method method, long nanos) {
    Objects.requireNonNull(calls.get(method)).record(nanos, TimeUnit.NANOSECONDS);
  }

  /**
   * Counts an error. A client that disconnects is not counted. Corruption is counted as internal,
   * and codes without a label of their own are counted as unknown.
   */
  void recordError(Status.Code code) {
    if (code != Status.Code.CANCELLED) {
      Status.Code other =
          code == Status.Code.DATA_LOSS ? Status.Code.INTERNAL : Status.Code.UNKNOWN;
      Objects.requireNonNull(errors.get(errors.containsKey(code) ? code : other)).increment();
    }
  }

  void recordEvents(int count) {
    events.increment(count);
  }
}

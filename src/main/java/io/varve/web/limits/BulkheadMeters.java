package io.varve.web.limits;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.springframework.stereotype.Component;

/**
 * Gauges of running and waiting calls, of the work pools, and of the bytes that requests hold, each
 * with its limit.
 */
@Component
record BulkheadMeters(Bulkheads bulkheads, ByteBudget bytes, WorkPools pools)
    implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    var classes = new Gauges<>(registry, "class", bulkheads.limits());
    classes.add("varve.inflight", Bulkhead::running, "Running calls");
    classes.add("varve.inflight.waiting", Bulkhead::waiting, "Queued calls");
    classes.add("varve.inflight.limit", Bulkhead::maxRunning, "Calls that may run at a time");
    var threads = new Gauges<>(registry, "pool", pools.pools());
    threads.add("varve.pool.running", WorkPool::running, "Running tasks");
    gauge("varve.inflight", bytes, ByteBudget::held, "Heap used by request and response bodies")
        .baseUnit("bytes")
        .register(registry);
    gauge(
            "varve.inflight.max",
            bytes,
            ByteBudget::maxBytes,
            "Heap that request and response bodies may use")
        .baseUnit("bytes")
        .register(registry);
  }

  /** Registers a gauge for each of {@code sources}, whose names are the values of {@code tag}. */
  private record Gauges<T>(MeterRegistry registry, String tag, Map<String, T> sources) {
    void add(String name, ToDoubleFunction<T> value, String description) {
      sources.forEach(
          (kind, source) ->
              gauge(name, source, value, description + ", by " + tag)
                  .tag(tag, kind)
                  .register(registry));
    }
  }

  private static <T> Gauge.Builder<T> gauge(
      String name, T of, ToDoubleFunction<T> value, String description) {
    return Gauge.builder(name, of, value).description(description);
  }
}

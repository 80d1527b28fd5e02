package io.varve.web.limits;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.function.ToDoubleFunction;
import org.springframework.stereotype.Component;

/**
 * Gauges of running and waiting calls, of the work pools, and of the bytes that requests hold, each
 * with its limit.
 */
@Component
final class BulkheadMeters implements MeterBinder {
  private final Bulkheads bulkheads;
  private final ByteBudget bytes;
  private final WorkPools pools;

  BulkheadMeters(Bulkheads bulkheads, ByteBudget bytes, WorkPools pools) {
    this.bulkheads = bulkheads;
    this.bytes = bytes;
    this.pools = pools;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    bulkheads
        .limits()
        .forEach(
            (kind, limit) -> {
              gauge("varve.inflight", limit, Bulkhead::running, "Running calls, by class")
                  .tag("class", kind)
                  .register(registry);
              gauge("varve.inflight.waiting", limit, Bulkhead::waiting, "Queued calls, by class")
                  .tag("class", kind)
                  .register(registry);
              gauge(
                      "varve.inflight.limit",
                      limit,
                      Bulkhead::maxRunning,
                      "Calls that may run at a time, by class")
                  .tag("class", kind)
                  .register(registry);
            });
    pools
        .pools()
        .forEach(
            (name, pool) -> {
              gauge("varve.pool.running", pool, WorkPool::running, "Tasks that run, by pool")
                  .tag("pool", name)
                  .register(registry);
              gauge(
                      "varve.pool.waiting",
                      pool,
                      WorkPool::waiting,
                      "Tasks that wait for a thread, by pool")
                  .tag("pool", name)
                  .register(registry);
              gauge(
                      "varve.pool.threads",
                      pool,
                      WorkPool::threads,
                      "Maximum number of threads, by pool")
                  .tag("pool", name)
                  .register(registry);
            });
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

  private static <T> Gauge.Builder<T> gauge(
      String name, T of, ToDoubleFunction<T> value, String description) {
    return Gauge.builder(name, of, value).description(description);
  }
}

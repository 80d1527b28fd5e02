package io.varve.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Registers meters that have the same tags and the same unit. */
record Meters(MeterRegistry registry, Tags tags, @Nullable String unit) {
  static final double MS_PER_SECOND = 1e3;
  static final double NANOS_PER_SECOND = 1e9;

  Meters(MeterRegistry registry) {
    this(registry, Tags.empty(), null);
  }

  /** Returns a value of the last reading, which is NaN before the first reading. */
  static <T> DoubleSupplier of(Supplier<@Nullable T> reading, ToDoubleFunction<T> value) {
    return () -> {
      T seen = reading.get();
      return seen == null ? Double.NaN : value.applyAsDouble(seen);
    };
  }

  Meters tag(String key, String value) {
    return new Meters(registry, tags.and(key, value), unit);
  }

  Meters tag(String key, Enum<?> value) {
    return tag(key, value.name().toLowerCase(Locale.ROOT));
  }

  Meters bytes() {
    return new Meters(registry, tags, "bytes");
  }

  Meters seconds() {
    return new Meters(registry, tags, "seconds");
  }

  void gauge(String name, String help, DoubleSupplier value) {
    Gauge.builder(name, value::getAsDouble)
        .tags(tags)
        .baseUnit(unit)
        .description(help)
        .register(registry);
  }

  /** Registers a gauge that is 1 while a condition holds, and otherwise 0. */
  void flag(String name, String help, BooleanSupplier holds) {
    gauge(name, help, () -> holds.getAsBoolean() ? 1 : 0);
  }

  void counter(String name, String help, DoubleSupplier total) {
    // Micrometer refers to the object weakly, so the object must live as long as the meter.
    FunctionCounter.builder(name, registry, _ -> total.getAsDouble())
        .tags(tags)
        .baseUnit(unit)
        .description(help)
        .register(registry);
  }

  Counter counter(String name, String help) {
    return Counter.builder(name).tags(tags).baseUnit(unit).description(help).register(registry);
  }

  Timer timer(String name, String help, Duration[] bounds) {
    return Timer.builder(name)
        .tags(tags)
        .description(help)
        .serviceLevelObjectives(bounds)
        .register(registry);
  }

  DistributionSummary summary(String name, String help, double[] bounds) {
    return DistributionSummary.builder(name)
        .tags(tags)
        .description(help)
        .serviceLevelObjectives(bounds)
        .register(registry);
  }
}

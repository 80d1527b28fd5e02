package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.mirror.Mirror;
import io.varve.mirror.MirrorRegistry;
import io.varve.mirror.MirrorState;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToLongFunction;

/**
 * Meters of all mirrors of this store together; {@code GET /v1/admin/mirrors} reports each of them.
 */
public record MirrorMeters(MirrorRegistry mirrors) implements MeterBinder {
  private static final double MS_PER_SECOND = 1000;

  /** The states that last until an operator resumes the mirror. */
  private static final Set<MirrorState> SUSPENDED =
      EnumSet.of(MirrorState.PAUSED, MirrorState.BLOCKED);

  @Override
  public void bindTo(MeterRegistry registry) {
    for (MirrorState state : MirrorState.values()) {
      Gauge.builder("varve.mirrors", mirrors, all -> count(all, state))
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .description("Mirrors of this store, by state")
          .register(registry);
    }
    Gauge.builder("varve.mirror.lag", mirrors, MirrorMeters::lagSeconds)
        .baseUnit("seconds")
        .description(
            "Largest lag of a mirror behind its source; paused and blocked mirrors"
                + " are not counted")
        .register(registry);
    FunctionCounter.builder("varve.mirror.commits", mirrors, all -> sum(all, Mirror::commits))
        .description("Commits that mirrors have applied from their sources")
        .register(registry);
    FunctionCounter.builder("varve.mirror.changes", mirrors, all -> sum(all, Mirror::changes))
        .description("Key changes that mirrors have applied from their sources")
        .register(registry);
  }

  private static long count(MirrorRegistry mirrors, MirrorState state) {
    return state == MirrorState.DISABLED
        ? mirrors.disabled().size()
        : mirrors.all().stream().filter(each -> each.state() == state).count();
  }

  private static long sum(MirrorRegistry mirrors, ToLongFunction<Mirror> value) {
    return mirrors.all().stream().mapToLong(value).sum();
  }

  private static double lagSeconds(MirrorRegistry mirrors) {
    return mirrors.all().stream()
            .filter(each -> !SUSPENDED.contains(each.state()))
            .mapToLong(Mirror::lagMs)
            .max()
            .orElse(0)
        / MS_PER_SECOND;
  }
}

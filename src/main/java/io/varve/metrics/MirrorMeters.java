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
 * Meters of all followers of this store together; {@code GET /v1/admin/sync} reports each of them.
 */
public final class MirrorMeters implements MeterBinder {
  private static final double MS_PER_SECOND = 1000;

  /** The states that last until an operator resumes the follower. */
  private static final Set<MirrorState> RESTING =
      EnumSet.of(MirrorState.PAUSED, MirrorState.BLOCKED);

  private final MirrorRegistry followers;

  public MirrorMeters(MirrorRegistry followers) {
    this.followers = followers;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (MirrorState state : MirrorState.values()) {
      Gauge.builder("varve.followers", followers, all -> count(all, state))
          .tag("state", state.name().toLowerCase(Locale.ROOT))
          .description("Ranges of this store that follow another one")
          .register(registry);
    }
    Gauge.builder("varve.sync.lag", followers, MirrorMeters::lagSeconds)
        .baseUnit("seconds")
        .description("How far the last follower is behind its source; those that rest aside")
        .register(registry);
    FunctionCounter.builder("varve.sync.commits", followers, all -> sum(all, Mirror::commits))
        .description("Commits of other stores that were applied")
        .register(registry);
    FunctionCounter.builder("varve.sync.changes", followers, all -> sum(all, Mirror::changes))
        .description("Keys that these commits changed")
        .register(registry);
  }

  private static long count(MirrorRegistry followers, MirrorState state) {
    return state == MirrorState.DISABLED
        ? followers.disabled().size()
        : followers.all().stream().filter(each -> each.state() == state).count();
  }

  private static long sum(MirrorRegistry followers, ToLongFunction<Mirror> value) {
    return followers.all().stream().mapToLong(value).sum();
  }

  private static double lagSeconds(MirrorRegistry followers) {
    return followers.all().stream()
            .filter(each -> !RESTING.contains(each.state()))
            .mapToLong(Mirror::lagMs)
            .max()
            .orElse(0)
        / MS_PER_SECOND;
  }
}

package io.varve.metrics;

import static io.varve.metrics.Meters.MS_PER_SECOND;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.mirror.Mirror;
import io.varve.mirror.MirrorRegistry;
import io.varve.mirror.MirrorState;
import java.util.EnumSet;
import java.util.Set;

/**
 * Meters of all mirrors of this store together; {@code GET /v1/admin/mirrors} reports each of them.
 */
public record MirrorMeters(MirrorRegistry mirrors) implements MeterBinder {

  /** The states that last until an operator resumes the mirror. */
  private static final Set<MirrorState> SUSPENDED =
      EnumSet.of(MirrorState.PAUSED, MirrorState.BLOCKED);

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    for (MirrorState state : MirrorState.values()) {
      Meters ofState = meters.tag("state", state);
      ofState.gauge("varve.mirrors", "Mirrors of this store, by state", () -> count(state));
    }
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.mirror.lag",
        "Largest lag of a mirror behind its source; paused and blocked mirrors are not counted",
        () -> lagMs() / MS_PER_SECOND);
    meters.counter(
        "varve.mirror.commits",
        "Commits that mirrors have applied from their sources",
        () -> mirrors.all().stream().mapToLong(Mirror::commits).sum());
    meters.counter(
        "varve.mirror.changes",
        "Key changes that mirrors have applied from their sources",
        () -> mirrors.all().stream().mapToLong(Mirror::changes).sum());
  }

  private long count(MirrorState state) {
    return state == MirrorState.DISABLED
        ? mirrors.disabled().size()
        : mirrors.all().stream().filter(each -> each.state() == state).count();
  }

  private long lagMs() {
    return mirrors.all().stream()
        .filter(each -> !SUSPENDED.contains(each.state()))
        .mapToLong(Mirror::lagMs)
        .max()
        .orElse(0);
  }
}

package io.varve.bench.soak.store;

import java.time.Duration;

/**
 * How often what happens, from how long it all takes: a run of a minute sees what one of a day
 * does.
 *
 * @param sampling between two samples
 * @param flush between flushes
 * @param prune between prunes
 * @param keepAge how long the past can be read
 * @param logAge how long the log is kept
 * @param outcomes how long the outcome of a transaction is kept
 * @param checkpoint between checkpoints
 * @param restart between restarts
 * @param compressed whether an hour has the maintenance of a day
 */
public record SoakPlan(
    Duration sampling,
    Duration flush,
    Duration prune,
    Duration keepAge,
    Duration logAge,
    Duration outcomes,
    Duration checkpoint,
    Duration restart,
    boolean compressed) {
  private static final int HOURS_OF_A_DAY = 24;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  public static SoakPlan of(Duration duration) {
    return new SoakPlan(
        part(duration, 60, SECOND, MINUTE),
        part(duration, 30, SECOND, MINUTE),
        part(duration, 30, SECOND, MINUTE),
        part(duration, 10, Duration.ofSeconds(6), Duration.ofMinutes(5)),
        part(duration, 10, Duration.ofSeconds(6), Duration.ofHours(1)),
        part(duration, 10, Duration.ofSeconds(6), Duration.ofMinutes(10)),
        part(duration, 10, Duration.ofSeconds(5), Duration.ofMinutes(15)),
        part(duration, 4, Duration.ofSeconds(10), Duration.ofHours(1)),
        false);
  }

  /** The same with the maintenance of a day in each hour. Samples and restarts stay as they are. */
  public SoakPlan compress() {
    SoakPlan day = of(Duration.ofDays(1));
    return new SoakPlan(
        sampling,
        day.flush.dividedBy(HOURS_OF_A_DAY),
        day.prune.dividedBy(HOURS_OF_A_DAY),
        day.keepAge.dividedBy(HOURS_OF_A_DAY),
        day.logAge.dividedBy(HOURS_OF_A_DAY),
        day.outcomes.dividedBy(HOURS_OF_A_DAY),
        day.checkpoint.dividedBy(HOURS_OF_A_DAY),
        restart,
        true);
  }

  /** The same with another time between samples. */
  public SoakPlan sampling(Duration changed) {
    return new SoakPlan(
        changed, flush, prune, keepAge, logAge, outcomes, checkpoint, restart, compressed);
  }

  private static Duration part(Duration whole, int divisor, Duration least, Duration most) {
    Duration part = whole.dividedBy(divisor);
    if (part.compareTo(least) < 0) {
      return least;
    }
    return part.compareTo(most) > 0 ? most : part;
  }
}

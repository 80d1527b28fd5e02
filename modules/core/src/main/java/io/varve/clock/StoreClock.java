package io.varve.clock;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The clock with which the store timestamps commits and decides what has expired. This clock starts
 * at the time of the system clock, advances with the monotonic clock, and slews toward the system
 * clock by at most 1 ms per second. A step of the system clock therefore shortens no duration by
 * more than 0.1 %. Thread-safe.
 */
public final class StoreClock implements InstantSource {
  /*
   * A step is not followed even if it lasts. Deadlines are stored as times of day, so following the
   * step at any later moment would end the leases that were granted just before that moment. And
   * one machine cannot tell a clock that was corrected from a clock that went wrong. That decision
   * takes an operator, who restarts the service, or the other nodes of a cluster: see stepToSystem.
   */
  private static final Logger log = LoggerFactory.getLogger(StoreClock.class);

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long MICROS_PER_MS = 1_000;
  private static final long MICROS_PER_SECOND = 1_000_000;

  private static final long SLEW_EVERY_MICROS = MICROS_PER_SECOND;

  /** The time that passes for each microsecond of correction. */
  private static final long MICROS_PER_CORRECTION = 1_000;

  /**
   * The largest correction at a time, so that a long period in which the clock is not read does not
   * result in a step.
   */
  private static final long MAX_CORRECTION_MICROS = 10_000;

  /** The smallest step of the system clock that is logged. */
  private static final long STEP_MICROS = MICROS_PER_SECOND;

  private static final int SAMPLES = 3;

  private final InstantSource system;
  private final LongSupplier nanoTime;
  private final long startNanos;
  private final @Nullable ClockFile file;
  private final ReentrantLock adjusting = new ReentrantLock();

  /** Replaced under {@link #adjusting}, read without it. */
  private volatile Adjustment last;

  /**
   * A comparison with the system clock. An origin is the time that a clock implies for the start of
   * this object, in microseconds since 1970; it is constant while the clock runs evenly.
   *
   * @param uptimeMicros when the comparison was made
   */
  private record Adjustment(long uptimeMicros, long originMicros, long systemOriginMicros) {}

  /** Starts a clock that knows no earlier run, and so has no {@link ClockGap}. */
  public StoreClock(InstantSource system, LongSupplier nanoTime) {
    this(system, nanoTime, null);
  }

  /**
   * Starts at the time of {@code system}; {@code nanoTime} is the monotonic clock.
   *
   * @param dataDirectory the directory of the store, which tells when the store last ran
   */
  public StoreClock(InstantSource system, LongSupplier nanoTime, @Nullable Path dataDirectory) {
    this.system = system;
    this.nanoTime = nanoTime;
    this.startNanos = nanoTime.getAsLong();
    long origin = systemOriginMicros();
    this.last = new Adjustment(0, origin, origin);
    this.file = dataDirectory == null ? null : new ClockFile(dataDirectory, origin / MICROS_PER_MS);
  }

  /**
   * Returns the gap in doubt. The doubt lasts while the system clock is set back behind its end.
   */
  ClockGap gap(Duration doubt) {
    return file == null
        ? ClockGap.NONE
        : file.gap(doubt, () -> Math.min(millis(), system.millis()));
  }

  /** Lets the next start know that the store has run until now. Writes a file once a minute. */
  public void noteRunning() {
    if (file != null) {
      file.noteRunning(millis());
    }
  }

  /**
   * Returns the system clock, including its steps. Use the system clock for times that are compared
   * outside the store: the times of credentials, of audit records, and of timestamps in metrics.
   */
  public InstantSource system() {
    return system;
  }

  @Override
  public Instant instant() {
    return Instant.EPOCH.plus(micros(), ChronoUnit.MICROS);
  }

  @Override
  public long millis() {
    return Math.floorDiv(micros(), MICROS_PER_MS);
  }

  /** Returns how far the system clock is ahead of this one; negative if it is behind. */
  public long offsetMs() {
    return (systemOriginMicros() - last.originMicros) / MICROS_PER_MS;
  }

  /**
   * Steps this clock to the system clock, provided that the offset is still about {@code
   * confirmedOffsetMs}, which the caller has found to be right. Returns whether the clock was
   * stepped.
   */
  public boolean stepToSystem(long confirmedOffsetMs) {
    adjusting.lock();
    try {
      long origin = systemOriginMicros();
      if (Math.abs(origin - last.originMicros - confirmedOffsetMs * MICROS_PER_MS) > STEP_MICROS) {
        return false;
      }
      long uptime = uptimeMicros();
      if (file != null) { // before the step, so that nothing expires in between
        file.noteJump(
            (last.originMicros + uptime) / MICROS_PER_MS, (origin + uptime) / MICROS_PER_MS);
      }
      last = new Adjustment(uptime, origin, origin);
      return true;
    } finally {
      adjusting.unlock();
    }
  }

  private long micros() {
    long uptime = uptimeMicros();
    if (uptime - last.uptimeMicros >= SLEW_EVERY_MICROS && adjusting.tryLock()) {
      try {
        slew();
      } finally {
        adjusting.unlock();
      }
    }
    return last.originMicros + uptime;
  }

  private void slew() {
    Adjustment before = last;
    long uptime = uptimeMicros();
    long systemOrigin = systemOriginMicros();
    long offset = systemOrigin - before.originMicros;
    long most =
        Math.clamp(
            (uptime - before.uptimeMicros) / MICROS_PER_CORRECTION, 0, MAX_CORRECTION_MICROS);
    last =
        new Adjustment(uptime, before.originMicros + Math.clamp(offset, -most, most), systemOrigin);
    if (Math.abs(systemOrigin - before.systemOriginMicros) > STEP_MICROS) {
      logStep(offset);
    }
  }

  private static void logStep(long offsetMicros) {
    if (Math.abs(offsetMicros) <= STEP_MICROS) {
      log.info("The system clock agrees with the store's clock again");
      return;
    }
    log.warn(
        "The system clock has stepped, or the machine was suspended: it is now {} s {}"
            + " the store's clock, which does not follow steps. If the system clock is wrong,"
            + " correct it. If the system clock is right, restart the service, unless a"
            + " cluster confirms the new time; see \"Clocks\" in docs/operate/operations.md",
        Math.round((double) Math.abs(offsetMicros) / MICROS_PER_SECOND),
        offsetMicros > 0 ? "ahead of" : "behind");
  }

  /**
   * Samples the origin of the system clock several times and returns the highest sample, because a
   * pause between the readings of the two clocks lowers a sample.
   */
  private long systemOriginMicros() {
    long origin = Long.MIN_VALUE;
    for (int i = 0; i < SAMPLES; i++) {
      Instant now = system.instant();
      long systemMicros =
          now.getEpochSecond() * MICROS_PER_SECOND + now.getNano() / NANOS_PER_MICRO;
      origin = Math.max(origin, systemMicros - uptimeMicros());
    }
    return origin;
  }

  private long uptimeMicros() {
    return (nanoTime.getAsLong() - startNanos) / NANOS_PER_MICRO;
  }
}

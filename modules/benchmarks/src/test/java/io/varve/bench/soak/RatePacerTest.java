package io.varve.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How long a worker waits. */
final class RatePacerTest {
  private static final long MS = 1_000_000;

  @Test
  void timeOfTheWork_countsTowardsTheWait() {
    RatePacer pace = new RatePacer(10, 0);
    assertThat(pace.nextWaitNanos(0)).isEqualTo(100 * MS);
    assertThat(pace.nextWaitNanos(130 * MS)).isEqualTo(70 * MS);
  }

  @Test
  void afterAStall_oneSecondIsMadeUp() {
    RatePacer pace = new RatePacer(10, 0);
    assertThat(LongStream.generate(() -> pace.nextWaitNanos(60_000 * MS)).limit(11))
        .containsExactly(0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 100 * MS);
  }

  @Test
  void fullSpeed_neverWaits() {
    assertThat(new RatePacer(Double.POSITIVE_INFINITY, 5).nextWaitNanos(0)).isZero();
  }
}

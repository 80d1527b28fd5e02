package io.varve.web.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CallerTokenBucketsTest {
  private static final long TENTH = Duration.ofMillis(100).toNanos();

  /** About to overflow, as the system's may be. */
  private long now = Long.MAX_VALUE - TENTH;

  private final CallerTokenBuckets rate =
      new CallerTokenBuckets(10, Duration.ofSeconds(1), () -> now);

  @Test
  void tryTake_allowsTheBurstAndThenTheRate() {
    assertThat(rate.tryTake("a", 10)).isZero();
    assertThat(rate.tryTake("a", 1)).isEqualTo(TENTH);
    assertThat(rate.tryTake("a", 1)).as("a refusal costs nothing").isEqualTo(TENTH);
    assertThat(rate.tryTake("b", 1)).isZero();
    now += TENTH;
    assertThat(rate.tryTake("a", 1)).isZero();
    now += 1000 * TENTH;
    assertThat(rate.tryTake("a", 11)).as("no more is saved up").isEqualTo(TENTH);
  }

  @Test
  void take_leavesADebt() {
    assertThat(rate.take("a", 30)).isEqualTo(25 * TENTH);
    assertThat(rate.tryTake("a", 0)).isEqualTo(20 * TENTH);
  }

  @Test
  void tooManyCallers_shareABucketAndClearNoDebt() {
    var _ = rate.take("debtor", 100);
    for (int i = 1; i < CallerTokenBuckets.MAX_CALLERS; i++) {
      assertThat(rate.tryTake("caller" + i, 1)).isZero();
    }
    assertThat(rate.tryTake("late", 10)).isZero();
    assertThat(rate.tryTake("later", 10)).isPositive();
    now += TENTH;
    assertThat(rate.tryTake("later", 10)).isZero();
    assertThat(rate.tryTake("debtor", 1)).isPositive();
  }
}

package io.varve.backpressure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests for {@link WriteThrottle}, whose waits are recorded instead of spent. */
final class WriteThrottleTest {
  private final List<Long> waitsMs = new ArrayList<>();

  /** The sizes of further writes, each of which arrives while the earlier writes wait. */
  private final Queue<Long> arrivals = new ArrayDeque<>();

  private final WriteThrottle throttle = new WriteThrottle(this::record);

  private void record(long nanos) {
    waitsMs.add(Duration.ofNanos(nanos).toMillis());
    if (!arrivals.isEmpty()) {
      throttle.acquire(arrivals.remove());
    }
  }

  @Test
  void writers_shareTheRate_andWaitInProportionToTheirBytes() {
    throttle.setBytesPerSecond(1_000_000);
    arrivals.addAll(List.of(500_000L, 1_000L));

    throttle.acquire(500_000);
    throttle.acquire(1_000);

    assertThat(waitsMs).containsExactly(500L, 1_000L, 3L, 1L);
  }

  @Test
  void hugeWrite_waitsAtMostTwoSeconds() {
    throttle.setBytesPerSecond(1_000_000);

    throttle.acquire(64_000_000);

    assertThat(waitsMs).containsExactly(2_000L);
  }

  @Test
  void write_afterTheLimitIsLifted_doesNotWait() {
    throttle.setBytesPerSecond(1);
    throttle.setBytesPerSecond(WriteThrottle.UNLIMITED);

    throttle.acquire(64_000_000);

    assertThat(waitsMs).isEmpty();
  }
}

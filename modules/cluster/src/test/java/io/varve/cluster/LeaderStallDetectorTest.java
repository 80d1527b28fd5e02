package io.varve.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.LeaderStallDetector.Pending;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for {@link LeaderStallDetector}, with one check a second. */
final class LeaderStallDetectorTest {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private final LeaderStallDetector detector = new LeaderStallDetector(Duration.ofSeconds(1));

  @ParameterizedTest
  @CsvSource({"0, 3", "8388608, 7", "33554432, 19"})
  void entry_hasTimeByItsSize(long bytes, int seconds) {
    for (int i = 0; i < seconds; i++) {
      assertThat(detector.isStalled(new Pending(1, 7, bytes), LIMIT)).isFalse();
    }
    assertThat(detector.isStalled(new Pending(1, 7, bytes), LIMIT)).isTrue();
  }

  @Test
  void slowProgress_isNoStall() {
    for (int second = 0; second < 30; second++) {
      assertThat(detector.isStalled(new Pending(1, second / 3, 0), LIMIT)).isFalse();
    }
  }

  @Test
  void quietLeader_isNotStalled() {
    for (int second = 0; second < 30; second++) {
      assertThat(detector.isStalled(null, LIMIT)).isFalse();
    }
  }
}

package io.varve.backpressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.backpressure.WriteRules.Reading;
import io.varve.backpressure.WriteRules.Verdict;
import org.junit.jupiter.api.Test;

/** Tests for {@link WriteMonitorStats}. */
final class WriteMonitorStatsTest {
  private static final long GIB = 1L << 30;
  private static final WriteRules RULES = new WriteRules(0, 0, 64, 256, 16 * GIB, 64 * GIB);

  @Test
  void stallOfCompaction_isOneChange() {
    assertThat(stats(100, 0).hasChangedSince(stats(0, 0))).isTrue();
    assertThat(stats(110, 0).hasChangedSince(stats(100, 0))).isFalse();
  }

  @Test
  void pruneThatFallsBehindDuringAStall_isOneChange() {
    assertThat(stats(100, GIB).hasChangedSince(stats(100, 0))).isTrue();
    assertThat(stats(100, 2 * GIB).hasChangedSince(stats(100, GIB))).isFalse();
  }

  private static WriteMonitorStats stats(int level0Files, long pruneBacklogBytes) {
    var reading = new Reading(500 * GIB, 1_000 * GIB, 0, 0, level0Files, 0, 0, pruneBacklogBytes);
    return new WriteMonitorStats(RULES.evaluate(Verdict.OK, reading), reading, 0, 0, 0);
  }
}

package io.varve.web.reports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReportTableTest {
  private long nanos;
  private final ReportTable table = new ReportTable(() -> nanos, Integer.MAX_VALUE);

  private void report(String caller, int instance) {
    table.put(
        caller,
        caller,
        new ReportJson("pod-" + instance, List.of("a/"), ReportJson.State.APPLIED, 1L, 1L, null));
  }

  @Test
  void caller_isBounded_untilItsReportsExpire() {
    IntStream.range(0, ReportTable.MAX_PER_CALLER).forEach(i -> report("busy", i));
    assertThatThrownBy(() -> report("busy", -1)).hasMessageContaining("no room");
    nanos++;
    report("busy", 0);
    report("quiet", 0);

    nanos = ReportTable.TIME_TO_LIVE.toNanos();
    report("busy", -1);

    assertThat(table.list().rows())
        .extracting(ReportTable.Row::author)
        .containsExactly("busy", "quiet", "busy");
  }

  @Test
  void listing_isCompleteOnlyAfterARoundWithoutAGap() {
    for (int term = 0; term < 2; term++) {
      for (boolean isComplete : List.of(false, false, true)) {
        assertThat(table.list().isComplete()).isEqualTo(isComplete);
        nanos += ReportTable.ROUND.toNanos() / 2;
      }
      nanos += ReportTable.ROUND.toNanos();
    }
  }
}

package io.varve.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.varve.model.capacity.TableUsage;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests for {@link TableMeters}. */
final class TableMetersTest {
  private final AtomicLong used = new AtomicLong();
  private final TableUsage.Source source =
      () ->
          List.of(
              new TableUsage("a", 1, 5, "a.max"), new TableUsage("b", used.get(), 100, "b.max"));
  private final TableMeters meters = new TableMeters(List.of(source));

  @Test
  void gauges_followTheirTable() {
    var registry = new SimpleMeterRegistry();
    meters.bindTo(registry);
    used.set(7);

    assertThat(registry.get("varve.table.used").tag("table", "b").gauge().value()).isEqualTo(7);
    assertThat(registry.get("varve.table.limit").tag("table", "a").gauge().value()).isEqualTo(5);
  }

  @Test
  void warning_comesOnceEachTimeThatATableFills() {
    assertThat(LongStream.of(80, 81, 99, 75, 82, 69, 83).filter(this::warnsAt))
        .containsExactly(81L, 83L);
  }

  private boolean warnsAt(long now) {
    used.set(now);
    return !meters.warnOfFullTables().isEmpty();
  }
}

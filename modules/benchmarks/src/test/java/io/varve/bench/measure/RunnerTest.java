package io.varve.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the turns of the contenders, and the summary of their rounds. */
final class RunnerTest {

  private final Results results = new Results("a");

  private record Named(String name) implements Runner.Contender {}

  @ParameterizedTest
  @CsvSource({"FIXED, abcabcabc", "ROTATING, abcbcacab", "REVERSING, abccbaabc"})
  void run_givesTurnsInItsOrder_andDropsTheWarmUp(Runner.Order order, String expected)
      throws Exception {
    List<String> turns = new ArrayList<>();

    new Runner<>(List.of(new Named("a"), new Named("b"), new Named("c")), order, results)
        .run(
            1,
            2,
            "get",
            (contender, round) -> {
              turns.add(contender.name());
              return new Round(1, 10 + round, 1);
            });

    assertThat(String.join("", turns)).isEqualTo(expected);
    assertThat(results.of("get", 1, "b")).extracting(Round::operations).containsExactly(10.0, 11.0);
  }

  @Test
  void summary_hasBothRatios_andTheCostOfAllOperations() {
    List.of(100, 200, 900).forEach(rate -> results.add("get", "a", new Round(1, rate, 1)));
    List.of(50, 400, 50)
        .forEach(rate -> results.add("get", "b", new Round(1, rate, 1).withCpu(Figure.CPU_US, 1)));

    assertThat(results.summary().rows().getLast())
        .containsEntry("per_second", 50.0)
        .containsEntry("max_per_second", 400.0)
        .containsEntry("ratio", 4.0)
        .containsEntry("round_ratio", 2.0)
        .containsEntry("min_ratio", 0.5)
        .containsEntry("cpu_us", 6000.0);
  }

  @Test
  void ratio_usesTheSubjectAtTheSameThreads_orElseItsFastest() {
    results.add("put", "a", new Round(1, 100, 1));
    results.add("put", "a", new Round(2, 300, 1));
    results.add("put", "b", new Round(1, 50, 1));
    results.add("put", "b", new Round(8, 50, 1));

    assertThat(results.summary().rows())
        .extracting(row -> row.get("ratio"))
        .containsExactly(Double.NaN, Double.NaN, 2.0, 6.0);
  }

  @Test
  void pooledLatencies_showAStallOfOneRound() {
    for (long nanos : List.of(1000L, 2000L, 1000L)) {
      Histogram latencies = new Histogram(3);
      latencies.recordValue(nanos);
      results.add(
          "get", "a", new Round(1, 1, 1).withLatencies(latencies).withPooledLatencies(latencies));
    }

    assertThat(results.summary().rows().getFirst()).containsEntry("max_us", 2.0);
  }

  @Test
  void appendTo_writesOneHeader_andRefusesOtherColumns(@TempDir Path directory) throws IOException {
    Path csv = directory.resolve("rates.csv");

    new Table(List.of(Map.of("rate", 1234.5))).appendTo(csv);
    new Table(List.of(Map.of("rate", "a,b"))).appendTo(csv);

    assertThat(csv).hasContent("rate\n1234.5000\n\"a,b\"");
    assertThatIOException().isThrownBy(() -> new Table(List.of(Map.of("other", 1))).appendTo(csv));
  }
}

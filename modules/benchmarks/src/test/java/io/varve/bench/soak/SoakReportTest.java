package io.varve.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.bench.soak.store.MaintenanceCounts;
import io.varve.bench.soak.store.MemoryPart;
import io.varve.bench.soak.store.ResourceUsage;
import io.varve.bench.soak.store.SoakPlan;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;
import org.xml.sax.InputSource;

/** What a run leaves for its readers. */
final class SoakReportTest {
  private static final Latency LATENCY = new Latency(1_000, 100, 2_000, 30_000, 40_000);
  private static final ResourceUsage FIGURES =
      new ResourceUsage(
          1L << 20, 2L << 20, 30L, null, 5L, 60L, Map.of(MemoryPart.BLOCK_CACHE, 1L << 19));

  private static Sample sample(int second) {
    return new Sample(second, 1, 500, 2, 0, 0, LATENCY, FIGURES);
  }

  private static SoakPart part(List<String> wrongDetails, boolean ended) {
    Duration duration = Duration.ofSeconds(60);
    SoakSettings settings =
        new SoakSettings(
            duration,
            SoakPlan.of(duration).compress(),
            4,
            500,
            10_000,
            7,
            "soak/",
            SoakLimits.ONLY_CORRECTNESS);
    List<Sample> samples = List.of(sample(1), sample(2));
    var result =
        new SoakResult(
            "a store",
            settings,
            samples,
            Map.of(WorkKind.PUT, LATENCY),
            12,
            3,
            new TreeMap<>(Map.of()),
            List.of(),
            wrongDetails.size(),
            wrongDetails,
            2,
            MaintenanceCounts.NONE,
            null,
            new TreeMap<>(Map.of("mirror 1", 6L)),
            List.of(1L, 2L, 3L, 4L),
            ended);
    return new SoakPart(Map.of("java", "25"), result);
  }

  @Test
  void report_ofARunThatPassed() {
    String report = SoakReport.markdown(List.of(part(List.of(), true)), List.of("soak-memory.svg"));
    assertThat(report)
        .startsWith(
            "# Soak test: PASS; not judged: RSS slope, p99 drift, growth of native handles\n")
        .contains(
            "| duration | 00:00:02 |", "| maintenance | compressed", "| audits of mirror 1 | 6 |")
        .contains("| block cache | | 0.5 | | 0.5 |", "allocator | | 1.5 | | 1.5 |")
        .contains("| wrong responses | 0 | 0 | PASS |")
        .contains("| RSS slope | 0.00 MB/h | none | NOT JUDGED |")
        .contains("| java | 25 |")
        .contains("1 000 operations, 500 a second; 12 conflicts.")
        .contains("| blind put | 1 000 | 0.100 | 2.000 | 30.000 | 40.0 |")
        .contains("| checkpoints | skipped: this target makes none |")
        .contains("![soak-memory](soak-memory.svg)")
        .doesNotContain("## Wrong responses");
  }

  @Test
  void report_ofARunThatFailed_namesWhatWasWrong() {
    String report = SoakReport.markdown(List.of(part(List.of("bank total: 99"), true)), List.of());
    assertThat(report)
        .startsWith("# Soak test: FAIL\n")
        .contains("## Wrong responses\n\n1; the first of them:\n\n- `bank total: 99`");
  }

  @Test
  void savedParts_addUp_andAnEarlierFailureStays(@TempDir Path directory) throws Exception {
    List<SoakPart> parts = List.of(part(List.of("bank total: 99"), false), part(List.of(), true));
    SoakOutput.in(directory).save(0, parts.getFirst());
    SoakOutput output = SoakOutput.in(directory);
    output.save(1, parts.getLast());
    assertThat(output.parts()).isEqualTo(parts);
    assertThat(output.write())
        .content(StandardCharsets.UTF_8)
        .startsWith("# Soak test: FAIL\n")
        .contains("| all | 00:00:04 | 00:00:04 | 2 000 | 1 | 4 | 0 | 0 | 1 | 0 |")
        .contains("| duration | 00:00:02, then killed |");
    assertThat(Files.readAllLines(directory.resolve("soak-report.csv")).getLast())
        .startsWith("4.0,");
  }

  @Test
  void csvLine_leavesUnknownNumbersEmpty() {
    assertThat(SampleCsv.line(sample(2)))
        .isEqualTo("2.0,1.00,500,500.0,2,0,0,100,2000,30000,40000,1048576,2097152,30,,5,60\n");
  }

  @Test
  void charts_areSvgWithUnitsAndLines() throws Exception {
    Map<String, String> charts = SoakCharts.of(List.of(sample(1), sample(2)));
    assertThat(charts)
        .containsOnlyKeys(
            "soak-throughput.svg",
            "soak-latency.svg",
            "soak-memory.svg",
            "soak-disk.svg",
            "soak-handles.svg");
    for (String svg : charts.values()) {
      Element root =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(new InputSource(new StringReader(svg)))
              .getDocumentElement();
      assertThat(root.getTagName()).isEqualTo("svg");
      assertThat(root.getElementsByTagName("polyline").getLength()).isPositive();
      assertThat(svg).contains("seconds</text>");
    }
    assertThat(charts.get("soak-latency.svg")).contains(">ms</text>").contains(">p99.9</text>");
    assertThat(charts.get("soak-handles.svg")).doesNotContain("native objects");
  }
}

package io.varve.bench.soak;

import com.google.errorprone.annotations.FormatMethod;
import io.varve.bench.soak.store.MaintenanceCounts;
import io.varve.bench.soak.store.MemoryPart;
import io.varve.bench.soak.store.ResourceUsage;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Writes a result as Markdown. Pure. */
final class SoakReport {
  private static final double MICROS_PER_MS = 1_000;
  private static final double MEBIBYTE = 1 << 20;

  private static final String JUDGING =
      """
      The first sixth of a run, two samples at least, is its warm-up. RSS slope, p99 drift and \
      handles are judged from 20 samples of a second or more after it on; otherwise they are only \
      reported. The slope is the rise from the median of the third quarter to that of the last. \
      It passes only within its limit, in a run of an hour or more; a shorter run fails if memory \
      rises by 20 % in its second half. If less than half an hour is judged, the drift may exceed \
      its limit by two standard errors of the difference between the two medians.\
      """;

  private final StringBuilder text = new StringBuilder();
  private final String section;

  private SoakReport(String section) {
    this.section = section;
  }

  /**
   * The report.
   *
   * @param parts at least one
   * @param charts file names of the charts, which lie beside it
   */
  static String markdown(List<SoakPart> parts, Collection<String> charts) {
    SoakReport report = new SoakReport(parts.size() == 1 ? "##" : "###");
    report.add("# Soak test: %s\n\n", verdict(parts));
    if (parts.size() == 1) {
      report.appendPart(parts.getFirst());
    } else {
      report.appendSum(parts);
      for (int i = 0; i < parts.size(); i++) {
        report.add("## Part %d\n\n", i + 1);
        report.appendPart(parts.get(i));
      }
    }
    report.add("## Rules of the verdict\n\n%s\n\n## Charts\n\n", JUDGING);
    charts.forEach(chart -> report.add("![%s](%s)\n\n", chart.replace(".svg", ""), chart));
    return report.text.toString().stripTrailing() + "\n";
  }

  /** FAIL, or PASS with the points that no part could judge. */
  static String verdict(List<SoakPart> parts) {
    if (!SoakPart.arePassed(parts)) {
      return "FAIL";
    }
    List<Finding> all = parts.stream().flatMap(part -> part.result().findings().stream()).toList();
    Set<String> open = new LinkedHashSet<>(all.stream().map(Finding::name).toList());
    all.stream()
        .filter(each -> each.judgement() == Finding.Judgement.PASS)
        .forEach(each -> open.remove(each.name()));
    return open.isEmpty() ? "PASS" : "PASS; not judged: " + String.join(", ", open);
  }

  private void appendSum(List<SoakPart> parts) {
    add(
        "| Part | Time | Of it compressed | Operations | Kills | Restarts | Flushes | Prunes |"
            + " Wrong responses | Errors |\n"
            + "|---|%s\n",
        "---:|".repeat(9));
    for (int i = 0; i < parts.size(); i++) {
      appendSum(Integer.toString(i + 1), parts.subList(i, i + 1));
    }
    appendSum("all", parts);
    add(
        "\n"
            + "A kill ends the process of the test, and an embedded store with it. Such a part"
            + " counts up to its last sample. Trends are judged in each part alone.\n\n");
  }

  private void appendSum(String name, List<SoakPart> parts) {
    List<SoakPart> compressed =
        parts.stream().filter(part -> part.result().settings().plan().compressed()).toList();
    add("| %s | %s | %s |", name, clock(worked(parts)), clock(worked(compressed)));
    List<ToLongFunction<SoakResult>> columns =
        List.of(
            SoakResult::operations,
            each -> each.ended() ? 0 : 1,
            SoakResult::restarts,
            each -> each.maintenance().flushes(),
            each -> each.maintenance().prunes(),
            SoakResult::wrongResponses,
            SoakResult::errorCount);
    for (ToLongFunction<SoakResult> column : columns) {
      add(" %s |", number(parts.stream().map(SoakPart::result).mapToLong(column).sum()));
    }
    add("\n");
  }

  private static Duration worked(List<SoakPart> parts) {
    return parts.stream().map(part -> part.result().worked()).reduce(Duration.ZERO, Duration::plus);
  }

  private void appendPart(SoakPart part) {
    SoakResult result = part.result();
    if (result.ended() || !result.samples().isEmpty()) {
      appendVerdict(result);
    }
    appendRun(result, part.environment());
    appendWork(result);
    appendMaintenance(result);
    appendMemory(result.samples());
    appendDetails("Wrong responses", result.wrongResponses(), result.wrongDetails());
    appendDetails("Errors", result.errorCount(), result.errorDetails());
  }

  private void appendVerdict(SoakResult result) {
    add("| | Measured | Limit | Verdict | |\n|---|---:|---:|---|---|\n");
    for (Finding finding : result.findings()) {
      add(
          "| %s | %s | %s | %s | %s |\n",
          finding.name(),
          finding.measured(),
          finding.limit(),
          finding.judgement().name().replace('_', ' '),
          finding.note());
    }
    add("\n");
  }

  private void appendMemory(List<Sample> samples) {
    add(
        "%s Memory\n\n| Median in MiB, by quarter | 1 | 2 | 3 | 4 |\n|---|---:|---:|---:|---:|\n",
        section);
    appendMemory("resident (RSS)", samples, ResourceUsage::residentBytes);
    for (MemoryPart part : MemoryPart.values()) {
      appendMemory(part.title(), samples, figures -> figures.memory().get(part));
    }
    appendMemory(
        "the rest: libraries, threads, collector, allocator", samples, ResourceUsage::restBytes);
    add("\n");
  }

  private void appendMemory(
      String name, List<Sample> samples, Function<ResourceUsage, @Nullable Long> figure) {
    add("| %s |", name);
    for (int quarter = 1; quarter <= 4; quarter++) {
      var points =
          SoakVerdict.points(Trend.quarter(samples, quarter), each -> figure.apply(each.figures()));
      if (points.isEmpty()) {
        add(" |");
      } else {
        add(" %.1f |", SoakVerdict.median(points) / MEBIBYTE);
      }
    }
    add("\n");
  }

  private void appendRun(SoakResult result, Map<String, String> environment) {
    SoakSettings settings = result.settings();
    add("%s Run\n\n| | |\n|---|---|\n", section);
    row("target", result.target());
    row("duration", clock(result.worked()) + (result.ended() ? "" : ", then killed"));
    row(
        "pace",
        Double.isInfinite(settings.pace())
            ? "full speed"
            : number(Math.round(settings.pace())) + " operations a second");
    if (settings.plan().compressed()) {
      row(
          "maintenance",
          "compressed: 24 times as often as by default; the run is no longer for that");
    }
    row("threads", Integer.toString(settings.threads()));
    row("shared keys", number(settings.keys()));
    row("prefix of all keys", settings.prefix());
    row("seed", Long.toString(settings.seed()));
    environment.forEach(this::row);
    add("\n");
  }

  private void appendWork(SoakResult result) {
    long operations = result.operations();
    double seconds = result.samples().stream().mapToDouble(Sample::seconds).sum();
    add("%s Work\n\n", section);
    add(
        "%s operations, %s a second; %s conflicts.\n\n",
        number(operations),
        number(Math.round(seconds == 0 ? 0 : operations / seconds)),
        number(result.conflicts()));
    add("| Kind | Done | p50 ms | p99 ms | p99.9 ms | max ms |\n|---|---:|---:|---:|---:|---:|\n");
    result.kinds().forEach(this::appendKind);
    add("\n");
  }

  private void appendKind(WorkKind kind, Latency latency) {
    add(
        "| %s | %s | %.3f | %.3f | %.3f | %.1f |\n",
        kind.title(),
        number(latency.count()),
        latency.p50Micros() / MICROS_PER_MS,
        latency.p99Micros() / MICROS_PER_MS,
        latency.p999Micros() / MICROS_PER_MS,
        latency.maxMicros() / MICROS_PER_MS);
  }

  private void appendMaintenance(SoakResult result) {
    MaintenanceCounts maintenance = result.maintenance();
    CheckpointCounts checkpoints = result.checkpoints();
    add("%s Beside the work\n\n| | |\n|---|---|\n", section);
    row("restarts under load", number(result.restarts()));
    row("calls refused meanwhile", number(result.refusals()));
    row("flushes", number(maintenance.flushes()));
    row("prunes", number(maintenance.prunes()));
    row("versions pruned", number(maintenance.prunedVersions()));
    row("failed flushes and prunes", number(maintenance.failures()));
    row(
        "checkpoints",
        checkpoints == null
            ? "skipped: this target makes none"
            : checkpoints.created()
                + " made, "
                + checkpoints.verified()
                + " verified, "
                + checkpoints.deleted()
                + " deleted");
    result.copyAudits().forEach((copy, audits) -> row("audits of " + copy, number(audits)));
    add("\n");
  }

  private void appendDetails(String title, long count, Collection<String> details) {
    if (count == 0) {
      return;
    }
    add("%s %s\n\n%s; the first of them:\n\n", section, title, number(count));
    details.forEach(detail -> add("- `%s`\n", detail.replace('`', '\'').replace('\n', ' ')));
    add("\n");
  }

  private void row(String name, String value) {
    add("| %s | %s |\n", name, value);
  }

  private static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value).replace(',', ' ');
  }

  /** Hours, minutes and seconds. */
  static String clock(Duration duration) {
    return String.format(
        Locale.ROOT,
        "%02d:%02d:%02d",
        duration.toHours(),
        duration.toMinutesPart(),
        duration.toSecondsPart());
  }

  @FormatMethod
  private void add(String pattern, Object... arguments) {
    text.append(String.format(Locale.ROOT, pattern, arguments));
  }
}

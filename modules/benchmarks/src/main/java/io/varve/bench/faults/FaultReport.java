package io.varve.bench.faults;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What a run has found.
 *
 * @param rounds faults that happened
 * @param took how long it took
 * @param acknowledged writes
 * @param unknown writes whose outcome no client was told
 * @param reads reads that were right
 * @param awayMs how long writes were away after each fault of a kind, in milliseconds
 * @param wrong what should not have been
 */
public record FaultReport(
    int rounds,
    Duration took,
    long acknowledged,
    long unknown,
    long reads,
    Map<Fault, List<Long>> awayMs,
    List<String> wrong) {
  private static final int PERCENT = 100;

  /** As a page. */
  public String toMarkdown(String command) {
    StringBuilder page = new StringBuilder();
    page.append("# Faults in a group of three: ").append(wrong.isEmpty() ? "PASS" : "FAIL");
    page.append("\n\n`").append(command).append("`\n\n");
    page.append(
        String.format(
            Locale.ROOT,
            "%d faults in %d minutes. %,d writes were acknowledged, and none is lost or twice; the"
                + " outcome of %,d was not known to their clients. %,d reads saw what was"
                + " acknowledged before them.%n%n",
            rounds,
            took.toMinutes(),
            acknowledged,
            unknown,
            reads));
    wrong.forEach(each -> page.append("- **").append(each).append("**\n"));
    page.append("| Fault | Times | Writes were back after, median | 99 % | longest |\n");
    page.append("|---|---:|---:|---:|---:|\n");
    awayMs.forEach((fault, times) -> page.append(row(fault, times)));
    return page.toString();
  }

  private static String row(Fault fault, List<Long> times) {
    List<Long> sorted = times.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        "| %s | %d | %.1f s | %.1f s | %.1f s |%n",
        fault.label(),
        sorted.size(),
        seconds(sorted, PERCENT / 2),
        seconds(sorted, PERCENT - 1),
        seconds(sorted, PERCENT));
  }

  private static double seconds(List<Long> sorted, int percent) {
    int index = Math.min(sorted.size() - 1, sorted.size() * percent / PERCENT);
    return sorted.get(index) / 1000.0;
  }
}

package io.varve.faults.cluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param rounds the faults that were injected and repaired
 * @param took the duration of the run
 * @param load what the checking clients did; null if the run had none
 * @param wrong the responses and data that break a guarantee
 * @param outages the faults during or after which the cluster did not serve
 */
public record FaultReport(
    List<Round> rounds,
    Duration took,
    @Nullable Load load,
    List<String> wrong,
    List<String> outages) {
  private static final int MOST_LISTED = 20;

  /**
   * The availability during one fault.
   *
   * @param writesBack from the fault until all sound nodes accepted writes; null if it leaves no
   *     sound nodes, or they never did
   * @param allServe from the beginning of the repair until all nodes were ready and served
   * @param start the part of {@code allServe} until the restarted processes listened
   * @param longestWait of a probe for a response or an error; null in a quiet phase, which has none
   * @param terms that passed
   */
  public record Round(
      Fault fault,
      @Nullable Duration writesBack,
      Duration allServe,
      Duration start,
      @Nullable Duration longestWait,
      long terms) {
    String summary() {
      return "writes back %s, all serve %s (start %s), longest wait %s, terms +%s"
          .formatted(
              seconds(writesBack), seconds(allServe), seconds(start), seconds(longestWait), terms);
    }
  }

  /**
   * The counts of the checking clients.
   *
   * @param acknowledged writes
   * @param unknown writes without an idempotency key whose outcome their client never learned
   * @param retried writes with an idempotency key that succeeded only when they were sent again
   * @param reads that were correct
   * @param details further sentences, each after a space
   */
  public record Load(long acknowledged, long unknown, long retried, long reads, String details) {}

  /** Returns whether no guarantee was broken, and the cluster served whenever it had to. */
  public boolean isPass() {
    return wrong.isEmpty() && outages.isEmpty();
  }

  /** Returns the verdict and a table of the faults, for a run of this command. */
  public String toMarkdown(String command) {
    StringBuilder page = new StringBuilder();
    page.append("# Faults in a cluster: ").append(isPass() ? "PASS" : "FAIL");
    page.append("\n\n`").append(command).append("`\n\n");
    page.append(verdict()).append("\n\n");
    for (List<String> failures : List.of(wrong, outages)) {
      failures.stream().limit(MOST_LISTED).forEach(each -> page.append("- " + each + "\n"));
    }
    page.append(isPass() ? "" : "\n");
    page.append("| Fault | Times | Writes back, median | max | All serve, median | max");
    page.append(" | max without the start | Longest wait | Most terms |\n");
    page.append("|---|---:|---:|---:|---:|---:|---:|---:|---:|\n");
    rounds.stream()
        .collect(groupingBy(Round::fault, TreeMap::new, toList()))
        .forEach((fault, ofFault) -> page.append(row(fault, ofFault)));
    return page.toString();
  }

  private String verdict() {
    String run = rounds.size() + " faults in " + took.toSeconds() + " s";
    if (load == null) {
      return run + "; responses were not checked.";
    }
    return String.format(
        Locale.ROOT,
        "%s: **%s**. %,d writes were acknowledged, %,d of them after an idempotent retry; the"
            + " outcome of %,d more is unknown. %,d reads were correct.%s",
        run,
        wrong.isEmpty() ? "nothing lost, stale or doubled" : wrong.size() + " violations",
        load.acknowledged,
        load.retried,
        load.unknown,
        load.reads,
        load.details);
  }

  private static String row(Fault fault, List<Round> rounds) {
    List<Duration> writesBack = sorted(rounds, Round::writesBack);
    List<Duration> allServe = sorted(rounds, Round::allServe);
    return "| `%s` | %s | %s | %s | %s | %s | %s | %s | %s |\n"
        .formatted(
            fault,
            rounds.size(),
            median(writesBack),
            max(writesBack),
            median(allServe),
            max(allServe),
            max(sorted(rounds, round -> round.allServe.minus(round.start))),
            max(sorted(rounds, Round::longestWait)),
            rounds.stream().mapToLong(Round::terms).max().orElseThrow());
  }

  private static List<Duration> sorted(
      List<Round> rounds, Function<Round, @Nullable Duration> figure) {
    return rounds.stream()
        .<Duration>flatMap(round -> Stream.ofNullable(figure.apply(round)))
        .sorted()
        .toList();
  }

  private static String median(List<Duration> sorted) {
    return seconds(sorted.isEmpty() ? null : sorted.get(sorted.size() / 2));
  }

  private static String max(List<Duration> sorted) {
    return seconds(sorted.isEmpty() ? null : sorted.getLast());
  }

  private static String seconds(@Nullable Duration time) {
    return time == null ? "-" : String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1000.0);
  }
}

package io.varve.bench.servers;

import static io.varve.bench.servers.ServerResults.whole;

import io.varve.bench.measure.RoundStatistics;
import io.varve.bench.servers.CallLoop.Result;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Collects the rounds of a comparison, and reports their medians as Markdown tables. */
final class ClientResults {
  private final PrintStream out;

  /** The server whose rate is divided by the rate of each other server. */
  private final ServerSpec subject;

  private final Map<Row, List<Result>> rounds = new LinkedHashMap<>();

  private record Row(String workload, int threads, ServerSpec server) {}

  ClientResults(PrintStream out, ServerSpec subject) {
    this.out = out;
    this.subject = subject;
  }

  void add(ServerSpec server, String workload, int threads, Result result) {
    rounds.computeIfAbsent(new Row(workload, threads, server), _ -> new ArrayList<>()).add(result);
    out.printf(
        "%-8s %3s threads  %-16s %9s calls/s %7s client us  p50 | p99 | p99.9 | max: %s ms%n",
        workload,
        threads,
        server.name(),
        whole(result.rate()),
        whole(result.clientMicros()),
        latencyCells(List.of(result)));
  }

  void printMedians() {
    out.printf(
        "%n| Workload | Threads | Server | Calls/s | Range | %s / server | Range | Client us per"
            + " call | Errors |%n|---|--:|---|--:|--:|--:|--:|--:|--:|%n",
        subject.name());
    rounds.forEach(this::print);
  }

  void printLatencies() {
    out.printf("%n| Workload | Threads | Server | p50, ms | p99, ms | p99.9, ms | Maximum, ms |%n");
    out.println("|---|--:|---|--:|--:|--:|--:|");
    rounds.forEach(
        (row, all) ->
            out.printf(
                "| %s | %s | %s | %s |%n",
                row.workload(), row.threads(), row.server().name(), latencyCells(all)));
  }

  /** Takes the percentiles of the calls of all rounds, because a median would hide a rare stall. */
  private static String latencyCells(List<Result> all) {
    Histogram calls = new Histogram(all.getFirst().latencies());
    all.forEach(round -> calls.add(round.latencies()));
    return DoubleStream.of(50, 99, 99.9, 100)
        .map(percentile -> calls.getValueAtPercentile(percentile) / 1e6)
        .mapToObj(millis -> String.format(Locale.ROOT, "%.2f", millis))
        .collect(Collectors.joining(" | "));
  }

  boolean hasErrors() {
    return rounds.values().stream().flatMap(List::stream).anyMatch(round -> round.errors() > 0);
  }

  private void print(Row row, List<Result> all) {
    RoundStatistics rate = RoundStatistics.of(all, Result::rate);
    out.printf(
        "| %s | %s | %s | %s | %s to %s | %s | %s | %s |%n",
        row.workload(),
        row.threads(),
        row.server().name(),
        whole(rate.median()),
        whole(rate.min()),
        whole(rate.max()),
        row.server().equals(subject) ? "- | -" : ratioCells(row, all),
        whole(ServerResults.median(all, Result::clientMicros)),
        all.stream().mapToLong(Result::errors).sum());
  }

  /** Divides rates of the same round, because the speed of a machine drifts between rounds. */
  private String ratioCells(Row row, List<Result> all) {
    List<Result> ofSubject = rounds.get(new Row(row.workload(), row.threads(), subject));
    RoundStatistics ratio =
        RoundStatistics.of(
            IntStream.range(0, all.size()).boxed().toList(),
            round -> ofSubject.get(round).rate() / all.get(round).rate());
    return String.format(
        Locale.ROOT, "%.2f | %.2f to %.2f", ratio.median(), ratio.min(), ratio.max());
  }
}

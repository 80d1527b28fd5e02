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
import java.util.stream.IntStream;

/** Collects the rounds of {@link ClientsCommand}, and reports their medians as a Markdown table. */
final class ClientResults {
  private final PrintStream out;

  /** The server whose rate is divided by the rate of each other server. */
  private final ServerSpec subject;

  private final Map<Row, List<Result>> rounds = new LinkedHashMap<>();

  private record Row(ClientWorkload workload, int threads, ServerSpec server) {}

  ClientResults(PrintStream out, ServerSpec subject) {
    this.out = out;
    this.subject = subject;
  }

  void add(ServerSpec server, ClientWorkload workload, int threads, Result result) {
    rounds.computeIfAbsent(new Row(workload, threads, server), _ -> new ArrayList<>()).add(result);
    out.printf(
        "%-8s %3s threads  %-16s %9s calls/s %7s client us%n",
        workload, threads, server.name(), whole(result.rate()), whole(result.clientMicros()));
  }

  void printMedians() {
    out.printf(
        "%n| Workload | Threads | Server | Calls/s | Range | %s / server | Range | Client us per"
            + " call | Errors |%n|---|--:|---|--:|--:|--:|--:|--:|--:|%n",
        subject.name());
    rounds.forEach(this::print);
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

package io.varve.bench.measure;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The rounds of a run, and their summaries as rows of a {@link Table}. */
public final class Results {

  private record Series(String workload, int threads, String contender) {
    Map<String, Object> row() {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("workload", workload);
      row.put("threads", threads);
      row.put("contender", contender);
      return row;
    }
  }

  private final String subject;
  private final Map<Series, List<Round>> rounds = new LinkedHashMap<>();

  /** Creates results whose ratios divide the rate of {@code subject} by that of each other. */
  public Results(String subject) {
    this.subject = subject;
  }

  /** Adds a round, and prints it. */
  public void add(String workload, String contender, Round round) {
    rounds
        .computeIfAbsent(new Series(workload, round.threads(), contender), _ -> new ArrayList<>())
        .add(round);
    System.out.printf(
        "%-12s %3s threads  %-16s %s%n",
        workload,
        round.threads(),
        contender,
        round.cells().entrySet().stream()
            .map(cell -> cell.getKey() + "=" + Table.text(cell.getValue()))
            .collect(Collectors.joining(" ")));
  }

  public List<Round> of(String workload, int threads, String contender) {
    return rounds.get(new Series(workload, threads, contender));
  }

  public boolean hasErrors() {
    return rounds.values().stream().anyMatch(all -> Figure.ERRORS.of(all) > 0);
  }

  /** Returns a row for each round. */
  public Table eachRound() {
    Table table = new Table();
    rounds.forEach(
        (series, all) -> {
          for (int i = 0; i < all.size(); i++) {
            Map<String, Object> row = series.row();
            row.put("round", i + 1);
            row.putAll(all.get(i).cells());
            table.rows().add(row);
          }
        });
    return table;
  }

  /** Returns a row for each workload, number of threads and contender. */
  public Table summary() {
    Table table = new Table();
    rounds.forEach((series, all) -> table.rows().add(summary(series, all)));
    return table;
  }

  private Map<String, Object> summary(Series series, List<Round> all) {
    Map<String, Object> row = series.row();
    for (Figure figure :
        List.of(Figure.PER_SECOND, Figure.FLUSHED_PER_SECOND, Figure.SETTLED_CPU_US)) {
      row.put(figure.column(), figure.of(all));
      row.put("min_" + figure.column(), figure.in(all).min().orElseThrow());
      row.put("max_" + figure.column(), figure.in(all).max().orElseThrow());
      if (figure == Figure.PER_SECOND) {
        putRatios(row, all, ofSubject(series));
      }
    }
    row.putAll(Round.summary(all).cells());
    row.put("rounds", all.size());
    return row;
  }

  /** Also divides rates of the same round, because the speed of a machine drifts between rounds. */
  private static void putRatios(Map<String, Object> row, List<Round> all, List<Round> ofSubject) {
    double[] byRound =
        IntStream.range(0, Math.min(all.size(), ofSubject.size()))
            .mapToDouble(
                i -> ofSubject.get(i).get(Figure.PER_SECOND) / all.get(i).get(Figure.PER_SECOND))
            .toArray();
    row.put("ratio", Figure.PER_SECOND.of(ofSubject) / Figure.PER_SECOND.of(all));
    row.put("round_ratio", Figure.median(DoubleStream.of(byRound)));
    row.put("min_ratio", DoubleStream.of(byRound).min().orElse(Double.NaN));
    row.put("max_ratio", DoubleStream.of(byRound).max().orElse(Double.NaN));
    row.put(
        "flushed_ratio",
        Figure.FLUSHED_PER_SECOND.of(ofSubject) / Figure.FLUSHED_PER_SECOND.of(all));
  }

  /** Returns the subject's rounds with as many threads, or else its fastest; none for itself. */
  private List<Round> ofSubject(Series other) {
    return rounds.keySet().stream()
        .filter(each -> each.workload.equals(other.workload) && each.contender.equals(subject))
        .filter(_ -> !other.contender.equals(subject))
        .max(
            Comparator.comparing((Series each) -> each.threads == other.threads)
                .thenComparing(each -> Figure.PER_SECOND.of(rounds.get(each))))
        .map(rounds::get)
        .orElse(List.of());
  }
}

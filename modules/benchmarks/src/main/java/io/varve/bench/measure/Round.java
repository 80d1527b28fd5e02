package io.varve.bench.measure;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** The result of one measurement of one contender. */
public final class Round {

  private final int threads;
  private final double operations;
  private final Map<Figure, Double> figures = new EnumMap<>(Figure.class);
  private @Nullable Histogram pooledNanos;

  /** A round without its latencies, as JSON between processes. */
  public record Figures(int threads, double operations, Map<Figure, Double> figures) {
    public Round toRound() {
      Round round = new Round(threads, operations, Double.NaN);
      round.figures.putAll(figures);
      return round;
    }
  }

  public Round(int threads, double operations, double seconds) {
    this.threads = threads;
    this.operations = operations;
    with(Figure.SECONDS, seconds).with(Figure.PER_SECOND, operations / seconds);
  }

  public Figures toFigures() {
    return new Figures(threads, operations, figures);
  }

  public int threads() {
    return threads;
  }

  public double operations() {
    return operations;
  }

  /** Returns a figure, or NaN if it was not measured. */
  public double get(Figure figure) {
    return figures.getOrDefault(figure, Double.NaN);
  }

  /** Sets a figure, unless the value is NaN or infinite, as after a division by no operations. */
  public Round with(Figure figure, double value) {
    if (Double.isFinite(value)) {
      figures.put(figure, value);
    }
    return this;
  }

  /** Sets a figure to a processor time in microseconds for each operation. */
  public Round withCpu(Figure figure, double seconds) {
    return with(figure, seconds * 1e6 / operations);
  }

  public Round withLatencies(Histogram nanos) {
    return with(Figure.P50_US, nanos.getValueAtPercentile(50) / 1e3)
        .with(Figure.P99_US, nanos.getValueAtPercentile(99) / 1e3)
        .with(Figure.P999_US, nanos.getValueAtPercentile(99.9) / 1e3)
        .with(Figure.MAX_US, nanos.getMaxValue() / 1e3);
  }

  /** Makes a summary use the latencies of all rounds' calls, since a median hides a rare stall. */
  public Round withPooledLatencies(Histogram nanos) {
    pooledNanos = nanos;
    return this;
  }

  /** Returns the figures of several rounds together. */
  static Round summary(List<Round> rounds) {
    Round summary = new Round(rounds.getFirst().threads, 0, 0);
    for (Figure figure : Figure.values()) {
      summary.with(figure, figure.of(rounds));
    }
    if (rounds.getFirst().pooledNanos != null) {
      Histogram all = new Histogram(rounds.getFirst().pooledNanos);
      rounds.forEach(round -> all.add(round.pooledNanos));
      summary.withLatencies(all);
    }
    return summary;
  }

  /** Returns the figures that were measured, by their columns. */
  Map<String, Object> cells() {
    Map<String, Object> cells = new LinkedHashMap<>();
    figures.forEach((figure, value) -> cells.put(figure.column(), value));
    return cells;
  }
}

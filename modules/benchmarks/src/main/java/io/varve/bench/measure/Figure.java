package io.varve.bench.measure;

import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/** A quantity that a round can measure. Its name in lower case is its column in all reports. */
public enum Figure {
  /** Operations a second, up to the last acknowledgment. */
  PER_SECOND(Summary.MEDIAN),
  /** Entries a second, until all are where the store keeps them. */
  FLUSHED_PER_SECOND(Summary.MEDIAN),
  /** Attempts a second that had a conflict. */
  STARTED_OVER_PER_SECOND(Summary.MEDIAN),
  P50_US(Summary.MEDIAN),
  P99_US(Summary.MEDIAN),
  P999_US(Summary.MEDIAN),
  MAX_US(Summary.MEDIAN),
  /** The processor time of the server for an operation. */
  SERVER_CPU_US(Summary.MEDIAN),
  /** The processor time of the measuring process for an operation. */
  CLIENT_CPU_US(Summary.MEDIAN),
  /** The processor time of a worker for an operation, with the store's background work. */
  CPU_US(Summary.PER_OPERATION),
  /** The processor time of an operation, with all the maintenance that it causes. */
  SETTLED_CPU_US(Summary.MEDIAN),
  /** The bytes written to the disk for each byte of keys and values. */
  WRITTEN_PER_BYTE(Summary.PER_OPERATION),
  /** The bytes that compactions wrote for an operation. */
  COMPACTED_BYTES(Summary.PER_OPERATION),
  SST_MIB(Summary.LAST),
  RESIDENT_MIB(Summary.MEDIAN),
  /** The cores that the other clusters used during the measurement. */
  IDLE_CORES(Summary.MAX),
  READY_MS(Summary.MEDIAN),
  READY_RESIDENT_MIB(Summary.MEDIAN),
  SHARE_OF_WARM_RATE(Summary.MEDIAN),
  ERRORS(Summary.SUM),
  SECONDS(Summary.MEDIAN);

  private enum Summary {
    MEDIAN,
    /** The mean of all operations, since a median would miss the compactions of some rounds. */
    PER_OPERATION,
    LAST,
    MAX,
    SUM
  }

  private final Summary summary;

  Figure(Summary summary) {
    this.summary = summary;
  }

  String column() {
    return name().toLowerCase(Locale.ROOT);
  }

  DoubleStream in(List<Round> rounds) {
    return rounds.stream().mapToDouble(round -> round.get(this));
  }

  /** Returns the figure of several rounds together, or NaN if they lack it. */
  public double of(List<Round> rounds) {
    return switch (summary) {
      case MEDIAN -> median(in(rounds));
      case PER_OPERATION ->
          rounds.stream().mapToDouble(round -> round.get(this) * round.operations()).sum()
              / rounds.stream().mapToDouble(Round::operations).sum();
      case LAST -> rounds.getLast().get(this);
      case MAX -> in(rounds).max().orElseThrow();
      case SUM -> in(rounds).sum();
    };
  }

  static double median(DoubleStream values) {
    double[] sorted = values.filter(value -> !Double.isNaN(value)).sorted().toArray();
    return sorted.length == 0
        ? Double.NaN
        : (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}

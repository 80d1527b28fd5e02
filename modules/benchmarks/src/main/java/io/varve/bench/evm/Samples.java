package io.varve.bench.evm;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Repeated measurements of one figure. */
final class Samples {
  private final List<Double> sorted = new ArrayList<>();

  void add(double value) {
    sorted.add(value);
    Collections.sort(sorted);
  }

  /** Returns the median, and the least and the most in brackets. */
  @Override
  public String toString() {
    double median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    return String.format(
        Locale.ROOT, "%.2f [%.2f, %.2f]", median, sorted.getFirst(), sorted.getLast());
  }
}

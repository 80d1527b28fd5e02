package io.varve.bench.measure;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A figure over several rounds. */
public record RoundStatistics(double median, double min, double max) {

  /** The spread of a figure, or null if the rounds do not have it. */
  public static <T> @Nullable RoundStatistics of(
      List<T> rounds, Function<T, @Nullable Double> figure) {
    double[] sorted =
        rounds.stream()
            .map(figure)
            .filter(Objects::nonNull)
            .mapToDouble(Double::doubleValue)
            .sorted()
            .toArray();
    if (sorted.length == 0) {
      return null;
    }
    int middle = sorted.length / 2;
    double median =
        sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    return new RoundStatistics(median, sorted[0], sorted[sorted.length - 1]);
  }
}

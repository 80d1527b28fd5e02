package io.varve.bench.evm;

import io.varve.bench.measure.ProcessSuspender;
import io.varve.bench.measure.RunDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/**
 * Measures chains in alternating rounds. The others are frozen meanwhile, so that the background
 * work of one does not slow down the next.
 */
final class AlternatingRounds {
  /** The work of a benchmark. */
  interface Load {
    /** Does {@code units} of work, checks the result, and returns the nanoseconds of the work. */
    long run(ChainServer chain, int units) throws Exception;
  }

  @Option(names = "--jar", required = true, description = "The server.")
  private Path jar = Path.of("");

  @Option(names = "--dir", defaultValue = "target", description = "Where the store is.")
  private Path directory = Path.of("");

  @Option(names = "--rounds", defaultValue = "5", description = "Rounds for each chain.")
  private int rounds;

  @Option(names = "--warmup", defaultValue = "8", description = "Rounds before these.")
  private int warmup;

  @Option(names = "--seconds", defaultValue = "2", description = "Approximate length of a round.")
  private double seconds;

  private final ProcessSuspender suspender = ProcessSuspender.takingTurns();
  private final List<ChainServer> chains = new ArrayList<>();

  /** Starts Varve and the rivals, and returns them in that order. */
  List<ChainServer> start(List<String> rivals) throws IOException, InterruptedException {
    chains.add(ChainServer.varve(jar, RunDirectory.in(directory).next()));
    for (String name : rivals) {
      chains.add(ChainServer.rival(name));
    }
    return List.copyOf(chains);
  }

  /** Prints the rate of each chain, in which a unit of work counts as {@code unitSize}. */
  void measure(String title, double unitSize, Load load) throws Exception {
    double[][] unitsPerSecond = new double[chains.size()][warmup + rounds];
    chains.forEach(chain -> suspender.freeze(chain.process().pid()));
    for (int round = 0; round < warmup + rounds; round++) {
      for (int i = 0; i < chains.size(); i++) {
        ChainServer chain = chains.get(i);
        int units = round == 0 ? 1 : (int) Math.ceil(unitsPerSecond[i][round - 1] * seconds);
        suspender.thaw(chain.process().pid());
        unitsPerSecond[i][round] = units * 1e9 / load.run(chain, units);
        suspender.freeze(chain.process().pid());
      }
    }
    chains.forEach(chain -> suspender.thaw(chain.process().pid()));
    print(
        title,
        Stream.of(unitsPerSecond)
            .map(
                all ->
                    Arrays.stream(all).skip(warmup).map(rate -> rate * unitSize).sorted().toArray())
            .toList());
  }

  private void print(String title, List<double[]> sortedRates) {
    System.out.println(title + ": median [least, most], and Varve's multiple of it");
    for (int i = 0; i < chains.size(); i++) {
      double[] rates = sortedRates.get(i);
      double ratio = median(sortedRates.getFirst()) / median(rates);
      System.out.printf(
          Locale.ROOT,
          "  %-10s %9.1f [%.1f, %.1f]  %.2f%n",
          chains.get(i).name(),
          median(rates),
          rates[0],
          rates[rounds - 1],
          ratio);
    }
  }

  private static double median(double[] sorted) {
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }
}

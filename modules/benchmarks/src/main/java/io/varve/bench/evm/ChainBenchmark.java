package io.varve.bench.evm;

import io.varve.bench.measure.Benchmark;
import io.varve.bench.measure.Results;
import io.varve.bench.measure.Round;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.Runner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** A command that measures Varve beside other chains, which are frozen between their turns. */
abstract class ChainBenchmark extends Benchmark {

  /** The work of a benchmark. */
  interface Load {
    /** Does {@code units} of work, checks the result, and returns the nanoseconds of the work. */
    long run(ChainServer chain, int units) throws Exception;
  }

  @Option(names = "--jar", required = true, description = "The server.")
  private Path jar;

  @Option(names = "--rounds", description = "Rounds for each chain.")
  private int rounds = 5;

  @Option(names = "--warmup", description = "Rounds before these.")
  private int warmup = 8;

  @Option(names = "--seconds", description = "Approximate length of a round.")
  private double seconds = 2;

  /** Varve, and then the rivals. */
  final List<ChainServer> chains = new ArrayList<>();

  ChainBenchmark() {
    parent = Path.of("target");
  }

  final void start(List<String> rivals) throws IOException, InterruptedException {
    chains.add(ChainServer.varve(jar, RunDirectory.in(parent).next()));
    for (String name : rivals) {
      chains.add(ChainServer.rival(name));
    }
  }

  /** Prints the rate of each chain, in which a unit of work counts as {@code unitSize}. */
  final void measure(String title, int clients, double unitSize, Load load) throws Exception {
    Map<ChainServer, Integer> nextUnits = new HashMap<>();
    Results results = new Results(chains.getFirst().name());
    for (ChainServer chain : chains) {
      chain.endTurn();
    }
    new Runner<>(chains, Runner.Order.FIXED, results)
        .run(
            warmup,
            rounds,
            title,
            (chain, _) -> {
              int units = nextUnits.getOrDefault(chain, 1);
              double took = load.run(chain, units) / 1e9;
              nextUnits.put(chain, (int) Math.ceil(units / took * seconds));
              return new Round(clients, units * unitSize, took);
            });
    for (ChainServer chain : chains) {
      chain.beginTurn();
    }
    results.summary().print();
  }
}

package io.varve.bench.tuning;

import io.varve.bench.measure.Benchmark;
import io.varve.bench.measure.Results;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.Runner;
import io.varve.bench.stores.Dataset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/** Gives the same work to stores with different settings, in turns. */
@CommandLine.Command(
    name = "tuning",
    description = "Gives the same work to stores with different settings, in turns.")
public final class TuningCommand extends Benchmark {

  @CommandLine.Parameters(
      arity = "1..*",
      paramLabel = "SETTINGS",
      description =
          "One store each: defaults, or changes such as flush.max-bytes=16MB,wal.sync=interval."
              + " Known are "
              + TrialSettings.NAMES
              + ".")
  private List<String> variants;

  @CommandLine.Option(names = "--all", description = "Changes for all of these stores.")
  private String common = "defaults";

  @CommandLine.Option(names = "--keys", description = "Keys in each store.")
  private int keys = 1_000_000;

  @CommandLine.Option(names = "--value-bytes", description = "Bytes of a value.")
  private int valueBytes = Dataset.COUNTER_VALUE_BYTES;

  @CommandLine.Option(
      names = "--operation",
      split = ",",
      defaultValue = "UPDATE",
      description = "Any of ${COMPLETION-CANDIDATES}. ")
  private List<Trial.Operation> operations = List.of();

  @CommandLine.Option(names = "--count", description = "Operations in a round.")
  private int count = 200_000;

  @CommandLine.Option(names = "--threads", description = "Threads that share them.")
  private int threads = 2;

  @CommandLine.Option(names = "--rounds", description = "Rounds that count; one more warms up.")
  private int rounds = 5;

  @Override
  public Integer call() throws Exception {
    if (keys < 1 || valueBytes < 1 || rounds < 1 || threads < 1 || count < threads) {
      throw refuse("All numbers must be at least 1, and --count at least --threads.");
    }
    RunDirectory stores = RunDirectory.in(parent);
    List<TrialSettings> all = variants.stream().map(each -> parse(stores.next(), each)).toList();
    List<Trial> trials = new ArrayList<>();
    Results results = new Results(variants.getFirst());
    try {
      for (TrialSettings settings : all) {
        trials.add(new Trial(nameOf(trials.size()), settings, keys, valueBytes));
        trials.getLast().load();
      }
      long seed = System.nanoTime();
      for (Trial.Operation operation : operations) {
        new Runner<>(trials, Runner.Order.FIXED, results)
            .run(
                1,
                rounds,
                operation.name(),
                (trial, round) -> trial.run(operation, count, threads, seed + round));
      }
    } finally {
      trials.forEach(Trial::close);
    }
    results.summary().print();
    return 0;
  }

  /** Numbers a repeated variant, with which a run can show its own noise. */
  private String nameOf(int index) {
    String variant = variants.get(index);
    return variants.indexOf(variant) == index ? variant : variant + " #" + (index + 1);
  }

  private TrialSettings parse(Path store, String variant) {
    try {
      return TrialSettings.of(store, common + "," + variant);
    } catch (IllegalArgumentException e) {
      throw refuse(variant + ": " + e.getMessage());
    }
  }
}

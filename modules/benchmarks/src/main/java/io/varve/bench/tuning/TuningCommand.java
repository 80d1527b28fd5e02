package io.varve.bench.tuning;

import io.varve.bench.measure.RunDirectory;
import io.varve.bench.stores.Dataset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Gives the same work to stores with different settings, in turns. */
@CommandLine.Command(
    name = "tuning",
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    description = "Gives the same work to stores with different settings, in turns.")
public final class TuningCommand implements Callable<Integer> {
  @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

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
      description = "Any of ${COMPLETION-CANDIDATES}. Each gets a table.")
  private List<Trial.Operation> operations = List.of();

  @CommandLine.Option(names = "--count", description = "Operations in a round.")
  private int count = 200_000;

  @CommandLine.Option(names = "--threads", description = "Threads that share them.")
  private int threads = 2;

  @CommandLine.Option(names = "--rounds", description = "Rounds that count; one more warms up.")
  private int rounds = 5;

  @CommandLine.Option(names = "--dir", description = "Where the stores are made.")
  private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws Exception {
    if (keys < 1 || valueBytes < 1 || rounds < 1 || threads < 1 || count < threads) {
      throw refuse("All numbers must be at least 1, and --count at least --threads.");
    }
    RunDirectory stores = RunDirectory.in(directory);
    List<TrialSettings> all = variants.stream().map(each -> parse(stores.next(), each)).toList();
    List<Trial> trials = new ArrayList<>();
    try {
      for (TrialSettings settings : all) {
        trials.add(new Trial(settings, keys, valueBytes));
        trials.getLast().load();
      }
      List<String> names = variants.stream().map(each -> "`" + each + "`").toList();
      for (Trial.Operation operation : operations) {
        System.out.println(Trial.TABLE_HEAD);
        Trial.compare(names, trials, rounds, operation, count, threads);
      }
    } finally {
      trials.forEach(Trial::close);
    }
    return 0;
  }

  private TrialSettings parse(Path store, String variant) {
    try {
      return TrialSettings.of(store, common + "," + variant);
    } catch (IllegalArgumentException e) {
      throw refuse(variant + ": " + e.getMessage());
    }
  }

  private CommandLine.ParameterException refuse(String why) {
    return new CommandLine.ParameterException(spec.commandLine(), why);
  }
}

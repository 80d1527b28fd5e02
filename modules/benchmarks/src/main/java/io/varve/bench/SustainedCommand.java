package io.varve.bench;

import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunOptions;
import io.varve.bench.stores.VarveContender;
import io.varve.bench.worker.IncrementWorkload;
import io.varve.bench.worker.KeyDistribution;
import io.varve.model.Durability;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Measures whether a store that is written at full speed stays as fast and as small as it was. */
@CommandLine.Command(
    name = "sustained",
    sortOptions = false,
    description = {
      "Writes a Varve store at full speed for minutes, in this process.",
      "",
      "Two threads increment keys drawn evenly from all there are, with a log that no commit waits"
          + " for, while flush and prune run. Each minute tells the commits a second, the size of"
          + " the log and of all other files, and the heap in use."
    })
final class SustainedCommand implements Callable<Integer> {
  private static final int THREADS = 2;
  private static final int MINUTE_SECONDS = 60;

  @CommandLine.Mixin private RunOptions options;

  @CommandLine.Option(
      names = "--minutes",
      paramLabel = "N",
      defaultValue = "10",
      description = "How long. Default: ${DEFAULT-VALUE}.")
  private int minutes;

  @CommandLine.Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Keys in the store. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @Override
  public Integer call() throws Exception {
    options.requirePositive("--minutes", minutes);
    options.requirePositive("--keys", keys);
    Path directory = options.runDirectory().next();
    long committed = 0;
    try (VarveContender store = VarveContender.open(directory, Durability.SYNC_ON_INTERVAL)) {
      store.load(0, keys);
      for (int minute = 1; minute <= minutes; minute++) {
        IncrementWorkload.Result result =
            IncrementWorkload.run(
                store, new KeyDistribution(keys, false), THREADS, MINUTE_SECONDS, minute);
        committed += result.committed();
        print(minute, result.committed() / MINUTE_SECONDS, directory);
      }
      if (store.sum(keys) != committed) {
        throw new IllegalStateException("the store does not hold every increment");
      }
    }
    return 0;
  }

  private static void print(int minute, long perSecond, Path directory) throws Exception {
    long log = RunDirectory.bytes(directory.resolve("log"));
    long others = RunDirectory.bytes(directory) - log;
    Runtime runtime = Runtime.getRuntime();
    System.out.printf(
        Locale.ROOT,
        "minute %2d: %,9d commits a second, log %,6d MB, other files %,6d MB, heap %,5d MB%n",
        minute,
        perSecond,
        log >> 20,
        others >> 20,
        (runtime.totalMemory() - runtime.freeMemory()) >> 20);
  }
}

package io.varve.bench.tuning;

import io.varve.bench.measure.ProcessResources;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.stores.Dataset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine;

/** Compares a large store with one of a million keys, whose caches have the same ratio. */
@CommandLine.Command(
    name = "scale",
    sortOptions = false,
    showDefaultValues = true,
    mixinStandardHelpOptions = true,
    description = {
      "Compares a large store with one of a million keys, whose caches have the same ratio.",
      "",
      "Keys have 16 bytes and values 64. They are loaded in order, and then read and updated at"
          + " random. A hundred million keys need about 20 GB of disk."
    })
public final class ScaleCommand implements Callable<Integer> {
  private static final int MILLION = 1_000_000;
  private static final int MAX_MILLIONS = 2000;
  private static final int LOAD_STEPS = 10;

  enum Step {
    READS,
    COMMITS,
    CHECKPOINT,
    COMPACTION
  }

  @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

  @CommandLine.Option(
      names = "--dir",
      required = true,
      description = "Where the stores are. They are loaded if they are missing, and they stay.")
  private Path directory;

  @CommandLine.Option(names = "--millions", description = "Million keys in the large store.")
  private int millions = 100;

  @CommandLine.Option(
      names = "--cache-bytes-per-key",
      description = "A third is read cache, and the rest block cache, as in the service.")
  private int cacheBytesPerKey = 2;

  @CommandLine.Option(names = "--count", description = "Reads or commits in a round.")
  private int count = 300_000;

  @CommandLine.Option(names = "--rounds", description = "Rounds that count; one more warms up.")
  private int rounds = 5;

  @CommandLine.Option(names = "--steps", split = ",", description = "What is measured, in order.")
  private List<Step> steps = List.of(Step.values());

  @Override
  public Integer call() throws Exception {
    if (millions < 2
        || millions > MAX_MILLIONS
        || count < 1
        || rounds < 1
        || cacheBytesPerKey < 1) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--millions must be 2 to 2000, and the other numbers at least 1.");
    }
    try (Trial small = open(1);
        Trial large = open(millions)) {
      for (Step step : steps) {
        switch (step) {
          case READS -> compare(Trial.Operation.READ, small, large);
          case COMMITS -> compare(Trial.Operation.UPDATE, small, large);
          case CHECKPOINT -> checkpoint(large);
          case COMPACTION -> time("compaction of all files", large, () -> large.store().compact());
        }
      }
    }
    return 0;
  }

  private Trial open(int size) throws Exception {
    Path store = directory.resolve(size + "m");
    Path loaded = directory.resolve(size + "m.loaded");
    int keys = size * MILLION;
    long third = (long) keys * cacheBytesPerKey / 3;
    String changes = "wal.sync=interval,cache.max-bytes=%d,rocksdb.block-cache=%d";
    TrialSettings settings =
        TrialSettings.of(store, String.format(Locale.ROOT, changes, third, 2 * third));
    if (!Files.exists(loaded)) {
      RunDirectory.delete(store);
      try (Trial trial = new Trial(settings, keys, Dataset.COUNTER_VALUE_BYTES)) {
        int part = keys / (size == 1 ? 1 : LOAD_STEPS);
        for (int end = part; end <= keys; end += part) {
          int to = end;
          time("load up to " + to + " keys", trial, () -> trial.load(to - part, to));
        }
      }
      Files.createFile(loaded);
    }
    long began = System.nanoTime();
    Trial trial = new Trial(settings, keys, Dataset.COUNTER_VALUE_BYTES);
    System.out.printf(Locale.ROOT, "open %d M keys: %.2f s%n", size, secondsSince(began));
    return trial;
  }

  private void compare(Trial.Operation operation, Trial small, Trial large) throws Exception {
    List<String> names = List.of(operation + ", 1 M keys", operation + ", " + millions + " M keys");
    System.out.println(Trial.TABLE_HEAD);
    time(
        "these rounds",
        large,
        () -> Trial.compare(names, List.of(small, large), rounds, operation, count, 1));
  }

  private void checkpoint(Trial large) throws Exception {
    var checkpoints = new EmbeddedCheckpoints(directory.resolve(millions + "m"), large::store);
    time("checkpoint", large, () -> checkpoints.delete(checkpoints.create()));
  }

  private interface Work {
    void run() throws Exception;
  }

  private static void time(String what, Trial trial, Work work) throws Exception {
    long compacted = trial.compactedBytes();
    long cpu = Trial.cpuNanos();
    long began = System.nanoTime();
    work.run();
    System.out.printf(
        Locale.ROOT,
        "%s: %.1f s, CPU %.1f s, compacted %d MiB; then SST files %d MiB, RSS %d MiB%n",
        what,
        secondsSince(began),
        (Trial.cpuNanos() - cpu) / 1e9,
        (trial.compactedBytes() - compacted) >> 20,
        trial.engine().totalSstBytes() >> 20,
        Objects.requireNonNullElse(ProcessResources.residentBytes(), 0L) >> 20);
  }

  private static double secondsSince(long beganNanos) {
    return (System.nanoTime() - beganNanos) / 1e9;
  }
}

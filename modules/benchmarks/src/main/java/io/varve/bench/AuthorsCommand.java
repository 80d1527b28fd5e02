package io.varve.bench;

import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunOptions;
import io.varve.model.Durability;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import io.varve.txn.BenchmarkStore;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Measures what the author and the message of a commit cost. */
@CommandLine.Command(
    name = "authors",
    sortOptions = false,
    description = {
      "Measures single puts without an author, with one, and with a message too, in turns.",
      "",
      "Each turn has a new embedded store, and includes the flush of its commits. A message names"
          + " its key."
    })
final class AuthorsCommand implements Callable<Integer> {
  private static final int KEYS = 100_000;
  private static final Value VALUE = Value.wrap(new byte[64], null);

  private enum Variant {
    NEITHER,
    AUTHOR,
    BOTH
  }

  @CommandLine.Mixin private RunOptions options;

  @CommandLine.Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "24",
      description = "Rounds of each. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @CommandLine.Option(
      names = "--writers",
      paramLabel = "N",
      defaultValue = "64",
      description = "Concurrent writers. Default: ${DEFAULT-VALUE}.")
  private int writers;

  @CommandLine.Option(
      names = "--durability",
      paramLabel = "LEVEL",
      defaultValue = "SYNC_ON_COMMIT",
      description = "${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
  private Durability durability;

  @Override
  public Integer call() throws Exception {
    options.requirePositive("--rounds", rounds);
    options.requirePositive("--writers", writers);
    RunDirectory directory = options.runDirectory();
    Variant[] variants = Variant.values();
    double[] author = new double[rounds];
    double[] both = new double[rounds];
    for (int round = 0; round <= rounds; round++) {
      double[] rates = new double[variants.length];
      for (int turn = 0; turn < variants.length; turn++) {
        int next = (round + turn) % variants.length; // each variant is the first in turn
        rates[next] = putsPerSecond(directory.next(), variants[next]);
      }
      RangesCommand.print(
          round,
          "puts a second: neither %,.0f, author %,.0f, with a message %,.0f",
          rates[0],
          rates[1],
          rates[2]);
      if (round > 0) {
        author[round - 1] = rates[1] / rates[0];
        both[round - 1] = rates[2] / rates[0];
      }
    }
    printRatios("author", author);
    printRatios("author and message", both);
    return 0;
  }

  private static void printRatios(String name, double[] ratios) {
    Arrays.sort(ratios);
    int n = ratios.length;
    System.out.printf(
        Locale.ROOT,
        "%s / neither: median %.3f, quartiles %.3f to %.3f%n",
        name,
        (ratios[(n - 1) / 2] + ratios[n / 2]) / 2,
        ratios[n / 4],
        ratios[n * 3 / 4]);
  }

  private double putsPerSecond(Path directory, Variant variant) throws Exception {
    try (var store = new BenchmarkStore(directory, durability, 0);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long started = System.nanoTime();
      long end = started + TimeUnit.SECONDS.toNanos(1);
      List<Future<Long>> counts = new ArrayList<>();
      for (int i = 0; i < writers; i++) {
        counts.add(threads.submit(() -> putUntil(end, store, variant)));
      }
      long puts = 0;
      for (Future<Long> count : counts) {
        puts += count.get();
      }
      store.flush();
      return puts * 1e9 / (System.nanoTime() - started);
    }
  }

  private static long putUntil(long endNanos, BenchmarkStore store, Variant variant) {
    long puts = 0;
    for (; System.nanoTime() < endNanos; puts++) {
      int number = ThreadLocalRandom.current().nextInt(KEYS);
      var _ =
          store.manager.execute(
              TransactionOptions.DEFAULTS.attributedTo(attribution(variant, number)),
              view -> {
                view.put(BenchmarkStore.key(number), VALUE);
                return true;
              });
    }
    return puts;
  }

  private static @Nullable Attribution attribution(Variant variant, int number) {
    return switch (variant) {
      case NEITHER -> null;
      case AUTHOR -> new Attribution("token:billing", null);
      case BOTH -> new Attribution("token:billing", "Correct the address of order " + number);
    };
  }
}

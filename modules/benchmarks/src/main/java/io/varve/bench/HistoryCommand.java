package io.varve.bench;

import io.varve.bench.measure.RunOptions;
import io.varve.model.Durability;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.history.DiffPage;
import io.varve.txn.BenchmarkStore;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.options.TransactionOptions;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import picocli.CommandLine;

/** Measures a diff of a few changes against a scan of their range. */
@CommandLine.Command(
    name = "history",
    sortOptions = false,
    description = {
      "Measures a diff of 100 changes in a large range, and a scan of that range, in turns.",
      "",
      "The store is embedded, and both read values. The changes are spread among single puts to"
          + " other keys. All are flushed, so the diff reads them from the log."
    })
final class HistoryCommand implements Callable<Integer> {
  private static final int CHANGES = 100;
  private static final String PREFIX = "config/";
  private static final Value VALUE = Value.wrap(new byte[64], null);
  private static final int PAGE_KEYS = 1_000;
  private static final int PAGE_BYTES = 4 << 20;
  private static final int WARM_UP_ROUNDS = 3;

  @CommandLine.Mixin private RunOptions options;

  @CommandLine.Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Keys of the range. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @CommandLine.Option(
      names = "--others",
      paramLabel = "N",
      split = ",",
      defaultValue = "0,10000,100000,1000000",
      description = "Commits to other keys; one measurement for each. Default: ${DEFAULT-VALUE}.")
  private List<Integer> others = List.of();

  @CommandLine.Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "9",
      description = "Rounds of each. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @Override
  public Integer call() throws Exception {
    options.requirePositive("--rounds", rounds);
    options.requirePositive("--keys / " + CHANGES, keys / CHANGES);
    try (var store =
        new BenchmarkStore(options.runDirectory().next(), Durability.SYNC_ON_INTERVAL, 0)) {
      AdaptiveBatchWriter load = store.manager.bulkWriter(keys, null, null, _ -> {});
      IntStream.range(0, keys).forEach(i -> load.put(Key.of(PREFIX + i), VALUE));
      load.finish();
      for (int commits : others) {
        Revision from = store.store.visible();
        write(store, commits);
        store.flush();
        store.store.compact();
        measure(store, from, commits);
      }
    }
    return 0;
  }

  private void write(BenchmarkStore store, int commits) {
    Value changed = Value.of("changed after " + store.store.visible());
    for (int i = 0; i < CHANGES; i++) {
      put(store, PREFIX + (long) i * keys / CHANGES, changed);
      for (int other = 0; other < commits / CHANGES; other++) {
        put(store, "sessions/" + other, VALUE);
      }
    }
  }

  private static void put(BenchmarkStore store, String key, Value value) {
    var _ =
        store.manager.execute(
            TransactionOptions.DEFAULTS,
            view -> {
              view.put(Key.of(key), value);
              return true;
            });
  }

  private void measure(BenchmarkStore store, Revision from, int commits) {
    KeyRange range = KeyRange.prefix(Key.of(PREFIX));
    double[] diffs = new double[rounds];
    double[] scans = new double[rounds];
    double[] ratios = new double[rounds];
    for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
      int i = Math.max(0, round);
      diffs[i] = milliseconds(() -> diff(store, range, from), CHANGES);
      scans[i] =
          milliseconds(() -> store.manager.read(ReadPoint.LATEST, view -> scan(view, range)), keys);
      ratios[i] = diffs[i] / scans[i];
    }
    List.of(diffs, scans, ratios).forEach(Arrays::sort);
    System.out.printf(
        Locale.ROOT,
        "%,9d other commits: diff %.1f ms, scan %.1f ms; diff / scan: median %.3f, %.3f to %.3f%n",
        commits,
        diffs[rounds / 2],
        scans[rounds / 2],
        ratios[rounds / 2],
        ratios[0],
        ratios[rounds - 1]);
  }

  private static double milliseconds(LongSupplier read, long expectedKeys) {
    long started = System.nanoTime();
    long found = read.getAsLong();
    if (found != expectedKeys) {
      throw new IllegalStateException("Read " + found + " keys instead of " + expectedKeys + '.');
    }
    return (System.nanoTime() - started) / 1e6;
  }

  private static long diff(BenchmarkStore store, KeyRange range, Revision from) {
    DiffPage page =
        store.manager.diff(
            new ReadPoint.AtRevision(from),
            ReadPoint.STORED,
            diff -> diff.page(range, PAGE_KEYS, PAGE_BYTES));
    return page.differences().size();
  }

  private static long scan(ReadView view, KeyRange range) {
    long found = 0;
    KeyRange rest = range;
    while (rest != null) {
      ScanPage page = view.scan(rest, new ScanOptions(PAGE_KEYS, PAGE_BYTES, false));
      found += page.entries().size();
      rest = page.rest();
    }
    return found;
  }
}

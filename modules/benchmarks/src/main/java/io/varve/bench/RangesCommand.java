package io.varve.bench;

import io.varve.bench.measure.RunOptions;
import io.varve.bench.stores.VarveContender;
import io.varve.model.Durability;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccStore;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TransactionSettings;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.ops.Comparison;
import io.varve.txn.ops.Condition;
import io.varve.txn.ops.ConditionalTxn;
import io.varve.txn.ops.Operation;
import io.varve.txn.ops.OperationResult;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import picocli.CommandLine;

/** Measures counts and queues beside what one would do without them. */
@CommandLine.Command(
    name = "ranges",
    sortOptions = false,
    description = {
      "Measures counts and queues beside what one would do without them, in turns.",
      "",
      "A range is counted, or scanned without values. Consumers take the first job of a queue, or"
          + " read it and delete it if it is still there. Each job taken is synced."
    })
final class RangesCommand implements Callable<Integer> {
  private static final KeyRange KEYS = KeyRange.prefix(Key.of("key/"));
  private static final KeyRange JOBS = KeyRange.prefix(Key.of("job/"));
  private static final ConditionalTxn.Limits LIMITS = new ConditionalTxn.Limits(1 << 20, 1 << 20);

  @CommandLine.Mixin private RunOptions options;

  @CommandLine.Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Keys to count, and jobs in the queue. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @CommandLine.Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Rounds of each. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @CommandLine.Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Seconds of a round of the queue. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @CommandLine.Option(
      names = "--consumers",
      paramLabel = "N",
      defaultValue = "8",
      description = "Consumers of the queue. Default: ${DEFAULT-VALUE}.")
  private int consumers;

  @Override
  public Integer call() throws Exception {
    options.requirePositive("--keys", keys);
    Path directory = options.runDirectory().next();
    MvccStore store =
        MvccStore.open(
            RocksDbStorageService.open(VarveContender.engineSettings(directory)),
            VarveContender.settings(directory, Durability.SYNC_ON_COMMIT),
            InstantSource.system(),
            StoreId.of(1),
            MvccListener.NONE);
    try (StoreTransactionManager manager =
        StoreTransactionManager.start(store, TransactionSettings.DEFAULTS, System::nanoTime)) {
      fill(manager, store, "key/");
      for (int round = 0; round <= rounds; round++) {
        long scanned = time(() -> scan(manager) == keys);
        long counted = time(() -> count(manager) == keys);
        print(
            round, "keys-only scan %,d ms, count %,d ms", scanned / 1_000_000, counted / 1_000_000);
      }
      fill(manager, store, "job/");
      for (int round = 0; round <= rounds; round++) {
        long[] before = consume(() -> readAndDelete(manager));
        long[] popped = consume(() -> pop(manager));
        print(
            round,
            "jobs a second: read and delete %,d (lost races %,d), pop %,d",
            before[0] / seconds,
            before[1],
            popped[0] / seconds);
      }
    }
    return 0;
  }

  /** The first round warms up. */
  static void print(int round, String line, Object... numbers) {
    String name = round == 0 ? "warm-up" : "round " + round;
    System.out.printf(Locale.ROOT, "%-8s %s%n", name, String.format(Locale.ROOT, line, numbers));
  }

  private void fill(StoreTransactionManager manager, MvccStore store, String prefix) {
    AdaptiveBatchWriter writer = manager.bulkWriter(keys, "fill", null, _ -> {});
    byte[] value = new byte[64];
    for (int i = 0; i < keys; i++) {
      writer.put(Key.of(String.format(Locale.ROOT, "%s%09d", prefix, i)), Value.copyOf(value));
      if (i % 200_000 == 0) {
        store.flush();
      }
    }
    var _ = writer.finish();
    store.flush();
  }

  static long time(BooleanSupplier work) {
    long started = System.nanoTime();
    if (!work.getAsBoolean()) {
      throw new IllegalStateException("the range has another number of keys");
    }
    return System.nanoTime() - started;
  }

  private static long scan(StoreTransactionManager manager) {
    return manager.read(
        ReadPoint.LATEST,
        view -> {
          long found = 0;
          KeyRange rest = KEYS;
          while (rest != null) {
            ScanPage page = view.scan(rest, new ScanOptions(10_000, 4 << 20, false, true));
            found += page.entries().size();
            rest = page.rest();
          }
          return found;
        });
  }

  private static long count(StoreTransactionManager manager) {
    return manager.read(ReadPoint.LATEST, view -> view.count(KEYS, Long.MAX_VALUE).keys());
  }

  /** Lets all consumers take jobs for a while; jobs taken, and tries that got none. */
  private long[] consume(BooleanSupplier takes) throws Exception {
    long end = System.nanoTime() + seconds * 1_000_000_000L;
    long[] sum = new long[2];
    try (ExecutorService threads = Executors.newFixedThreadPool(consumers)) {
      List<Future<long[]>> all = new ArrayList<>();
      for (int i = 0; i < consumers; i++) {
        all.add(
            threads.submit(
                () -> {
                  long[] tries = new long[2];
                  while (System.nanoTime() < end) {
                    tries[takes.getAsBoolean() ? 0 : 1]++;
                  }
                  return tries;
                }));
      }
      for (Future<long[]> one : all) {
        sum[0] += one.get()[0];
        sum[1] += one.get()[1];
      }
    }
    return sum;
  }

  private static boolean readAndDelete(StoreTransactionManager manager) {
    Entry first =
        manager.read(
            ReadPoint.LATEST, view -> view.scan(JOBS, ScanOptions.first(1)).entries().getFirst());
    Condition isThere =
        new Condition.OfRevision(first.key(), Comparison.EQ, first.revision().value());
    ConditionalTxn work =
        new ConditionalTxn(
            List.of(isThere), List.of(new Operation.Delete(first.key())), List.of(), LIMITS);
    return manager.execute(TransactionOptions.DEFAULTS, work::run).result().succeeded();
  }

  private static boolean pop(StoreTransactionManager manager) {
    ConditionalTxn work =
        new ConditionalTxn(List.of(), List.of(new Operation.Pop(JOBS, 1)), List.of(), LIMITS);
    ConditionalTxn.Result result = manager.execute(TransactionOptions.DEFAULTS, work::run).result();
    return !((OperationResult.Popped) result.results().getFirst()).entries().isEmpty();
  }
}

package io.varve.bench.tuning;

import io.varve.bench.measure.RoundResult;
import io.varve.bench.measure.RoundStatistics;
import io.varve.bench.stores.Dataset;
import io.varve.bench.stores.VarveContender;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.model.status.StorageStats;
import io.varve.txn.ReadPoint;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.options.TransactionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * A store in this process that does fixed amounts of work. Each amount is charged with the flushes,
 * prunes and compactions that it causes, so only one trial may work at a time.
 */
final class Trial implements AutoCloseable {
  static final String TABLE_HEAD =
      """
      | | Operations/s | p99, µs | Longest, ms | CPU an operation, µs | Compacted an operation, B | SST files, MiB |
      |---|---:|---:|---:|---:|---:|---:|\
      """;

  private final VarveContender varve;
  private final int keys;
  private final int valueBytes;

  /** Opens the store. It has {@code keys} keys once they are loaded. */
  Trial(TrialSettings settings, int keys, int valueBytes) {
    this.varve =
        new VarveContender(settings.engine(), settings.store(), AdaptiveBatchSettings.DEFAULTS);
    this.keys = keys;
    this.valueBytes = valueBytes;
  }

  /** What an operation does with a key that is drawn evenly from all keys. */
  enum Operation {
    READ,
    /** Reads the key and writes it, in one transaction. */
    UPDATE
  }

  /**
   * What a round gave.
   *
   * @param perSecond operations a second, up to the last response
   * @param cpuMicros processor time of the process for one operation, with its maintenance
   * @param compactedBytes bytes that compactions wrote for one operation
   */
  record Result(
      double perSecond,
      RoundResult.Latency latency,
      double cpuMicros,
      double compactedBytes,
      long sortedFileBytes) {}

  private StorageStats engine() {
    return varve.engineStats();
  }

  /** Loads the keys in rising order, and waits for their maintenance. */
  void load() throws InterruptedException {
    AdaptiveBatchWriter writer = varve.manager().bulkWriter(keys, null, null, _ -> {});
    for (int i = 0; i < keys; i++) {
      writer.put(key(i), Value.wrap(Dataset.halfRandom(i, valueBytes), null));
    }
    writer.finish();
    settle();
  }

  Result run(Operation operation, int count, int threads, long seed)
      throws InterruptedException, ExecutionException {
    Histogram nanos = new ConcurrentHistogram(Duration.ofHours(1).toNanos(), 2);
    List<Callable<Void>> shares = new ArrayList<>();
    for (int i = 0; i < threads; i++) {
      SplittableRandom random = new SplittableRandom(seed * threads + i);
      shares.add(() -> work(operation, count / threads, random, nanos));
    }
    long compacted = compactedBytes();
    long cpu = cpuNanos();
    long began = System.nanoTime();
    try (ExecutorService workers = Executors.newFixedThreadPool(threads)) {
      for (Future<Void> share : workers.invokeAll(shares)) {
        share.get();
      }
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    settle();
    double done = nanos.getTotalCount();
    return new Result(
        done / seconds,
        RoundResult.Latency.of(nanos),
        (cpuNanos() - cpu) / 1e3 / done,
        (compactedBytes() - compacted) / done,
        engine().totalSstBytes());
  }

  private Void work(Operation operation, int count, SplittableRandom random, Histogram nanos) {
    for (int i = 0; i < count; i++) {
      Key key = key(random.nextInt(keys));
      long began = System.nanoTime();
      switch (operation) {
        case READ -> varve.manager().read(ReadPoint.LATEST, view -> present(view.get(key)));
        case UPDATE -> update(key, random.nextInt());
      }
      nanos.recordValue(System.nanoTime() - began);
    }
    return null;
  }

  private void update(Key key, int content) {
    varve
        .manager()
        .execute(
            TransactionOptions.DEFAULTS,
            view -> {
              present(view.get(key));
              view.put(key, Value.wrap(Dataset.halfRandom(content, valueBytes), null));
              return true;
            });
  }

  private static Entry present(Entry entry) {
    return Objects.requireNonNull(entry, "a key that was loaded is missing");
  }

  private static Key key(int number) {
    return Key.wrap(Dataset.orderedKey(number));
  }

  private void settle() throws InterruptedException {
    varve.flush();
    varve.pruneAll();
    varve.settle();
  }

  private long compactedBytes() {
    return engine().tickers().compactionWriteBytes();
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  /** Returns a row for {@link #TABLE_HEAD}: medians of the rounds, and the mean of compaction. */
  static String row(String name, List<Result> rounds) {
    RoundStatistics cpu = RoundStatistics.of(rounds, Result::cpuMicros);
    return String.format(
        Locale.ROOT,
        "| %s | %.0f | %.0f | %.0f | %.1f [%.1f, %.1f] | %.0f | %d |",
        name,
        median(rounds, Result::perSecond),
        median(rounds, round -> round.latency().p99Micros()),
        median(rounds, round -> round.latency().maxMicros() / 1e3),
        cpu.median(),
        cpu.min(),
        cpu.max(),
        rounds.stream().mapToDouble(Result::compactedBytes).average().orElseThrow(),
        rounds.getLast().sortedFileBytes() >> 20);
  }

  private static double median(List<Result> rounds, Function<Result, Double> figure) {
    return RoundStatistics.of(rounds, figure).median();
  }

  /** Has the trials take turns, and prints a row for each. The first turn only warms up. */
  static void compare(
      List<String> names,
      List<Trial> trials,
      int rounds,
      Operation operation,
      int count,
      int threads)
      throws InterruptedException, ExecutionException {
    List<List<Result>> results = new ArrayList<>();
    trials.forEach(_ -> results.add(new ArrayList<>()));
    long seed = System.nanoTime();
    for (int round = 0; round <= rounds; round++) {
      for (int i = 0; i < trials.size(); i++) {
        results.get(i).add(trials.get(i).run(operation, count, threads, seed + round));
      }
    }
    for (int i = 0; i < trials.size(); i++) {
      System.out.println(row(names.get(i), results.get(i).subList(1, rounds + 1)));
    }
  }

  @Override
  public void close() {
    varve.close();
  }
}

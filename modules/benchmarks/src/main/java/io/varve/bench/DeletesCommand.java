package io.varve.bench;

import io.varve.bench.measure.RoundResult;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunOptions;
import io.varve.bench.stores.Dataset;
import io.varve.model.Durability;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.txn.BenchmarkStore;
import io.varve.txn.ExpiredKeyDeleter;
import io.varve.txn.ReadPoint;
import io.varve.txn.options.TransactionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;

/** Measures deleted ranges and keys that expire beside a store without them. */
@CommandLine.Command(
    name = "deletes",
    sortOptions = false,
    description = {
      "Measures deleted ranges and keys that expire. Every commit is synced.",
      "",
      "A range is deleted in one commit, beside a put and beside deleting its keys, 1,000 or 10,000"
          + " in a transaction. Other keys are read before that, after it, and during the flush"
          + " that follows.",
      "",
      "Then as many keys expire at once, with a second between two runs of the job as in the"
          + " service, while one thread puts other keys; and it does so alone for as long."
    })
final class DeletesCommand implements Callable<Integer> {
  private static final long CACHE_BYTES = 64L << 20;

  /** Keys from 0 on that stay: few enough for the read cache. */
  private static final int OTHER_KEYS = 100_000;

  /** Ranges of one key that are deleted first: code that never ran would be all one measures. */
  private static final int SMALL_RANGES = 1_000;

  private static final ScanOptions SHORT_SCAN = ScanOptions.first(10);

  /** How long the service rests between two runs of the job, unless configured otherwise. */
  private static final long REST_NANOS = 1_000_000_000L;

  @CommandLine.Mixin private RunOptions options;

  @CommandLine.Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "Keys to delete, and keys that expire. Default: ${DEFAULT-VALUE}.")
  private int keys;

  @CommandLine.Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Rounds of each, with new stores. Default: ${DEFAULT-VALUE}.")
  private int rounds;

  @CommandLine.Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Seconds of puts, and of each reading. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  private final SplittableRandom random = new SplittableRandom(1);

  @Override
  public Integer call() throws Exception {
    options.requirePositive("--keys", keys);
    options.requirePositive("--seconds", seconds);
    RunDirectory directory = options.runDirectory();
    KeyRange range =
        new KeyRange(BenchmarkStore.key(OTHER_KEYS), BenchmarkStore.key(OTHER_KEYS + keys));
    for (int round = 0; round <= rounds; round++) {
      try (BenchmarkStore store = fill(directory, Value.NEVER)) {
        deleteRange(round, store, range);
      }
      for (int atATime : new int[] {1_000, 10_000}) {
        try (BenchmarkStore store = fill(directory, Value.NEVER)) {
          long took = RangesCommand.time(() -> deleteKeys(store, range, atATime) == keys);
          RangesCommand.print(
              round, "its keys deleted %,d at a time %,d ms", atATime, took / 1_000_000);
        }
      }
      try (BenchmarkStore store = fill(directory, System.currentTimeMillis())) {
        expire(round, store);
      }
    }
    return 0;
  }

  /** Makes a store that has nothing to flush or compact; the other keys do not expire. */
  private BenchmarkStore fill(RunDirectory directory, long expiresAtMs) {
    BenchmarkStore store =
        new BenchmarkStore(directory.next(), Durability.SYNC_ON_COMMIT, CACHE_BYTES);
    store.load(0, OTHER_KEYS, DeletesCommand::value);
    store.load(OTHER_KEYS, keys, number -> value(number).expiringAt(expiresAtMs));
    store.flush();
    store.store.compact();
    return store;
  }

  private static Value value(int number) {
    return Value.wrap(Dataset.counter(number), null);
  }

  private void deleteRange(int round, BenchmarkStore store, KeyRange range) {
    for (int i = 0; i < SMALL_RANGES; i++) {
      deleteRange(store, KeyRange.single(BenchmarkStore.key(i)));
    }
    store.flush();
    read(store, until(seconds)); // the caches fill
    String before = read(store, until(seconds));
    // Right before the delete: the first commit after a pause takes longer, whatever it does.
    RoundResult.Latency put = repeat(until(seconds), store::put).getFirst();
    long deleted = RangesCommand.time(() -> deleteRange(store, range));
    String after = read(store, until(seconds));
    CompletableFuture<Long> flush =
        CompletableFuture.supplyAsync(
            () -> RangesCommand.time(() -> store.store.flush().versions() >= keys));
    String during = read(store, flush::isDone);
    RangesCommand.print(
        round, "put %.2f ms, deleted range %.2f ms", put.p50Micros() / 1e3, deleted / 1e6);
    RangesCommand.print(
        round,
        "other keys before: %s; after: %s; during the flush, %,d ms: %s",
        before,
        after,
        flush.join() / 1_000_000,
        during);
  }

  private static boolean deleteRange(BenchmarkStore store, KeyRange range) {
    return store
        .manager
        .execute(
            TransactionOptions.DEFAULTS,
            view -> {
              view.deleteRange(range);
              return true;
            })
        .wrote();
  }

  /** Reads other keys, one and then a few at a time; the medians. */
  private String read(BenchmarkStore store, BooleanSupplier isOver) {
    List<RoundResult.Latency> found =
        repeat(
            isOver,
            number ->
                store.manager.read(ReadPoint.LATEST, view -> view.get(BenchmarkStore.key(number))),
            number -> {
              KeyRange rest =
                  new KeyRange(BenchmarkStore.key(number), BenchmarkStore.key(OTHER_KEYS));
              store.manager.read(ReadPoint.LATEST, view -> view.scan(rest, SHORT_SCAN));
            });
    return String.format(
        Locale.ROOT,
        "get %.1f us, scan %.1f us",
        found.getFirst().p50Micros(),
        found.getLast().p50Micros());
  }

  private static long deleteKeys(BenchmarkStore store, KeyRange range, int atATime) {
    ScanOptions page = new ScanOptions(atATime, Long.MAX_VALUE, false, true);
    long deleted = 0;
    KeyRange rest = range;
    while (rest != null) {
      KeyRange from = rest;
      ScanPage found = store.manager.read(ReadPoint.LATEST, view -> view.scan(from, page));
      store.manager.execute(
          TransactionOptions.DEFAULTS,
          view -> {
            found.entries().forEach(entry -> view.delete(entry.key()));
            return true;
          });
      deleted += found.entries().size();
      rest = found.rest();
    }
    return deleted;
  }

  private void expire(int round, BenchmarkStore store) {
    long started = System.nanoTime();
    CompletableFuture<Integer> job = CompletableFuture.supplyAsync(() -> expireAll(store));
    RoundResult.Latency beside = repeat(job::isDone, store::put).getFirst();
    int runs = job.join();
    long took = System.nanoTime() - started;
    store.flush();
    store.store.compact();
    RoundResult.Latency alone = repeat(until(took / 1e9), store::put).getFirst();
    RangesCommand.print(
        round,
        "keys expired in %.1f s, %d runs; put %.2f ms (worst %.0f), alone %.2f ms (worst %.0f)",
        took / 1e9,
        runs,
        beside.p50Micros() / 1e3,
        beside.maxMicros() / 1e3,
        alone.p50Micros() / 1e3,
        alone.maxMicros() / 1e3);
  }

  /** Returns how many runs it took. */
  private int expireAll(BenchmarkStore store) {
    ExpiredKeyDeleter expiry = new ExpiredKeyDeleter(store.store, store.manager);
    int runs = 1;
    for (int left = keys - expiry.expireOverdue(); left > 0; left -= expiry.expireOverdue()) {
      LockSupport.parkNanos(REST_NANOS);
      runs++;
    }
    return runs;
  }

  private static BooleanSupplier until(double seconds) {
    long end = System.nanoTime() + (long) (seconds * 1e9);
    return () -> System.nanoTime() - end >= 0;
  }

  /** Takes steps in turn, each with one of the other keys; how long each step took. */
  private List<RoundResult.Latency> repeat(BooleanSupplier isOver, LongConsumer... steps) {
    List<Histogram> nanos = new ArrayList<>();
    for (LongConsumer _ : steps) {
      nanos.add(new Histogram(3));
    }
    do {
      for (int i = 0; i < steps.length; i++) {
        int number = random.nextInt(OTHER_KEYS);
        long began = System.nanoTime();
        steps[i].accept(number);
        nanos.get(i).recordValue(System.nanoTime() - began);
      }
    } while (!isOver.getAsBoolean());
    return nanos.stream().map(RoundResult.Latency::of).toList();
  }
}

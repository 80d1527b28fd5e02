package io.varve.bench.retention;

import io.varve.bench.measure.RunDirectory;
import io.varve.model.Durability;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.StoreId;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.DataDirectory;
import io.varve.txn.BenchmarkStore;
import io.varve.txn.options.TransactionOptions;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

/** Compares reads of keys that have 1,000 flushed versions with reads of keys that have one. */
final class VersionsScenario {
  private static final int KEYS = 2_000;
  private static final int VERSIONS = 1_000;
  private static final int ROUNDS = 7;
  private static final int READS = 100_000;

  private final SplittableRandom random = new SplittableRandom(1);
  private final int valueBytes;

  VersionsScenario(int valueBytes) {
    this.valueBytes = valueBytes;
  }

  void run(RunDirectory directory) throws IOException {
    try (BenchmarkStore one = fill(directory.next(), 1);
        BenchmarkStore many = fill(directory.next(), VERSIONS)) {
      double[] ratios = new double[ROUNDS];
      for (int round = -1; round < ROUNDS; round++) { // the first one warms up
        double ofOne = nanosPerRead(one.store);
        double ofMany = nanosPerRead(many.store);
        ratios[Math.max(0, round)] = ofMany / ofOne;
        RetentionCommand.print(
            "round %d: a read takes %,.0f ns with 1 version, %,.0f ns with %,d",
            round + 1, ofOne, ofMany, VERSIONS);
      }
      Arrays.sort(ratios);
      RetentionCommand.print(
          "median ratio %.2f (%.2f to %.2f), without the read cache",
          ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1]);
      countSeeks(one.store, directory.next(), 1);
      countSeeks(many.store, directory.next(), VERSIONS);
    }
  }

  private BenchmarkStore fill(Path directory, int versions) {
    BenchmarkStore filled = new BenchmarkStore(directory, Durability.FLUSH_ONLY, 0);
    for (int version = 0; version < versions; version++) {
      var _ =
          filled.manager.execute(
              TransactionOptions.DEFAULTS,
              view -> {
                for (int i = 0; i < KEYS; i++) {
                  view.put(BenchmarkStore.key(i), RetentionCommand.incompressible(valueBytes));
                }
                return true;
              });
    }
    filled.flush();
    filled.store.compact();
    return filled;
  }

  private double nanosPerRead(MvccStore store) {
    long began = System.nanoTime();
    for (int i = 0; i < READS; i++) {
      try (Snapshot snapshot = store.snapshot()) {
        Objects.requireNonNull(snapshot.get(BenchmarkStore.key(random.nextInt(KEYS))));
      }
    }
    return (double) (System.nanoTime() - began) / READS;
  }

  /** Scans a copy of the store, whose engine counts the calls of its iterators. */
  private static void countSeeks(MvccStore source, Path copy, int versions) throws IOException {
    Path database = DataDirectory.database(Files.createDirectories(copy));
    var _ = source.checkpoint(database);
    Map<String, Integer> calls = new ConcurrentHashMap<>();
    StorageService engine =
        counting(
            StorageService.class,
            RocksDbStorageService.open(RocksDbSettings.defaults(database)),
            calls);
    try (MvccStore store =
            MvccStore.open(
                engine,
                MvccSettings.defaults(copy),
                InstantSource.system(),
                StoreId.of(1),
                MvccListener.NONE);
        Snapshot snapshot = store.snapshot()) {
      for (ScanOptions scan : List.of(ScanOptions.first(KEYS), ScanOptions.last(KEYS))) {
        calls.clear();
        double keys = snapshot.scan(KeyRange.ALL, scan).entries().size();
        RetentionCommand.print(
            "%s scan with %,d versions: %.3f seeks and %.1f steps for each key",
            scan.reverse() ? "reverse" : "forward",
            versions,
            sum(calls, "seek.*|first.*|get") / keys,
            sum(calls, "next|prev") / keys);
      }
    }
    RunDirectory.delete(copy);
  }

  private static int sum(Map<String, Integer> calls, String methods) {
    return calls.entrySet().stream()
        .filter(call -> call.getKey().matches(methods))
        .mapToInt(Map.Entry::getValue)
        .sum();
  }

  private static <T> T counting(Class<T> type, T target, Map<String, Integer> calls) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          calls.merge(method.getName(), 1, Integer::sum);
          Object result = method.invoke(target, arguments);
          return result instanceof StorageIterator rows
              ? counting(StorageIterator.class, rows, calls)
              : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}

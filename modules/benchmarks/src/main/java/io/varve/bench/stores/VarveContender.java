package io.varve.bench.stores;

import io.varve.embedded.Options;
import io.varve.embedded.TunedVarve;
import io.varve.embedded.Varve;
import io.varve.jobs.JobListener;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.status.StorageStats;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.store.StoreOpener;
import io.varve.txn.Executed;
import io.varve.txn.ReadPoint;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TransactionSettings;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Varve's engine, with settings that the library does not offer. Flushes run when the store asks
 * for them, and prune runs every five seconds, all beside the work that is measured. One version of
 * a key is kept, as the others do.
 *
 * <p>The defaults of the service, but for the cache: three quarters of what all contenders have are
 * the read cache, in the heap, and one quarter is the block cache.
 */
public final class VarveContender implements Contender {
  private static final long BLOCK_CACHE_BYTES = CACHE_BYTES / 4;
  private static final long READ_CACHE_BYTES = CACHE_BYTES - BLOCK_CACHE_BYTES;

  private static final int PRUNE_SECONDS = 5;
  private static final Duration PRUNE_BUDGET = Duration.ofSeconds(1);
  private static final int PAGE_ENTRIES = 10_000;

  private final AtomicReference<@Nullable String> failedJob = new AtomicReference<>();
  private final ScheduledExecutorService pruner =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("bench-prune").daemon().factory());
  private final Varve varve;
  private final MvccStore store;
  private final StoreTransactionManager manager;

  /** Opens a store with these settings, and starts its maintenance. */
  public VarveContender(
      RocksDbSettings engine, MvccSettings settings, AdaptiveBatchSettings batch) {
    JobListener failures =
        new JobListener() {
          @Override
          public void ended(String job, Duration took, boolean ok) {
            if (!ok) {
              failedJob.set(job);
            }
          }
        };
    this.varve =
        TunedVarve.open(
            new StoreOpener(engine, settings, InstantSource.system()),
            patient(batch),
            Options.defaults().withMaintenanceInterval(Duration.ofDays(1)),
            failures);
    this.store = TunedVarve.engineOf(varve).store();
    this.manager = TunedVarve.engineOf(varve).transactions();
    var _ =
        pruner.scheduleWithFixedDelay(this::prune, PRUNE_SECONDS, PRUNE_SECONDS, TimeUnit.SECONDS);
  }

  /** In place of the store's own schedule, which would also flush a memtable that is not full. */
  private void prune() {
    try {
      store.prune(PruneRequest.scheduled(PRUNE_BUDGET));
    } catch (RuntimeException e) {
      failedJob.set("prune");
    }
  }

  static VarveContender open(Path directory, Durability durability) {
    return new VarveContender(
        engineSettings(directory), settings(directory, durability), AdaptiveBatchSettings.DEFAULTS);
  }

  public StorageStats engineStats() {
    return store.status().engine();
  }

  public StoreTransactionManager manager() {
    return manager;
  }

  private static RocksDbSettings engineSettings(Path directory) {
    return RocksDbSettings.defaults(directory.resolve("db")).withBlockCacheBytes(BLOCK_CACHE_BYTES);
  }

  private static MvccSettings settings(Path directory, Durability durability) {
    return MvccSettings.defaults(directory)
        .with(durability)
        .withCacheMaxBytes(READ_CACHE_BYTES)
        .with(new Retention(1, Duration.ZERO));
  }

  /** A bulk load waits for a flush as long as it takes: nobody is there who would try again. */
  private static TransactionSettings patient(AdaptiveBatchSettings batch) {
    TransactionSettings defaults = TransactionSettings.DEFAULTS;
    return new TransactionSettings(
        defaults.limits(),
        defaults.maxAttempts(),
        defaults.syncInterval(),
        Duration.ofMinutes(2),
        defaults.commitTimeout(),
        batch);
  }

  private void requireMaintenance() {
    String job = failedJob.get();
    if (job != null) {
      throw new IllegalStateException(
          "The " + job + " job has failed, so the measurement is void.");
    }
  }

  /** Of a load, every entry is a candidate, which is no part of what is measured next. */
  public void pruneAll() {
    boolean complete;
    do {
      complete = store.prune(PruneRequest.scheduled(PRUNE_BUDGET)).complete();
    } while (!complete);
  }

  @Override
  public void load(int keys) {
    write(keys, Dataset::key, Dataset::counter);
    flush();
    pruneAll();
    store.compaction().compact();
    requireMaintenance();
  }

  @Override
  public int increment(int number) {
    return update(Key.wrap(Dataset.key(number)), Dataset::incremented);
  }

  /** Reads a key and writes it in one transaction, and returns how often that had to start over. */
  public int update(Key key, UnaryOperator<byte[]> change) {
    Executed<Boolean> done =
        manager.execute(
            TransactionOptions.DEFAULTS,
            view -> {
              Entry entry = Objects.requireNonNull(view.get(key));
              view.put(key, Value.wrap(change.apply(entry.value().array()), null));
              return true;
            });
    return done.attempts() - 1;
  }

  @Override
  public long sum() {
    requireMaintenance();
    return manager.read(
        ReadPoint.LATEST,
        view -> {
          long sum = 0;
          KeyRange rest = KeyRange.ALL;
          while (rest != null) {
            ScanPage page = view.scan(rest, ScanOptions.first(PAGE_ENTRIES));
            for (Entry entry : page.entries()) {
              sum += Dataset.count(entry.value().array());
            }
            rest = page.rest();
          }
          return sum;
        });
  }

  /** Writes the entries with the numbers 0 to {@code entries - 1} in one bulk load. */
  public void write(int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values) {
    AdaptiveBatchWriter writer = manager.bulkWriter(entries, null, null, _ -> {});
    for (int i = 0; i < entries; i++) {
      writer.put(Key.wrap(keys.apply(i)), Value.wrap(values.apply(i), null));
    }
    writer.finish();
  }

  public void flush() {
    store.flush();
  }

  /** Waits until nothing is left to be flushed or compacted. */
  public void settle() throws InterruptedException {
    flush();
    while (store.storage().stats().compactions().pendingBytes() > 0) {
      Thread.sleep(BulkContender.POLL_MS);
    }
    requireMaintenance();
  }

  @Override
  public void close() {
    pruner.close();
    varve.close();
  }
}

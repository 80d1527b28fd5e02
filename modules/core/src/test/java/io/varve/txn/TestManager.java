package io.varve.txn;

import io.varve.backpressure.WriteAdmission;
import io.varve.log.LogRetention;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.StoreException;
import io.varve.model.history.Retention;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import io.varve.txn.simulation.SimulatedStore;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A manager on RocksDB with small limits, and the maintenance that a service would run beside it.
 */
public final class TestManager implements AutoCloseable {
  public static final int NOTHING_DUE = ExpiredKeyDeleter.NOTHING_DUE;
  public static final StoreId ID = StoreId.of(0x7E57L);

  private final MvccStore store;
  private final StoreTransactionManager manager;
  private volatile boolean ended;
  private final @Nullable Thread maintenance;
  private volatile @Nullable Throwable failure;

  private TestManager(MvccStore store, boolean withMaintenance) {
    this.store = store;
    this.manager = start(store, TransactionSettings.DEFAULTS, System::nanoTime);
    this.maintenance = withMaintenance ? Thread.ofPlatform().start(this::flushAndPrune) : null;
  }

  /** Settings under which flushes and prunes are many and small. */
  public static MvccSettings smallSettings(Path directory, Durability durability) {
    return MvccSettings.defaults(directory)
        .with(durability)
        .with(new MemTableLimits(64 << 10, 2_000, 4 << 20))
        .with(new Retention(1, Duration.ZERO))
        .with(new LogRetention(Duration.ZERO, 0));
  }

  /** A store without maintenance. */
  public static TestManager open(Path directory, MvccSettings settings) {
    return new TestManager(openStore(directory, settings, Clock.systemUTC()), false);
  }

  /** A store without maintenance whose time the test moves. */
  static TestManager open(Path directory, MvccSettings settings, InstantSource clock) {
    return new TestManager(openStore(directory, settings, clock), false);
  }

  /** A store that is flushed and pruned without a pause. */
  public static TestManager openWithMaintenance(Path directory, MvccSettings settings) {
    return new TestManager(openStore(directory, settings, Clock.systemUTC()), true);
  }

  static MvccStore openStore(Path directory, MvccSettings settings, InstantSource clock) {
    var engine = RocksDbStorageService.open(SimulatedStore.smallRocksDb(directory.resolve("db")));
    return MvccStoreFactory.open(engine, settings, clock, ID, MvccListener.NONE);
  }

  private void flushAndPrune() {
    try {
      while (!ended) {
        store.flush();
        store.prune(PruneRequest.scheduled(Duration.ofSeconds(1)));
      }
    } catch (StoreException e) {
      failure = ended ? null : e;
    } catch (RuntimeException | Error e) {
      failure = e;
    }
  }

  public MvccStore store() {
    return store;
  }

  public StoreTransactionManager manager() {
    return manager;
  }

  public Transaction begin(Isolation isolation) {
    return manager.begin(TransactionOptions.DEFAULTS.with(isolation).with(Duration.ofMinutes(5)));
  }

  public void put(Key key, String value) {
    put(manager, key, value);
  }

  static void put(StoreTransactionManager manager, Key key, String value) {
    var _ =
        manager.execute(
            TransactionOptions.DEFAULTS,
            view -> {
              view.put(key, Value.of(value));
              return "";
            });
  }

  public @Nullable String get(Key key) {
    return manager
        .read(ReadPoint.LATEST, view -> Optional.ofNullable(text(view.get(key))))
        .orElse(null);
  }

  public static @Nullable String text(@Nullable Entry entry) {
    return entry == null ? null : entry.value().utf8();
  }

  public static long number(@Nullable Entry entry) {
    return Long.parseLong(Objects.requireNonNull(text(entry)));
  }

  @Override
  public void close() {
    ended = true;
    try {
      if (maintenance != null) {
        maintenance.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      manager.close();
    }
    if (failure != null) {
      throw new AssertionError("maintenance failed", failure);
    }
  }

  /** Deletes the first expired key. Returns how many keys it deleted, or {@link #NOTHING_DUE}. */
  public static int expireOneKey(MvccStore store, StoreTransactionManager manager) {
    var deleter = new ExpiredKeyDeleter(store, manager);
    return deleter.expire(deleter.next(1));
  }

  /** Starts transactions over {@code store} that admit every write and have no listener. */
  public static StoreTransactionManager start(
      MvccStore store, TransactionSettings settings, LongSupplier nanoTime) {
    return StoreTransactionManager.start(
        store, settings, nanoTime, new WriteAdmission(), TransactionListener.NONE);
  }
}

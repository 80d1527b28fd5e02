package io.varve.txn;

import io.varve.log.LogRetention;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageService;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A store in the heap with transactions over it; time stands still. */
@NullMarked
public final class TransactionFixture implements AutoCloseable {
  static final Duration LONG = Duration.ofMinutes(5);

  static final TransactionSettings SETTINGS =
      new TransactionSettings(
          new TransactionLimits(16, 64, 20, 256, 3),
          4,
          LONG,
          Duration.ofMillis(20),
          LONG,
          AdaptiveBatchSettings.DEFAULTS);

  final AtomicLong nanos = new AtomicLong();
  final MvccStore store;
  public final StoreTransactionManager manager;

  TransactionFixture(Path directory, Durability durability) {
    this(InMemoryStorageService.create(), settings(directory, durability), SETTINGS);
  }

  public TransactionFixture(
      StorageService storage, MvccSettings mvccSettings, TransactionSettings settings) {
    store = store(storage, mvccSettings);
    manager = TestManager.start(store, settings, nanos::get);
  }

  public static MvccStore store(StorageService storage, MvccSettings settings) {
    return MvccStoreFactory.open(
        storage, settings, new ManualClock(1_700_000_000_000L), StoreId.of(1), MvccListener.NONE);
  }

  public static MvccSettings settings(Path directory, Durability durability) {
    return MvccSettings.defaults(directory)
        .with(durability)
        .with(new MemTableLimits(1 << 20, 1_000_000, 4 << 20))
        .withCacheMaxBytes(1 << 20)
        .with(RetentionPolicy.of(new Retention(1_000, Duration.ofDays(1))))
        .with(new LogRetention(Duration.ofDays(1), 1 << 30))
        .withRevisionBlock(16);
  }

  static TransactionOptions options(Isolation isolation) {
    return TransactionOptions.DEFAULTS.with(isolation);
  }

  Transaction begin() {
    return manager.begin(TransactionOptions.DEFAULTS);
  }

  /** Commits in a transaction of its own; its revision. */
  long put(String key, String value) {
    return manager
        .execute(
            TransactionOptions.DEFAULTS.labelled("writer of " + key),
            view -> {
              view.put(Key.of(key), Value.of(value));
              return true;
            })
        .revision()
        .value();
  }

  long delete(String key) {
    return manager
        .execute(
            TransactionOptions.DEFAULTS,
            view -> {
              view.delete(Key.of(key));
              return true;
            })
        .revision()
        .value();
  }

  /** The newest visible value. */
  @Nullable String get(String key) {
    return manager
        .read(ReadPoint.LATEST, view -> Optional.ofNullable(text(view.get(Key.of(key)))))
        .orElse(null);
  }

  static @Nullable String text(@Nullable Entry entry) {
    return entry == null ? null : entry.value().utf8();
  }

  @Override
  public void close() {
    manager.close();
  }

  public static TransactionSettings withLimits(
      TransactionSettings settings, TransactionLimits limits) {
    return new TransactionSettings(
        limits,
        settings.maxAttempts(),
        settings.syncInterval(),
        settings.stallTimeout(),
        settings.commitTimeout(),
        settings.batch());
  }
}

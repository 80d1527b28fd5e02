package io.varve.store;

import io.varve.feed.ChangeFeed;
import io.varve.feed.FeedLimits;
import io.varve.model.StoreId;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.storage.StorageService;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.PageSnapshots;
import io.varve.txn.TestManager;
import io.varve.txn.TransactionSettings;
import io.varve.txn.interactive.RegistrySettings;
import io.varve.txn.interactive.TransactionRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sessions as a service has them, for tests. */
@NullMarked
public final class TestSessions {
  /** Tries again at once. */
  private static final StoreManager.ReopenSettings PAUSES =
      new StoreManager.ReopenSettings(Duration.ofMillis(1), Duration.ofMillis(50));

  private TestSessions() {}

  /** Sessions over engines that {@code storage} opens, one after the other. */
  public static StoreManager open(Supplier<StorageService> storage, MvccSettings settings) {
    return open(storage, settings, () -> true);
  }

  /** The same; a store that failed is opened again once {@code mayReopen} says so. */
  public static StoreManager open(
      Supplier<StorageService> storage, MvccSettings settings, BooleanSupplier mayReopen) {
    return open(
        storage,
        settings,
        TransactionSettings.DEFAULTS,
        MvccListener.NONE,
        System::nanoTime,
        mayReopen);
  }

  /** The same, where a commit may take as long as {@code transactions} says. */
  public static StoreManager open(
      Supplier<StorageService> storage, MvccSettings settings, TransactionSettings transactions) {
    return open(storage, settings, transactions, MvccListener.NONE, System::nanoTime, () -> true);
  }

  /** The same, with a clock of the test's own for leases and timeouts. */
  public static StoreManager open(
      Supplier<StorageService> storage,
      MvccSettings settings,
      MvccListener listener,
      LongSupplier nanoTime) {
    return open(storage, settings, TransactionSettings.DEFAULTS, listener, nanoTime, () -> true);
  }

  /** Sessions over the stores that {@code opening} opens, one after the other. */
  public static StoreManager open(
      BiFunction<MvccListener, @Nullable ReopenState, MvccStore> opening, MvccListener listener) {
    return open(opening, listener, PAUSES);
  }

  static StoreManager open(
      BiFunction<MvccListener, @Nullable ReopenState, MvccStore> opening,
      MvccListener listener,
      StoreManager.ReopenSettings pauses) {
    return new StoreManager(
        opening,
        store -> over(store, TransactionSettings.DEFAULTS, System::nanoTime),
        listener,
        pauses,
        () -> true);
  }

  private static StoreManager open(
      Supplier<StorageService> storage,
      MvccSettings settings,
      TransactionSettings transactions,
      MvccListener listener,
      LongSupplier nanoTime,
      BooleanSupplier mayReopen) {
    return new StoreManager(
        (heard, before) ->
            MvccStoreFactory.open(
                storage.get(), settings, InstantSource.system(), StoreId.of(1), heard, before),
        store -> over(store, transactions, nanoTime),
        listener,
        PAUSES,
        mayReopen);
  }

  private static StoreSession over(
      MvccStore store, TransactionSettings transactions, LongSupplier nanoTime) {
    var manager = TestManager.start(store, transactions, nanoTime);
    return new StoreSession(
        store,
        manager,
        new TransactionRegistry(
            store,
            manager,
            new RegistrySettings(
                Duration.ofMinutes(1), 1_000_000, Duration.ofHours(1), 10, Duration.ofSeconds(1)),
            new SplittableRandom(1),
            InstantSource.system()),
        new IdempotentRequests(store, Duration.ofSeconds(1)),
        new PageSnapshots(store, Duration.ofSeconds(10), 10, nanoTime),
        new ChangeFeed(store.commitReader(), FeedLimits.ofHeap(1 << 26), new SplittableRandom(1)),
        new byte[32]);
  }
}

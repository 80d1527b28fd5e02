package io.varve.txn.simulation;

import io.varve.feed.ChangeFeed;
import io.varve.feed.FeedEndReason;
import io.varve.feed.FeedLimits;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.file.LogDirectory;
import io.varve.log.file.MemoryLogs;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.RestorePreparer;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.StoreFiles;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TestManager;
import io.varve.txn.TransactionSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** A store that is opened, closed, crashed and opened again. One thread. */
public final class SimulatedStore {
  private static final StoreId ID = StoreId.of(0x51EEDL);

  /** Small, so that the log is trimmed and goes on in many files. */
  private static final long SEGMENT_BYTES = 12 << 10;

  /** So that watchers overflow and read the log. */
  private static final FeedLimits TIGHT = new FeedLimits(5, 300, 1_000);

  private final Path root;
  private final boolean onRocksDb;
  private final SimulationClock clock;
  private InMemoryStorageService.State memory = new InMemoryStorageService.State();
  private final MemoryLogs logs;

  private Path directory;
  private int copies;
  private boolean powerFails;
  private volatile boolean flushNeeded;

  private @Nullable CrashingStorage storage;
  private @Nullable MvccStore store;
  private @Nullable StoreTransactionManager manager;
  private @Nullable ChangeFeed feed;

  /** {@code seed}: what a power failure leaves of the log follows from it. */
  SimulatedStore(Path root, boolean onRocksDb, SimulationClock clock, long seed) {
    this.logs = new MemoryLogs(seed);
    this.root = root;
    this.onRocksDb = onRocksDb;
    this.clock = clock;
    this.directory = root.resolve("store-0");
  }

  /** A RocksDB that makes many small files. */
  public static RocksDbSettings smallRocksDb(Path directory) {
    return RocksDbSettings.defaults(directory)
        .withBlockCacheBytes(1 << 20)
        .withMetaWriteBufferBytes(64 << 10)
        .withSstTargetBytes(4 << 10);
  }

  Path directory() {
    return directory;
  }

  boolean isOnRocksDb() {
    return onRocksDb;
  }

  /** Whether the next crash takes away what was not synced; only in memory. */
  void powerFails(boolean fails) {
    powerFails = fails && !onRocksDb;
  }

  boolean losesUnsynced() {
    return powerFails;
  }

  /** Opens the store; crashes at the given change, if it is not 0, be it during the opening. */
  void open(MvccSettings settings, TransactionSettings transactions, int crashAt, boolean applied) {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    CrashingStorage opened = new CrashingStorage(engine(), onRocksDb, this::keepFiles);
    storage = opened;
    opened.crashAt(crashAt, applied);
    MvccListener listener =
        new MvccListener() {
          @Override
          public void flushNeeded() {
            flushNeeded = true;
          }
        };
    LogDirectory log = onRocksDb ? new DiskLogDirectory(directory.resolve("log")) : logs;
    store =
        MvccStoreFactory.open(
            opened,
            settings.with(new CommitLogOptions(opened.over(log), SEGMENT_BYTES)),
            clock,
            ID,
            listener);
    manager = TestManager.start(store, transactions, clock::nanoTime);
    feed = new ChangeFeed(store.commitReader(), TIGHT, new SplittableRandom(SEGMENT_BYTES));
  }

  /** Returns a copy of the engine of a store in the heap, all of whose commits are flushed. */
  InMemoryStorageService.State checkpoint() {
    return memory.copy();
  }

  /** Replaces a store in the heap, which is closed, with a checkpoint of it. Returns its new id. */
  StoreId restore(InMemoryStorageService.State checkpoint, long revision) {
    copies++;
    StoreId id = StoreId.of(-copies); // negative: it also names a hold
    try (StorageService replaced = engine();
        StorageService copy = InMemoryStorageService.over(checkpoint)) {
      var _ =
          RestorePreparer.prepare(
              copy,
              new Revision(revision),
              Instant.EPOCH,
              clock.instant(),
              id,
              RestorePreparer.lastAssigned(replaced),
              RestorePreparer.logOf(replaced));
    }
    memory = checkpoint;
    return id;
  }

  private StorageService engine() {
    if (onRocksDb) {
      return RocksDbStorageService.open(smallRocksDb(directory.resolve("db")));
    }
    return InMemoryStorageService.over(memory);
  }

  private void keepFiles() {
    if (onRocksDb) {
      copies++;
      StoreFiles.copyAsKilled(directory, root.resolve("store-" + copies));
    } else if (powerFails) {
      logs.powerFailure();
    } else {
      logs.kill();
    }
  }

  MvccStore store() {
    return Objects.requireNonNull(store);
  }

  StoreTransactionManager manager() {
    return Objects.requireNonNull(manager);
  }

  ChangeFeed feed() {
    return Objects.requireNonNull(feed);
  }

  CrashingStorage storage() {
    return Objects.requireNonNull(storage);
  }

  /** Whether a flush was asked for since the last call. */
  boolean takeFlushNeeded() {
    boolean needed = flushNeeded;
    flushNeeded = false;
    return needed;
  }

  void close() {
    if (feed != null) {
      feed.end(FeedEndReason.SHUTTING_DOWN);
    }
    if (manager != null) {
      manager.close();
      manager = null;
      store = null;
    }
  }

  /** Ends the threads of a crashed store and goes on with what the crash left. */
  void leaveCrashed() {
    try {
      close();
    } catch (StoreException _) {
      // It could not write any more.
    } finally {
      manager = null;
      store = null;
    }
    if (onRocksDb) {
      StoreFiles.deleteAll(directory);
      directory = root.resolve("store-" + copies);
    }
  }

  /** Ends it after a test that failed, whatever its state. */
  void abandon() {
    try {
      close();
    } catch (RuntimeException _) {
      // The test has failed already and says why.
    }
  }
}

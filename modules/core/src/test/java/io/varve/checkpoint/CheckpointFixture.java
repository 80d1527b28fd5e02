package io.varve.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.LogRetention;
import io.varve.log.Write;
import io.varve.log.file.DiskLogDirectory;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.RocksDbCheckpointEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A store on disk, a model of it, and the checkpoints of both. */
@NullMarked
public final class CheckpointFixture implements StoreRestarter {
  static final long START_MS = 1_764_000_000_000L;
  private static final int EVERYTHING = 1_000_000;
  private static final long SEGMENT_BYTES = 32 << 10;

  private final Path dataDirectory;
  private final Durability durability;
  private final ManualClock clock = new ManualClock(START_MS);
  private final AtomicLong ids;
  private @Nullable MvccStore store;

  /** The highest revision that was ever given out, by any life of the store. */
  private long highest;

  int swaps;
  boolean crashed;

  CheckpointFixture(Path dataDirectory, Durability durability) {
    this.dataDirectory = dataDirectory;
    this.durability = durability;
    this.ids = new AtomicLong(1);
  }

  Path dataDirectory() {
    return dataDirectory;
  }

  /** The logs of the store, and of those before it that are not deleted yet. */
  Path logs() {
    return dataDirectory.resolve("log");
  }

  Path checkpoints() {
    return dataDirectory.resolve("checkpoints");
  }

  ManualClock clock() {
    return clock;
  }

  long highest() {
    return highest;
  }

  MvccStore open() {
    MvccSettings settings =
        MvccSettings.defaults(dataDirectory)
            .with(durability)
            .with(new MemTableLimits(1L << 20, 1_000_000, 1L << 26))
            .withCacheMaxBytes(1 << 20)
            .with(RetentionPolicy.of(new Retention(1_000, Duration.ofDays(1))))
            .with(new LogRetention(Duration.ofHours(1), 1L << 30))
            .withRevisionBlock(16)
            .with(new CommitLogOptions(new DiskLogDirectory(logs()), SEGMENT_BYTES));
    store =
        MvccStoreFactory.open(
            new Engine().open(dataDirectory.resolve("db")),
            settings,
            clock,
            StoreId.of(0xAB),
            MvccListener.NONE);
    return store;
  }

  MvccStore store() {
    assertThat(store).isNotNull();
    return store;
  }

  void close() {
    if (store != null) {
      store.close();
      store = null;
    }
  }

  CheckpointService service() {
    return service((_, _) -> {});
  }

  /**
   * Returns a service that reports its steps: those on files, and those of the store and engine.
   */
  CheckpointService service(FileOperations.StepListener listener) {
    Engine engine =
        new Engine() {
          @Override
          public StorageService open(Path database) {
            listener.before("prepare", database);
            return super.open(database);
          }
        };
    return new CheckpointService(
        () -> {
          listener.before("checkpoint", dataDirectory);
          return store();
        },
        new CheckpointSettings(dataDirectory, checkpoints(), "1.2.3"),
        engine,
        clock,
        () -> StoreId.of(ids.incrementAndGet()),
        ErasureLookup.NONE,
        new FileOperations(listener));
  }

  /** What a start does before it opens the store. */
  CheckpointService start() {
    CheckpointService service = service();
    service.clearUnfinished();
    return service;
  }

  @Override
  public RestoredCheckpoint whileClosed(LongFunction<RestoredCheckpoint> work) {
    swaps++;
    store().close();
    store = null;
    try {
      return work.apply(highest);
    } finally {
      if (!crashed) {
        DataDirectoryRestore.finish(dataDirectory);
        open();
      }
    }
  }

  long put(String key, String value) {
    return commit(new Write(Key.of(key), Value.of(value)));
  }

  long commit(Write... writes) {
    long revision = StoreCommits.commit(store(), writes);
    highest = Math.max(highest, revision);
    return revision;
  }

  /** Random commits, some of which delete, and flushes between them. */
  void work(Random random, int commits) {
    for (int i = 0; i < commits; i++) {
      clock.advance(Duration.ofMillis(random.nextInt(700)));
      Key key = Key.of("k" + random.nextInt(30));
      Value value = random.nextInt(4) == 0 ? null : Value.of("v" + random.nextLong());
      commit(new Write(key, value), new Write(Key.of("c"), Value.of("" + random.nextInt())));
      if (random.nextInt(40) == 0) {
        store().flush();
      }
    }
  }

  /**
   * Everything that can be read at a revision, the history of each key included. Times are to the
   * second: the log, which knows more, is not part of a checkpoint.
   */
  static Map<String, List<String>> state(MvccStore store, long revision) {
    Map<String, List<String>> state = new TreeMap<>();
    try (Snapshot snapshot = store.snapshotAt(new Revision(revision))) {
      for (Entry entry : snapshot.scan(KeyRange.ALL, ScanOptions.first(EVERYTHING)).entries()) {
        List<HistoryEntry> history = snapshot.history(entry.key(), EVERYTHING);
        state.put(entry.toString(), history.stream().map(CheckpointFixture::text).toList());
      }
    }
    return state;
  }

  private static String text(HistoryEntry version) {
    return version.revision()
        + "="
        + version.value()
        + "@"
        + version.time().truncatedTo(ChronoUnit.SECONDS);
  }

  /** The engine as the service opens it, with small buffers. */
  public static class Engine implements CheckpointEngine {
    private static RocksDbSettings settings(Path directory) {
      return RocksDbSettings.defaults(directory)
          .withBlockCacheBytes(4 << 20)
          .withMetaWriteBufferBytes(256 << 10);
    }

    @Override
    public StorageService openReadOnly(Path database, Path infoLogDirectory) {
      return new RocksDbCheckpointEngine(settings(database))
          .openReadOnly(database, infoLogDirectory);
    }

    @Override
    public StorageService open(Path database) {
      try {
        Files.createDirectories(database.toAbsolutePath().getParent());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return RocksDbStorageService.open(settings(database));
    }

    @Override
    public Lock lock(Path database) {
      return RocksDbLock.take(database)::close;
    }

    @Override
    public String version() {
      return RocksDbStorageService.engineVersion();
    }
  }

  /** The end of the process, as far as the code under test can tell. */
  static final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Crash(String step) {
      super(step);
    }
  }

  /** Every file and directory below {@code root}, with all bytes. */
  public static Map<String, String> bytes(Path root) {
    Map<String, String> content = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.toList()) {
        String bytes =
            Files.isDirectory(path) ? "/" : HexFormat.of().formatHex(Files.readAllBytes(path));
        content.put(root.relativize(path).toString(), bytes);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return content;
  }

  static List<String> names(Path directory) {
    return FileOperations.list(directory).stream().map(FileOperations::name).toList();
  }

  public static void copy(Path from, Path to) {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

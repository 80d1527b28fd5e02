package io.varve.store;

import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.cluster.standalone.StartCheck;
import io.varve.config.DirectoryPreparation;
import io.varve.config.settings.DerivedLimits;
import io.varve.config.settings.StoreProperties;
import io.varve.log.LogRetention;
import io.varve.log.file.DiskLogDirectory;
import io.varve.model.StoreId;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.rocksdb.RocksDbSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.util.FileSystemUtils;

/** A data directory, and the steps that the service takes to start on it, without a server. */
@NullMarked
final class StoreFixture implements AutoCloseable, MvccListener {
  static final String ACCEPT_LOSS = "varve.recovery.accept-data-loss=true";

  private static final long SEGMENT_BYTES = 16 << 10;
  private static final DerivedLimits LARGE_MACHINE = new DerivedLimits(4L << 30, 1L << 40);
  private static final AtomicLong IDS = new AtomicLong();

  final Path directory;
  final List<String> warnings = new CopyOnWriteArrayList<>();

  private final InstantSource clock;
  private final Map<String, String> properties = new HashMap<>();
  private @Nullable MvccStore store;

  StoreFixture(Path directory, InstantSource clock, List<String> settings) {
    this.directory = directory;
    this.clock = clock;
    properties.put("varve.data-dir", directory.toString());
    properties.put("varve.rocksdb.meta-write-buffer", "64KB");
    properties.put("varve.rocksdb.block-cache", "1MB");
    properties.put("varve.cache.max-bytes", "64KB");
    properties.put("varve.prune.keep-versions", "1");
    properties.put("varve.prune.keep-age", "1h");
    settings.forEach(setting -> put(properties, setting));
  }

  private static void put(Map<String, String> properties, String setting) {
    int equals = setting.indexOf('=');
    properties.put(setting.substring(0, equals), setting.substring(equals + 1));
  }

  private StoreProperties bind(String... settings) {
    Map<String, String> all = new HashMap<>(properties);
    Arrays.stream(settings).forEach(setting -> put(all, setting));
    return new Binder(new MapConfigurationPropertySource(all))
        .bindOrCreate("varve", StoreProperties.class);
  }

  /** Stops the store if it is open, and starts it with some more {@code name=value} settings. */
  MvccStore start(String... settings) {
    stop();
    StoreProperties bound = bind(settings);
    MvccSettings mvcc =
        bound
            .toSettings(new LogRetention(Duration.ofDays(1), 1 << 30))
            .with(
                new CommitLogOptions(
                    new DiskLogDirectory(directory.resolve("log")), SEGMENT_BYTES));
    var opener = new StoreOpener(bound.toEngineSettings(LARGE_MACHINE), mvcc, clock);
    new DirectoryPreparation(
            new StartCheck(
                directory, directory.resolve("raft"), null, bound.recovery().leaveCluster()),
            DirectoryPreparation.NewStoreCheck.NONE,
            checkpoints(),
            bound.checkpointToRestore(),
            null,
            null,
            null,
            false,
            bound.recovery().acceptDataLoss())
        .run(opener);
    store = opener.open(this, null);
    return store;
  }

  MvccStore store() {
    return Objects.requireNonNull(store);
  }

  CheckpointService checkpoints() {
    RocksDbSettings engine = bind().toEngineSettings(LARGE_MACHINE);
    return new CheckpointService(
        this::store,
        new CheckpointSettings(directory, directory.resolve("checkpoints"), "test"),
        new RocksDbCheckpointEngine(engine),
        clock,
        () -> StoreId.of(IDS.incrementAndGet()));
  }

  @Override
  public void harmlessDamage(String warning) {
    warnings.add(warning);
  }

  /** Ends the store without writing anything, as a kill of its process does. */
  void kill() {
    if (store != null) {
      store.abandon("The test has ended the process.");
      store = null;
    }
  }

  @Override
  public void close() {
    stop();
  }

  void stop() {
    if (store != null) {
      store.close();
      store = null;
    }
  }

  /** The content of each file, by its path in the data directory. */
  SortedMap<String, byte[]> read() {
    SortedMap<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(directory.relativize(file).toString(), Files.readAllBytes(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  /** Replaces the data directory. A checkpoint shares no file with the store, like a backup. */
  void reset(Map<String, byte[]> files) {
    kill();
    warnings.clear();
    try {
      FileSystemUtils.deleteRecursively(directory);
      Files.createDirectories(directory.resolve("db/ingest"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    files.forEach(this::write);
  }

  /** Writes a file in place, or deletes it if {@code content} is null. */
  void write(String name, byte @Nullable [] content) {
    Path file = directory.resolve(name);
    try {
      if (content == null) {
        Files.delete(file);
      } else {
        Files.createDirectories(file.getParent());
        Files.write(file, content);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

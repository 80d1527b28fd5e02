package io.varve.backup;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointFixture;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.checkpoint.RestoreSource;
import io.varve.log.BackupPin;
import io.varve.log.LogRetention;
import io.varve.log.Write;
import io.varve.log.file.DiskLogDirectory;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.store.DataDirectory;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A store with a continuous backup to a directory, whose rounds the test runs itself. */
@NullMarked
final class BackupFixture implements AutoCloseable {
  static final Duration INTERVAL = Duration.ofHours(1);
  static final Duration KEEP_AGE = Duration.ofHours(10);

  private static final CheckpointEngine ENGINE = new CheckpointFixture.Engine();
  private static final AtomicLong IDS = new AtomicLong(0x100);

  final Path directory;
  final Path bucket;
  final ManualClock clock;

  /** The paths of all objects that were stored. */
  final List<String> created = new ArrayList<>();

  /** Gets the name and the path of each call before it is made, and "created" after an upload. */
  BiConsumer<String, String> onCall = (_, _) -> {};

  /** The warnings of the last restore. */
  List<String> warnings = List.of();

  BackupEncryption encryption = BackupEncryption.NONE;
  Leadership leadership = Leadership.STANDALONE;
  Durability durability = Durability.SYNC_ON_COMMIT;
  Duration keepAge = KEEP_AGE;
  long maxLogBytes = 1 << 30;

  private BackupPin pin = new BackupPin(maxLogBytes);
  private @Nullable MvccStore store;
  private @Nullable ContinuousBackup backup;

  BackupFixture(Path directory, Path bucket, ManualClock clock) {
    this.directory = directory;
    this.bucket = bucket;
    this.clock = clock;
  }

  /** Opens the store, with a backup that remembers nothing. */
  void start() {
    start(clock);
  }

  /** Starts like {@link #start()}, with a separate clock for the backup. */
  void start(InstantSource backupClock) {
    pin = new BackupPin(maxLogBytes);
    store = open(directory);
    var location =
        new BackupLocation("file:" + bucket, null, _ -> new ObservedObjects(), encryption);
    backup =
        new ContinuousBackup(
            new BackupSettings(location, INTERVAL, keepAge, checkpointSettings().uploadDirectory()),
            this::store,
            open -> leadership.confirm(open),
            pin,
            ENGINE,
            backupClock);
  }

  private MvccStore open(Path root) {
    MvccSettings settings =
        MvccSettings.defaults(root)
            .with(durability)
            .with(new Retention(1, Duration.ZERO))
            .with(new LogRetention(Duration.ZERO, 0))
            .with(
                new CommitLogOptions(new DiskLogDirectory(root.resolve("log")), 16 << 10)
                    .with(pin));
    return MvccStoreFactory.open(
        ENGINE.open(root.resolve("db")),
        settings,
        clock,
        StoreId.of(IDS.incrementAndGet()),
        MvccListener.NONE);
  }

  /** Gives the running backup a store with another id, as a restore over HTTP does. */
  void replaceStore() {
    store().close();
    store = open(directory.resolve("replacement"));
  }

  CheckpointSettings checkpointSettings() {
    return new CheckpointSettings(directory, directory.resolve("checkpoints"), "test");
  }

  MvccStore store() {
    return Objects.requireNonNull(store);
  }

  ContinuousBackup backup() {
    return Objects.requireNonNull(backup);
  }

  /** Writes a key, a second after the last event. */
  long put(String key, String value) {
    clock.advance(Duration.ofSeconds(1));
    return StoreCommits.commit(store(), new Write(Key.of(key), Value.of(value)));
  }

  /** Runs a round of the log, and then one of checkpoints. */
  void upload() {
    clock.advance(Duration.ofSeconds(1));
    backup().uploadLog();
    backup().uploadCheckpointIfDue();
  }

  /** Flushes, and prunes as an operator does, which trims all of the log that may go. */
  void prune() {
    var _ = store().flush();
    clock.advance(Duration.ofMinutes(10));
    var _ = store().prune(new PruneRequest(null, false, Duration.ofSeconds(10)));
  }

  StateDigest digest() {
    return store().digest(store().visible(), () -> {});
  }

  BackupLocation location() {
    return BackupLocation.of("file:" + bucket, null, null).with(encryption);
  }

  BackupCatalog catalog() {
    return location().ofStore(store().storeId()).list().getFirst();
  }

  /** The objects of the store in a directory of the backup, sorted. */
  List<Path> objects(String name) {
    String path = store().storeId() + "/" + name;
    return new DirectoryObjectStore(bucket)
        .list(path, "").keySet().stream().map(bucket.resolve(path)::resolve).toList();
  }

  /**
   * Does what a start with {@code varve.restore} does, and opens the store, also after an error.
   * Returns the restored revision, or 0 if an earlier start has restored it.
   */
  Revision restore(BackupLocation from, @Nullable Object target) {
    close();
    DataDirectory.prepare(directory);
    var checkpoints =
        new CheckpointService(
            this::store,
            checkpointSettings(),
            ENGINE,
            clock,
            () -> StoreId.of(IDS.incrementAndGet()),
            location().erasures(ENGINE, clock));
    try {
      checkpoints.clearUnfinished();
      var restored =
          checkpoints.restoreAtStart(
              from.at(RestoreTarget.parse(Objects.toString(target, null)), ENGINE, clock));
      warnings = restored == null ? List.of() : restored.warnings();
      return restored == null ? new Revision(0) : restored.revision();
    } finally {
      start();
    }
  }

  /** Performs only the first step of a restore, which copies a moment out of the backup. */
  RestoreSource.Copy download(BackupLocation from, long revision) throws IOException {
    return from.at(RestoreTarget.parse(Long.toString(revision)), ENGINE, clock)
        .copyTo(Files.createTempDirectory(directory.getParent(), "download"));
  }

  /** Ends the store without writing anything. */
  void kill() {
    store().abandon("The test has ended the process.");
    close();
  }

  @Override
  public void close() {
    if (store != null) {
      backup().close();
      store.close();
      store = null;
    }
  }

  final class ObservedObjects implements ObjectStore {
    private final ObjectStore files = new DirectoryObjectStore(bucket);

    @Override
    public List<String> directories() {
      return files.directories();
    }

    @Override
    public SortedMap<String, Metadata> list(String path, String after) {
      onCall.accept("list", path);
      return files.list(path, after);
    }

    @Override
    public void store(String path, Content content, boolean replaces) {
      onCall.accept(replaces ? "replace" : "create", path);
      files.store(path, content, replaces);
      if (!replaces) {
        created.add(path);
        onCall.accept("created", path);
      }
    }

    @Override
    public <T> T read(String path, Reader<T> reader) {
      onCall.accept("read", path);
      return files.read(path, reader);
    }

    @Override
    public void delete(String path) {
      onCall.accept("delete", path);
      files.delete(path);
    }

    @Override
    public void close() {
      files.close();
    }
  }
}

package io.varve.storage.rocksdb;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.StorageStats;
import io.varve.storage.ColumnFamily;
import io.varve.storage.FirstCorruption;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the storage engine with RocksDB. Thread-safe. */
public final class RocksDbStorageService implements StorageService {
  /*
   * Native objects. Those that live as long as the store belong to `handles`. Cursors and
   * ingestions own the objects that they open and stay inside the barrier until they are closed. All
   * others are opened and closed within one method. So once the barrier is drained, no native object
   * is in use and closing is safe.
   *
   * Durability. Every write goes through the write-ahead log and is synced. Ingestions are durable
   * on return.
   */
  private static final Logger log = LoggerFactory.getLogger(RocksDbStorageService.class);

  private final RocksDbHandles handles;
  private final RocksDbDirectory directory;
  private final ManifestVerifier manifest;
  private final RocksDbOptionsFactory options;
  private final CloseBarrier barrier = new CloseBarrier();
  private final FirstCorruption damage = new FirstCorruption();
  private final AtomicBoolean isDamageMarked = new AtomicBoolean();
  private final RocksDbDatabase database;
  private final RocksDB db;
  private final WriteOptions synced;
  private final RocksDbPointReads pointReads;
  private final CompactionTuner tuner;
  private final CompactRangeOptions compaction;
  private final AtomicLong ingestions = new AtomicLong();
  private final boolean readOnly;

  @GuardedBy("this")
  private boolean closed;

  /**
   * Opens the store in the directory of the settings, or creates one if there is none. Throws
   * {@code STORE_LOCKED}, {@code DATA_DIRECTORY_NOT_WRITABLE}, {@code NOT_A_VARVE_STORE}, {@code
   * STORAGE_CORRUPTED} or {@code STORAGE_IO}.
   */
  public static RocksDbStorageService open(RocksDbSettings settings) {
    return open(settings, _ -> {});
  }

  /**
   * Opens a store like {@link #open(RocksDbSettings)}, but discards the records that follow damage
   * in its write-ahead log.
   */
  public static RocksDbStorageService openAcceptingLoss(RocksDbSettings settings) {
    return open(settings, true, _ -> {});
  }

  /**
   * Checks and locks a store like {@link #open(RocksDbSettings)}, and opens it like {@link
   * #openReadOnly}. Returns null if the store is still to be created.
   */
  public static @Nullable RocksDbStorageService openUnchanged(RocksDbSettings settings) {
    RocksDbLibrary.load();
    var directory = new RocksDbDirectory(settings.directory());
    try (RocksDbLock _ = RocksDbLock.take(directory.path())) {
      if (!Files.isDirectory(directory.path()) || directory.prepare(false)) {
        return null;
      }
    }
    return open(
        settings,
        (options, handles) -> {
          handles.own(RocksDbLock.take(directory.path()));
          DBOptions dbOptions = options.readOnlyDatabase(directory.path());
          return new RocksDbStorageService(directory, options, handles, dbOptions, true);
        });
  }

  /**
   * Opens a store like {@link #open(RocksDbSettings)}; lets a test change the options of RocksDB.
   */
  static RocksDbStorageService open(RocksDbSettings settings, Consumer<DBOptions> customizer) {
    return open(settings, false, customizer);
  }

  private static RocksDbStorageService open(
      RocksDbSettings settings, boolean acceptsLoss, Consumer<DBOptions> customizer) {
    RocksDbLibrary.load();
    var directory = new RocksDbDirectory(settings.directory());
    directory.create();
    return open(
        settings,
        (options, handles) -> {
          handles.own(RocksDbLock.inProcess(directory.path()));
          boolean createMissing = directory.prepare(acceptsLoss);
          DBOptions dbOptions = options.database(createMissing);
          customizer.accept(dbOptions);
          StoreException known = new CorruptionMarker(directory.path()).recheck();
          options.setAutoCompactions(createMissing && known == null);
          var store = new RocksDbStorageService(directory, options, handles, dbOptions, false);
          if (known != null) {
            var _ = store.damage.note(known);
          }
          directory.clearStaging();
          store.tuner.start(known == null);
          store.manifest.noteLength();
          return store;
        });
  }

  /**
   * Opens the store in the directory of the settings without changing a byte there: data that is
   * only in the write-ahead log is read into memory. Calls that would change the store throw {@code
   * STORE_UNAVAILABLE}. The store must not be written by others meanwhile. Throws {@code
   * STORAGE_CORRUPTED} or {@code STORAGE_IO}.
   *
   * @param infoLogDirectory where RocksDB writes its own text log
   */
  public static RocksDbStorageService openReadOnly(
      RocksDbSettings settings, Path infoLogDirectory) {
    return openForReading(settings, options -> options.readOnlyDatabase(infoLogDirectory));
  }

  /**
   * Opens a store like {@link #openReadOnly}, even if SST files are damaged or missing. Reads of
   * those files fail.
   */
  public static RocksDbStorageService openDamaged(RocksDbSettings settings, Path infoLogDirectory) {
    return openForReading(
        settings, options -> options.readOnlyDatabase(infoLogDirectory).setParanoidChecks(false));
  }

  private static RocksDbStorageService openForReading(
      RocksDbSettings settings, Function<RocksDbOptionsFactory, DBOptions> dbOptions) {
    RocksDbLibrary.load();
    var directory = new RocksDbDirectory(settings.directory());
    directory.requireStore();
    return open(
        settings,
        (options, handles) ->
            new RocksDbStorageService(directory, options, handles, dbOptions.apply(options), true));
  }

  /**
   * Narrows the rows of a damaged SST file to the rows that lie between the last row that can be
   * read from the beginning of the file and the last row that can be read backward from its end.
   *
   * @param intact receives the keys of the rows that can be read
   */
  public StorageFile.Rows locateDamage(String file, StorageFile.Rows all, Consumer<byte[]> intact) {
    return RocksDbChecksums.locateDamage(directory.path().resolve(file), all, intact);
  }

  private static RocksDbStorageService open(RocksDbSettings settings, OpenStore how) {
    var handles = new RocksDbHandles();
    boolean opened = false;
    try {
      RocksDbStorageService store = how.open(new RocksDbOptionsFactory(settings, handles), handles);
      opened = true;
      return store;
    } catch (RocksDBException e) {
      StoreException failure = RocksDbErrors.opening(settings.directory(), e);
      if (failure.code() == ErrorCode.STORAGE_CORRUPTED && !failure.detail().contains(".sst")) {
        RocksDbChecksums.requireSstsOpen(settings.directory());
      }
      throw failure;
    } finally {
      if (!opened) {
        closeQuietly(handles);
      }
    }
  }

  /** The version of RocksDB, for instance {@code 11.8.1}. */
  public static String engineVersion() {
    RocksDbLibrary.load();
    return RocksDB.rocksdbVersion().toString();
  }

  private RocksDbStorageService(
      RocksDbDirectory directory,
      RocksDbOptionsFactory options,
      RocksDbHandles handles,
      DBOptions dbOptions,
      boolean readOnly)
      throws RocksDBException {
    this.readOnly = readOnly;
    this.handles = handles;
    this.directory = directory;
    this.manifest = new ManifestVerifier(directory.path());
    this.options = options;
    this.synced = options.write();
    ReadOptions pointRead = options.pointRead(); // before the database, so closed after it
    this.compaction = options.compaction();
    this.database = RocksDbDatabase.open(directory, dbOptions, options, handles, readOnly);
    this.db = database.db();
    this.pointReads = new RocksDbPointReads(db, options, pointRead);
    this.tuner = new CompactionTuner(database, directory);
  }

  @Override
  public void write(StorageBatch batch) {
    guardedWrite(
        "write",
        () -> {
          if (!batch.isEmpty()) {
            try (var rows = new WriteBatch()) {
              for (StorageBatch.Mutation mutation : batch.mutations()) {
                byte[] value = mutation.value();
                if (value == null) {
                  rows.delete(database.family(mutation.family()), mutation.key());
                } else {
                  rows.put(database.family(mutation.family()), mutation.key(), value);
                }
              }
              db.write(synced, rows);
            }
            manifest.noteLength();
          }
        });
  }

  @Override
  public SstIngestion ingest(ColumnFamily family) {
    if (family == ColumnFamily.META) {
      throw new IllegalArgumentException("The column family META cannot be ingested; use write.");
    }
    requireWritable();
    String prefix = directory.staging().resolve(ingestions.incrementAndGet() + "-").toString();
    return openGuarded(
        exit -> new RocksDbIngest(database, family, prefix, exit, damage, tuner::update));
  }

  @Override
  public byte @Nullable [] get(ColumnFamily family, byte[] key) {
    return guarded("read a key", () -> pointReads.get(database.family(family), key));
  }

  @Override
  public List<byte @Nullable []> getAll(ColumnFamily family, List<byte[]> keys) {
    return guarded("read a key", () -> pointReads.getAll(database.family(family), keys));
  }

  @Override
  public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
    return firstUpTo(family, from, to, Integer.MAX_VALUE);
  }

  @Override
  public @Nullable StorageRow firstUpTo(ColumnFamily family, byte[] from, byte[] to, int maxBytes) {
    return guarded(
        "read a row", () -> pointReads.first(database.family(family), from, to, maxBytes));
  }

  @Override
  public StorageIterator iterate(
      ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
    return iterate(database.family(family), from, to);
  }

  private StorageIterator iterate(
      ColumnFamilyHandle handle, byte @Nullable [] from, byte @Nullable [] to) {
    return openGuarded(
        exit -> new RocksDbIterator(db, handle, options.read(), from, to, exit, damage));
  }

  /** Whether the database has the column family that only a migration reads. */
  public boolean hasRetiredFamily() {
    ColumnFamilyHandle retired = database.retired();
    return retired != null && retired.isOwningHandle();
  }

  /** Opens a cursor over the {@link #hasRetiredFamily retired column family}, which must exist. */
  public StorageIterator iterateRetiredFamily() {
    return iterate(requireNonNull(database.retired()), null, null);
  }

  /**
   * Drops the {@link #hasRetiredFamily retired column family}, durably, and deletes its files. The
   * column family must exist, and no other thread may use the database yet.
   */
  public void dropRetiredFamily() {
    ColumnFamilyHandle retired = requireNonNull(database.retired());
    guardedWrite(
        "drop a column family",
        () -> {
          db.dropColumnFamily(retired);
          handles.closeEarly(retired); // RocksDB keeps the files while the handle is open
          manifest.noteLength();
        });
  }

  @Override
  public long approximateBytes(ColumnFamily family, byte[] from, byte[] to) {
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return 0;
    }
    return guarded(
        "estimate the size of a range",
        () -> {
          try (var start = new Slice(from);
              var limit = new Slice(to)) {
            List<Range> range = List.of(new Range(start, limit));
            return db.getApproximateSizes(
                    database.family(family), range, SizeApproximationFlag.INCLUDE_FILES)[0];
          }
        });
  }

  @Override
  public void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] last) {
    guardedWrite(
        "compact",
        () -> {
          tuner.update();
          db.compactRange(database.family(family), first, last, compaction);
        });
  }

  @Override
  public void postponeCompaction(boolean postpone) {
    guardedWrite("change its options", () -> tuner.postpone(postpone));
  }

  @Override
  public void checkpoint(Path target) {
    if (Files.exists(target)) {
      throw new IllegalArgumentException(
          "The checkpoint directory " + target + " must not exist yet.");
    }
    guardedWrite(
        "create a checkpoint",
        () -> {
          try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.toString());
          }
        });
  }

  @Override
  public List<StorageFile> files() {
    return guarded("list its files", database::files);
  }

  @Override
  public Set<String> unlistedFiles() {
    Set<String> listed = files().stream().map(StorageFile::name).collect(Collectors.toSet());
    try {
      List<String> oldestFirst =
          RocksDbDirectory.list(directory.path()).stream()
              .map(name -> name.replace(RocksDbDirectory.TRASH, ""))
              .sorted(Comparator.comparingInt(String::length))
              .toList();
      return Stream.concat(
              oldestFirst.reversed().stream().filter(name -> name.endsWith(".log")).skip(1),
              oldestFirst.stream().filter(name -> name.endsWith(".sst") && !listed.contains(name)))
          .collect(Collectors.toSet());
    } catch (IOException e) {
      throw StoreErrors.io("list the files of the database", e.toString(), e);
    }
  }

  /**
   * Verifies a file. This method runs outside the barrier, because it uses no native object of the
   * database.
   */
  @Override
  public void verify(StorageFile file) {
    Path path = directory.path().resolve(file.name());
    try {
      if (file.name().endsWith(".sst")) {
        RocksDbChecksums.verifySst(path, file.bytes());
      } else if (!mayEndInTornWrite()) {
        RocksDbChecksums.verifyManifest(path, file.bytes());
        verifyWriteAheadLogs();
      }
    } catch (StoreException e) {
      if (files().stream().anyMatch(live -> live.name().equals(file.name()))) {
        throw damage.note(e);
      }
    }
  }

  /**
   * Whether the manifest may end in a torn write, because the store is as a crash may have left it.
   * In that case the manifest was already checked when the store was opened. A store that was
   * opened for writing has a new manifest, and a copy, which has no staging directory, has a
   * complete manifest.
   */
  private boolean mayEndInTornWrite() {
    return readOnly && Files.exists(directory.staging());
  }

  /**
   * Verifies the write-ahead logs. A damaged log is replaced by a flush, because the memtable has
   * all data that the log has.
   */
  private void verifyWriteAheadLogs() {
    try {
      WalVerifier.requireIntact(directory.path());
    } catch (NoSuchFileException _) {
      // A flush has just made one obsolete.
    } catch (IOException e) {
      throw StoreErrors.io("read the write-ahead log of RocksDB", e.toString(), e);
    } catch (StoreException e) {
      if (readOnly || e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
      log.warn(
          "{} Flushing RocksDB's memtable, which replaces that file; no data is lost. Check the"
              + " disk.",
          StoreErrors.damage(e));
      guardedWrite(
          "flush its metadata",
          () -> {
            try (FlushOptions waiting = new FlushOptions()) {
              db.flush(waiting, database.family(ColumnFamily.META));
            }
          });
    }
  }

  @Override
  public StorageStats stats() {
    return guarded("read RocksDB's statistics", () -> database.stats(directory.freeBytes()));
  }

  @Override
  public @Nullable StoreException damage() {
    return guarded(
        "check for corruption",
        () -> {
          if (damage.get() == null && db.getLongProperty("rocksdb.background-errors") > 0) {
            noteBackgroundError();
          }
          StoreException found = damage.get();
          if (found != null && !readOnly && !isDamageMarked.getAndSet(true)) {
            new CorruptionMarker(directory.path()).write(found);
          }
          return found;
        });
  }

  /**
   * Finds out which background error has stopped RocksDB. RocksDB only counts background errors,
   * but reports the error that stopped it when it refuses a write.
   */
  private void noteBackgroundError() {
    try (var nothing = new WriteBatch()) {
      db.write(synced, nothing);
    } catch (RocksDBException e) {
      var _ = damage.note(RocksDbErrors.translate("compact", e));
    }
  }

  /** Closes the store. Concurrent callers return only when the store is closed. */
  @Override
  public synchronized void close() {
    try {
      if (!closed) {
        closed = true;
        compaction.setCanceled(true); // otherwise the barrier would wait until it is done
        barrier.close();
        db.cancelAllBackgroundWork(true);
        if (!readOnly) {
          manifest.noteLength();
        }
        handles.close();
      }
    } catch (RocksDBException e) {
      throw RocksDbErrors.translate("close", e);
    }
  }

  private static void closeQuietly(RocksDbHandles handles) {
    try {
      handles.close();
    } catch (RocksDBException _) {
      // The caller gets the failure to open instead.
    }
  }

  /** Runs a call that changes the store inside the barrier. */
  private void guardedWrite(String operation, SstWriter.NativeStep step) {
    requireWritable();
    var _ =
        guarded(
            operation,
            () -> {
              step.run();
              return true;
            });
  }

  private void requireWritable() {
    if (readOnly) {
      throw StoreErrors.unavailable("The store is open for reading only.");
    }
  }

  private <T extends @Nullable Object> T guarded(String operation, NativeCall<T> call) {
    int entry = barrier.enter();
    try {
      return call.run();
    } catch (RocksDBException e) {
      throw damage.note(RocksDbErrors.translate(operation, e));
    } finally {
      barrier.exit(entry);
    }
  }

  /** Opens an object that stays inside the barrier until it runs the exit that it was given. */
  private <T> T openGuarded(Function<Runnable, T> opening) {
    int entry = barrier.enter();
    try {
      return opening.apply(() -> barrier.exit(entry));
    } catch (RuntimeException | Error e) {
      barrier.exit(entry);
      throw e;
    }
  }

  private interface NativeCall<T extends @Nullable Object> {
    T run() throws RocksDBException;
  }

  private interface OpenStore {
    RocksDbStorageService open(RocksDbOptionsFactory options, RocksDbHandles handles)
        throws RocksDBException;
  }
}

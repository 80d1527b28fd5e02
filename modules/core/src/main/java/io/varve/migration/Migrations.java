package io.varve.migration;

import io.varve.log.file.DiskLogDirectory;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of steps that bring a store of any release to the one state that the engine knows.
 * Every database passes this class before the engine sees it: it is either migrated, or shown as if
 * it were. Each method closes its database on failure, and throws {@code UNKNOWN_FORMAT} before it
 * changes a row.
 */
public final class Migrations {
  /*
   * The format does not tell which steps are due, because earlier releases raised it on first use.
   * Each step therefore inspects rows, at every opening. The commit log is replayed afterward, so
   * the engine must still apply every kind of record that a release has logged.
   */
  private static final Logger log = LoggerFactory.getLogger(Migrations.class);

  /** The newest format that Varve 0.5.0 reads. */
  private static final int FORMAT = 10;

  private static final long BATCH_BYTES = 128 << 20;
  private static final long TEMPORARY_SEGMENT_BYTES = 1 << 20;

  /** The clock of a database without a commit log, whose steps store no time. */
  private static final InstantSource NO_CLOCK = InstantSource.fixed(Instant.EPOCH);

  /**
   * A row of the table.
   *
   * @param activity names the work in the server's log
   * @param isInView whether a view runs the step. Such a step writes only single rows of {@code
   *     meta}. The other steps change nothing that a reader of a view can see
   */
  private record Step(String activity, boolean isInView, Function<OlderStore, Migration> on) {}

  private static final List<Step> STEPS =
      List.of(
          new Step("moving its commit log to files", true, LogFamilyMigration::new),
          new Step("dropping the old commit log", false, LogFamilyMigration.Drop::new),
          // Before any row changes that a release before 0.5.0 would misread.
          new Step("raising its format", true, rows(store -> store.raiseFormatTo(FORMAT))),
          new Step("merging its retention rows", true, rows(OlderRows::retention)),
          new Step("moving its mirrored ranges", true, rows(OlderRows::mirroredRanges)),
          new Step("dropping its outdated idempotency totals", true, rows(OlderRows::accounts)),
          new Step("moving its live keys to the current table", false, TableConversion::new),
          new Step("checking its expiry rows", false, ExpirySweep::new),
          // Last, so that Varve 0.5.0 can open a store whose migration was refused or killed.
          new Step("raising its format beyond Varve 0.5.0", false, rows(OlderRows::newestFormat)));

  /**
   * A store that is shown as if it were migrated.
   *
   * @param settings the settings with which to open {@code storage}, which locate its commit log
   */
  public record View(StorageService storage, MvccSettings settings) {}

  private Migrations() {}

  /**
   * Migrates a store that is open for writing. Throws {@code DISK_FULL} if the disk lacks the
   * space.
   *
   * @param database the directory of {@code engine}
   */
  public static void run(
      RocksDbStorageService engine, Path database, MvccSettings settings, InstantSource clock) {
    run(new OlderStore(engine, engine, sharedIn(database), settings, clock, BATCH_BYTES));
  }

  /** Opens the copy of a checkpoint for writing, and migrates it like a store. */
  public static StorageService openCopy(RocksDbSettings database) {
    RocksDbStorageService engine = RocksDbStorageService.open(database);
    Predicate<StorageFile> isShared = sharedIn(database.directory());
    run(new OlderStore(engine, engine, isShared, null, NO_CLOCK, BATCH_BYTES));
    return engine;
  }

  static Predicate<StorageFile> sharedIn(Path database) {
    return file -> {
      try {
        return (int) Files.getAttribute(database.resolve(file.name()), "unix:nlink") > 1;
      } catch (IOException | UnsupportedOperationException _) {
        return false; // a compaction has replaced the file, or the file system counts no links
      }
    };
  }

  static void run(OlderStore store) {
    try {
      store.requireKnownFormat();
      store.requireSpace(Migrations::bytesNeeded);
      for (Step step : STEPS) {
        Migration migration = step.on.apply(store);
        if (migration.isDue()) {
          if (!store.isNew()) {
            log.info("Upgrading the store: {}.", step.activity);
          }
          migration.run();
        }
      }
    } catch (RuntimeException | Error e) {
      store.storage().close();
      throw e;
    }
  }

  private static long bytesNeeded(OlderStore store) {
    return STEPS.stream()
        .map(step -> step.on.apply(store))
        .filter(Migration::isDue)
        .mapToLong(Migration::bytesNeeded)
        .sum();
  }

  /**
   * Whether the disk now has the space to open the store for writing, and to {@link #run}. Only
   * reads {@code engine}.
   */
  public static boolean hasSpace(
      RocksDbStorageService engine, Path database, MvccSettings settings, InstantSource clock) {
    return hasSpace(
        new OlderStore(engine, engine, sharedIn(database), settings, clock, BATCH_BYTES));
  }

  static boolean hasSpace(OlderStore store) {
    return bytesNeeded(store) + OlderStore.OPENING_BYTES <= store.storage().stats().diskFreeBytes();
  }

  /**
   * Returns a {@link #view(RocksDbStorageService) view}, or {@code engine} itself if a later
   * release has written it. The restore that goes back from such a release must still learn the
   * erasures and the revisions of the store that it replaces.
   */
  public static StorageService viewEvenIfNewer(RocksDbStorageService engine) {
    try {
      if (new StoreMeta(engine).format() > StoreFormat.NEWEST) {
        return engine;
      }
    } catch (RuntimeException | Error e) {
      engine.close();
      throw e;
    }
    return view(engine);
  }

  /** Returns a view of the flushed data of a database that is open for reading only. */
  public static StorageService view(RocksDbStorageService engine) {
    return view(engine, null, NO_CLOCK, () -> {});
  }

  /**
   * Returns a view of a store that is open for reading only. If the database itself has unflushed
   * commits, they are copied to a temporary commit log, which lasts until the view is closed.
   */
  public static View view(
      RocksDbStorageService engine, MvccSettings settings, InstantSource clock) {
    Path temporary;
    try {
      var store = new OlderStore(engine, engine, _ -> false, settings, clock, BATCH_BYTES);
      store.requireKnownFormat();
      temporary = new LogFamilyMigration(store).hasUnflushedCommits() ? createTemporaryLog() : null;
    } catch (RuntimeException | Error e) {
      engine.close();
      throw e;
    }
    if (temporary == null) {
      return new View(view(engine), settings);
    }
    MvccSettings moved =
        settings.with(
            new CommitLogOptions(new DiskLogDirectory(temporary), TEMPORARY_SEGMENT_BYTES));
    return new View(view(engine, moved, clock, () -> deleteTemporaryLog(temporary)), moved);
  }

  private static Path createTemporaryLog() {
    try {
      return Files.createTempDirectory("varve-log-");
    } catch (IOException e) {
      throw StoreErrors.io("create a temporary directory", e.toString(), e);
    }
  }

  private static void deleteTemporaryLog(Path directory) {
    try {
      DurableFiles.deleteTree(directory);
    } catch (StoreException e) {
      log.warn("Cannot delete {}, which has a copy of commits. Delete it yourself.", directory, e);
    }
  }

  private static StorageService view(
      RocksDbStorageService engine,
      @Nullable MvccSettings settings,
      InstantSource clock,
      Runnable afterClose) {
    var view = new MigratedView(engine, afterClose);
    try {
      var store = new OlderStore(view, engine, _ -> false, settings, clock, BATCH_BYTES);
      store.requireKnownFormat();
      for (Step step : STEPS) {
        Migration migration = step.on.apply(store);
        if (step.isInView && migration.isDue()) {
          migration.run();
        }
      }
      view.seal();
      return view;
    } catch (RuntimeException | Error e) {
      view.close();
      throw e;
    }
  }

  /** Returns a step that writes one batch, and is due while that batch has a row. */
  private static Function<OlderStore, Migration> rows(Function<OlderStore, StorageBatch> batch) {
    return store ->
        new Migration() {
          @Override
          public boolean isDue() {
            return !batch.apply(store).isEmpty();
          }

          @Override
          public void run() {
            store.storage().write(batch.apply(store));
          }
        };
  }
}

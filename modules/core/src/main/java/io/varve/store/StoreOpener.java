package io.varve.store;

import io.varve.backpressure.WriteAdmission;
import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.checkpoint.RevisionJump;
import io.varve.checkpoint.StoreCopy;
import io.varve.log.LogReplication;
import io.varve.log.file.DiskLogDirectory;
import io.varve.migration.Migrations;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.recovery.RestorePreparer;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the store in a data directory. Because RocksDB deletes files when it is opened for writing,
 * the engine is first opened read-only and checked. The engine stays read-only if it has lost
 * writes, if the disk has too little space for a start, or if the store cannot be migrated.
 */
public record StoreOpener(RocksDbSettings engine, MvccSettings settings, InstantSource clock) {
  private static final Logger log = LoggerFactory.getLogger(StoreOpener.class);

  /**
   * Opens the store with its session, and keeps it open: the manager reopens the store after a
   * failure. This is how the server and the library open a store. Throws the same errors as {@link
   * #open}.
   *
   * @param logDirectory the directory of the commit log, whose disk is tested before a reopening
   */
  public StoreManager start(
      SessionFactory sessions,
      MvccListener listener,
      StoreManager.ReopenSettings reopen,
      Path logDirectory) {
    return start(sessions, listener, reopen, logDirectory, _ -> {});
  }

  /**
   * Opens the store and keeps it open, and passes each opened store to {@code onOpened}, also after
   * a restore. {@code onOpened} must not throw.
   */
  public StoreManager start(
      SessionFactory sessions,
      MvccListener listener,
      StoreManager.ReopenSettings reopen,
      Path logDirectory,
      Consumer<MvccStore> onOpened) {
    // A reopening interrupts reads, so it waits until a refused migration can succeed.
    var mayMigrate = new AtomicReference<BooleanSupplier>(() -> true);
    return new StoreManager(
        (events, before) -> {
          mayMigrate.set(() -> true);
          MvccStore store = openOrPlaceholder(events, before, mayMigrate::set);
          onOpened.accept(store);
          return store;
        },
        sessions::create,
        listener,
        reopen,
        () ->
            mayMigrate.get().getAsBoolean()
                && mayReopen(sessions.admission(), settings.directory(), logDirectory));
  }

  /**
   * Returns false if the disk is full, and throws if a test write to the disk fails. If the disk
   * does not accept the writes of a recovery, a reopening would fail, and the store could then no
   * longer serve reads.
   */
  private static boolean mayReopen(WriteAdmission admission, Path data, Path logs) {
    if (admission.policy().isDiskFull()) {
      return false;
    }
    DataDirectory.requireWritable(data);
    DataDirectory.requireWritable(DataDirectory.nearestExisting(logs));
    return true;
  }

  /**
   * Opens the store, or else the {@link StoreCopy} in its directory. Throws what {@link
   * RocksDbStorageService#open} and {@link MvccStoreFactory#open} throw.
   */
  public MvccStore open(MvccListener listener, @Nullable ReopenState before) {
    return open(listener, before, _ -> {});
  }

  /**
   * Opens the store. If its migration lacks space, {@code awaited} receives a test for that space,
   * which works while the returned store is open.
   */
  private MvccStore open(
      MvccListener listener, @Nullable ReopenState before, Consumer<BooleanSupplier> awaited) {
    StoreCopy copy = StoreCopy.at(settings.directory());
    if (copy != null) {
      return openCopy(copy, listener);
    }
    try (RocksDbLock _ = RocksDbLock.take(engine.directory())) {
      DataDirectoryRestore.finish(settings.directory()); // a restore may have been cut short
    }
    if (!settings.acceptDataLoss() && hasLostWrites()) {
      return openReadOnly(
          listener, before, StoreErrors.corrupted("RocksDB has lost writes.", null));
    }
    try {
      RocksDbStorageService storage =
          settings.acceptDataLoss()
              ? RocksDbStorageService.openAcceptingLoss(engine)
              : RocksDbStorageService.open(engine);
      try {
        Migrations.run(storage, engine.directory(), settings, clock);
      } catch (StoreException e) {
        return openUnmigrated(listener, before, e, awaited);
      }
      return MvccStoreFactory.open(
          storage, settings, clock, StoreId.of(new SecureRandom().nextLong()), listener, before);
    } catch (StoreException e) {
      // A node of a cluster cannot serve reads without writing its Raft log.
      if (!isDiskFull(e) || settings.logs().replication() != null) {
        throw e;
      }
      return openReadOnly(listener, before, StoreErrors.noSpaceToOpen(e));
    }
  }

  /**
   * Opens the store. If the store of a cluster node is corrupt, opens an empty placeholder store
   * instead.
   */
  private MvccStore openOrPlaceholder(
      MvccListener listener, @Nullable ReopenState before, Consumer<BooleanSupplier> awaited) {
    try {
      return open(listener, before, awaited);
    } catch (StoreException e) {
      LogReplication replication = settings.logs().replication();
      if (replication == null) {
        throw e;
      }
      Path directory = replication.placeholderAfter(e);
      return new StoreOpener(
              RocksDbSettings.defaults(DataDirectory.database(directory)),
              MvccSettings.defaults(directory)
                  .with(CommitLogOptions.in(directory.resolve("log")).with(replication)),
              clock)
          .open(listener, null);
    }
  }

  /**
   * Returns an opener of the same store as a member of a cluster, or as a standalone store if the
   * argument is null.
   */
  public StoreOpener with(@Nullable LogReplication replication) {
    return new StoreOpener(engine, settings.with(settings.logs().with(replication)), clock);
  }

  /**
   * Treats the closed store as a restored copy of itself. That is necessary if clients may have
   * seen later commits which no longer exist, because their revisions must not be used again. One
   * synced write gives the store a new id, which is returned, and a higher ceiling, and removes its
   * position in a Raft log. The next start deletes its commit log. Throws {@code STORAGE_CORRUPTED}
   * if the store is not flushed up to {@code newest}.
   */
  public StoreId restoreInPlace(Revision newest) {
    try (StorageService storage = RocksDbStorageService.open(engine)) {
      StoreId id = StoreId.of(new SecureRandom().nextLong());
      Instant now = clock.instant();
      long ceiling = RevisionJump.ceiling(RestorePreparer.lastAssigned(storage), now);
      // The missing commits can have any time after that of the newest commit.
      var _ =
          RestorePreparer.prepare(
              storage, newest, Instant.EPOCH, now, id, ceiling, RestorePreparer.logOf(storage));
      return id;
    }
  }

  /**
   * Opens a standalone store read-only if it is too damaged to be migrated, or lacks the space.
   * Otherwise throws {@code failure}.
   */
  private MvccStore openUnmigrated(
      MvccListener listener,
      @Nullable ReopenState before,
      StoreException failure,
      Consumer<BooleanSupplier> awaited) {
    if (settings.logs().replication() != null) {
      throw failure;
    } else if (failure.code() == ErrorCode.DISK_FULL) {
      log.error("The store is read-only until it is upgraded. {}", failure.getMessage());
      RocksDbStorageService unchanged = openUnchanged(failure);
      MvccStore store = openReadOnly(unchanged, listener, before, failure);
      awaited.accept(() -> Migrations.hasSpace(unchanged, engine.directory(), settings, clock));
      return store;
    } else if (failure.code() != ErrorCode.STORAGE_CORRUPTED) {
      throw failure;
    }
    // Unlike a full disk, damage does not pass, so the store is not reopened.
    Migrations.View view = Migrations.view(openUnchanged(failure), settings, clock);
    log.error("The store is read-only until it is repaired. {}", failure.getMessage());
    return MvccStoreFactory.openCopy(
        view.storage(), view.settings(), clock, listener, true, failure);
  }

  /** Takes no lock, so that any number of processes can read the copy. */
  private MvccStore openCopy(StoreCopy copy, MvccListener listener) {
    boolean hasLog = copy == StoreCopy.REPLACED;
    Path directory = settings.directory();
    CommitLogOptions logs = settings.logs();
    if (hasLog && logs.directory().equals(new DiskLogDirectory(directory.resolve("log")))) {
      logs = CommitLogOptions.in(StoreCopy.logOfReplaced(directory));
    }
    var storage = RocksDbStorageService.openReadOnly(engine, engine.directory());
    Migrations.View view =
        hasLog
            ? Migrations.view(storage, settings.with(logs), clock)
            : new Migrations.View(Migrations.view(storage), settings);
    return MvccStoreFactory.openCopy(
        view.storage(), view.settings(), clock, listener, hasLog, copy.refusal());
  }

  private boolean hasLostWrites() {
    RocksDbStorageService unchanged = RocksDbStorageService.openUnchanged(engine);
    if (unchanged == null) {
      return false;
    }
    try (StorageService view = Migrations.view(unchanged)) {
      return MvccStoreFactory.hasLostWrites(view, settings);
    }
  }

  /**
   * Opens the store read-only. Throws {@code reason} if there is no store yet, or if commits in the
   * heap would be lost.
   */
  private MvccStore openReadOnly(
      MvccListener listener, @Nullable ReopenState before, StoreException reason) {
    if (before != null && before.hasCommits()) {
      throw reason;
    }
    return openReadOnly(openUnchanged(reason), listener, before, reason);
  }

  private MvccStore openReadOnly(
      RocksDbStorageService unchanged,
      MvccListener listener,
      @Nullable ReopenState before,
      StoreException reason) {
    Migrations.View view = Migrations.view(unchanged, settings, clock);
    return MvccStoreFactory.openReadOnly(
        view.storage(), view.settings(), clock, listener, before, reason);
  }

  private RocksDbStorageService openUnchanged(StoreException ifNoStore) {
    RocksDbStorageService unchanged = RocksDbStorageService.openUnchanged(engine);
    if (unchanged == null) {
      throw ifNoStore;
    }
    return unchanged;
  }

  /**
   * Recognizes a full disk by the text of the error. Neither RocksDB nor the JDK has an exception
   * type for ENOSPC and EDQUOT, but both quote the message of the C library.
   */
  private static boolean isDiskFull(StoreException failure) {
    String text = failure.detail() + failure.getCause();
    return failure.code() != ErrorCode.STORAGE_CORRUPTED
        && (text.contains("No space left") || text.contains("quota exceeded"));
  }
}

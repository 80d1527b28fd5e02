package io.varve.mvcc;

import static java.util.Objects.requireNonNullElse;

import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.recovery.LogOpener;
import io.varve.mvcc.recovery.LostWriteDetector;
import io.varve.mvcc.recovery.OpenedLog;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageService;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens a store: checks its files for lost writes, opens its log, creates the store object, and
 * recovers the store.
 */
public final class MvccStoreFactory {
  private MvccStoreFactory() {}

  /**
   * Opens a store over {@code storage}, creates the store if it does not exist, and replays its
   * log. On failure the storage is closed.
   *
   * @param idOfNewStore the id that a new store gets
   */
  public static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener) {
    return open(storage, settings, clock, idOfNewStore, listener, null);
  }

  /**
   * Opens a store like {@link #open(StorageService, MvccSettings, InstantSource, StoreId,
   * MvccListener)}, in place of a store that failed or was closed in this process.
   *
   * @param before the state that the earlier store has passed on; ignored if that store has another
   *     id
   */
  public static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener,
      @Nullable ReopenState before) {
    return load(storage, settings, clock, idOfNewStore, listener, before, null);
  }

  /**
   * Opens an existing store, and changes no file. A node of a cluster calls this method only if it
   * has {@link #hasLostWrites lost writes}, and is then refused. The store is read-only. If it has
   * lost commits, its {@link MvccStore#stateReason} says so; otherwise it {@link
   * MvccStore#needsReopening}. On failure the storage is closed.
   *
   * @param before the state that an earlier store has passed on, which must have no commits that
   *     are only in the heap; or null
   * @param reason why the store cannot be opened for writing
   */
  public static MvccStore openReadOnly(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      MvccListener listener,
      @Nullable ReopenState before,
      StoreException reason) {
    return load(storage, settings, clock, null, listener, before, reason);
  }

  /**
   * Opens a copy of a store, which stays read-only, and changes no file. On failure the storage is
   * closed.
   *
   * @param hasLog false for a checkpoint, which is complete without the log of its store
   * @param reason tells a writer why the store is read-only
   */
  public static MvccStore openCopy(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      MvccListener listener,
      boolean hasLog,
      StoreException reason) {
    OpenedLog log = null;
    StoreParts parts = null;
    try {
      StoreId id = new StoreMeta(storage).storeId();
      if (id == null) {
        throw StoreErrors.corrupted("the copy has no store id.", null);
      }
      var events = new LogEventForwarder(listener);
      var opener =
          new LogOpener(
              storage, id, settings.logs(), settings.durability(), false, clock, events, _ -> {});
      log = opener.openForCopy(hasLog);
      parts = new StoreParts(storage, id, log, events, settings, clock, listener);
      parts.state.becomeReadOnly(
          reason.detail()
              + (log.plan().isDamaged()
                  ? " The copy lacks commits, because its log is missing or a file is damaged."
                  : ""));
      new StoreRecovery(parts, null).run(0, reason);
      return new MvccStore(parts, () -> null);
    } catch (RuntimeException | Error e) {
      try (storage;
          OpenedLog _ = log;
          ReadCache _ = parts == null ? null : parts.cache) {
        throw e;
      }
    }
  }

  /**
   * Whether the engine has lost synced writes that the log does not replay. Such an engine must not
   * be opened for writing, because that would delete the SST files that the engine has lost track
   * of. This method changes nothing.
   */
  public static boolean hasLostWrites(StorageService storage, MvccSettings settings) {
    return new LostWriteDetector(storage, settings.logs(), settings.directory()).hasLoss();
  }

  /**
   * Opens a store, and closes {@code storage} on failure.
   *
   * @param unwritable why no file may be changed; null exactly if {@code idOfNewStore} is given
   */
  private static MvccStore load(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      @Nullable StoreId idOfNewStore,
      MvccListener listener,
      @Nullable ReopenState before,
      @Nullable StoreException unwritable) {
    OpenedLog log = null;
    StoreParts parts = null;
    try {
      var meta = new StoreMeta(storage);
      var loss = new LostWriteDetector(storage, settings.logs(), settings.directory());
      boolean isReplica = settings.isReplica();
      StoreId id =
          idOfNewStore == null
              ? meta.storeId()
              : meta.openOrCreate(
                  requireNonNullElse(loss.formerStoreId(), idOfNewStore),
                  StoreFormat.lowest(isReplica));
      if (id == null) {
        throw Objects.requireNonNull(unwritable);
      }
      if (isReplica && !settings.acceptDataLoss()) {
        loss.requireNoLoss(); // the node takes a copy from another
      }
      // In a cluster, the others have what this store promised, and what they lack was never seen.
      ReopenState left =
          before == null || !before.storeId().equals(id) || isReplica ? null : before;
      if (left != null && unwritable == null) {
        meta.probe(); // what has failed may fail again, and should do so here
      }
      // After a restore, the file SYNCED is that of the previous store.
      Consumer<String> warning = meta.log().isCreated() ? listener::harmlessDamage : _ -> {};
      // A cluster has what it vouches for.
      long synced = isReplica ? 0 : new SyncedRevisionFile(settings.directory(), id).read(warning);
      var events = new LogEventForwarder(listener);
      var opener =
          new LogOpener(
              storage,
              id,
              settings.logs(),
              settings.durability(),
              settings.acceptDataLoss(),
              clock,
              events,
              events::harmlessDamage);
      log = opener.open(synced, left, unwritable == null);
      parts = new StoreParts(storage, id, log, events, settings, clock, listener);
      new StoreRecovery(parts, left).run(synced, unwritable);
      if (unwritable != null) {
        return new MvccStore(parts, () -> left);
      }
      var store = new MvccStore(parts, parts::reopenState);
      var _ = store.integrity().stopIfDamaged();
      return store;
    } catch (RuntimeException | Error e) {
      try (storage;
          OpenedLog _ = log;
          ReadCache _ = parts == null ? null : parts.cache) {
        throw e;
      }
    }
  }
}

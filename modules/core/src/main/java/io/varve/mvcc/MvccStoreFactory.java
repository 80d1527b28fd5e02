package io.varve.mvcc;

import static java.util.Objects.requireNonNullElse;

import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.mvcc.recovery.LogOpener;
import io.varve.mvcc.recovery.LostWriteDetector;
import io.varve.mvcc.recovery.OpenedLog;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageService;
import java.time.InstantSource;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens a store: checks its files for lost writes, opens its log, creates it, and recovers it. */
final class MvccStoreFactory {
  private MvccStoreFactory() {}

  /**
   * Opens a store as {@link MvccStore#open} does; {@code storage} stays open on failure.
   *
   * @param unwritable why no file may be changed, or null if files may
   */
  static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener,
      @Nullable ReopenState before,
      @Nullable StoreException unwritable) {
    StoreMeta meta = new StoreMeta(storage);
    LostWriteDetector loss = new LostWriteDetector(storage, settings.logs(), settings.directory());
    StoreId id = meta.openOrCreate(requireNonNullElse(loss.formerStoreId(), idOfNewStore));
    boolean isReplica = settings.isReplica();
    String lostMetadata = loss.ofMetadata();
    if (isReplica && !settings.acceptDataLoss()) {
      loss.requireNoLoss(); // the node takes a copy from another
    }
    boolean isOther = before == null || !before.storeId().equals(id);
    // In a cluster, the others have what this store promised, and what they lack was never seen.
    ReopenState left = isOther || isReplica ? null : before;
    if (left != null && unwritable == null) {
      meta.probe(); // what has failed may fail again, and should do so here
    }
    SyncedRevisionFile synced = new SyncedRevisionFile(settings.directory(), id);
    // After a restore, the file SYNCED is that of the previous store.
    Consumer<String> warning = meta.log().isCreated() ? listener::harmlessDamage : _ -> {};
    long syncedRevision = isReplica ? 0 : synced.read(warning); // a cluster has what it vouches for
    LogEventForwarder events = new LogEventForwarder(listener);
    OpenedLog log =
        new LogOpener(
                storage,
                id,
                settings.logs(),
                settings.durability(),
                settings.acceptDataLoss(),
                clock,
                events,
                events::harmlessDamage)
            .open(syncedRevision, left, lostMetadata, unwritable == null);
    try {
      MvccStore store = new MvccStore(storage, id, log, events, synced, settings, clock, listener);
      events.bind(store.commits());
      store.recover(syncedRevision, left, unwritable, listener);
      return store;
    } catch (RuntimeException | Error e) {
      log.close();
      throw e;
    }
  }
}

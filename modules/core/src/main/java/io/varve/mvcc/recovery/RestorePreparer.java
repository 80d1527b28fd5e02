package io.varve.mvcc.recovery;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.history.Hold;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.holds.HoldTable;
import io.varve.mvcc.prune.RetentionTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.SecretTable;
import io.varve.mvcc.schema.ServerFeatures;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the copy of a checkpoint into an independent store, before the copy is opened as a store.
 */
public final class RestorePreparer {
  /*
   * The copy has, in SST files, everything up to the revision of the checkpoint; flushes of
   * later commits waited until it was complete. So nothing above that revision is there, and it needs
   * no log: its own is created when it is first opened.
   *
   * The new store continues above every revision that the replaced store, or the store from which
   * the checkpoint was made, may have assigned. The revisions in between count as lost, and the
   * store id is new, so no ETag, page token or revision of the earlier store is ever accepted by
   * the new store.
   *
   * In its first seconds, the new store deletes the keys that have expired since the checkpoint,
   * and prunes its history by the current age of that history. The hold is written to the copy
   * before that, so the restored state stays readable.
   */
  private static final Duration HOLD_TTL = Duration.ofHours(24);
  private static final String HOLD_LABEL = "restore";

  private RestorePreparer() {}

  /**
   * Prepares {@code copy}; durable when it returns. Throws {@code STORAGE_CORRUPTED} if the
   * database is not a copy of a checkpoint of {@code revision}.
   *
   * @param createdAt when the creation of the checkpoint started; the checkpoint has every commit
   *     up to that time
   * @param now the time of the restore: {@code revision} is held for 24 hours from then, under the
   *     id of the new store
   * @param lastAssigned the highest revision that the replaced store may have assigned
   * @param replacedLog the name of the log of the replaced store, which is deleted when the new
   *     store is first opened; null if it is not known
   * @return the new ceiling: the next commit gets a revision above it
   */
  public static Revision prepare(
      StorageService copy,
      Revision revision,
      Instant createdAt,
      Instant now,
      StoreId newId,
      long lastAssigned,
      @Nullable String replacedLog) {
    StoreMeta meta = new StoreMeta(copy);
    long flushed = VersionedKeyCodec.flushed(copy);
    if (flushed != revision.value()) {
      throw StoreErrors.corrupted(
          "its SST files end at revision " + flushed + ", not at " + revision + ".", null);
    }
    long ceiling =
        LongStream.of(lastAssigned, meta.ceiling().revision(), revision.value()).max().getAsLong();
    Revision upTo = new Revision(Math.min(ceiling, Revision.MAX_VALUE));
    Hold hold = new Hold(newId.text(), revision, HOLD_LABEL, now, now.plus(HOLD_TTL));
    StorageBatch rows = HoldTable.put(new StorageBatch(), hold);
    meta.resetForRestore(rows, newId, revision.value(), upTo.value(), replacedLog);
    SecretTable.resetForRestore(rows);
    RetentionTable.resetForRestore(copy, rows);
    if (upTo.compareTo(revision) > 0) {
      LostRevisionTable.put(rows, new LostRevisions(revision, upTo), createdAt.toEpochMilli());
    }
    var _ = new TimeIndex(copy).removeAbove(rows, revision.value());
    copy.write(rows);
    new ServerFeatures(copy).resetForRestore();
    return upTo;
  }

  /**
   * The highest revision that a store may have assigned. The store must not be open for writing.
   */
  public static long lastAssigned(StorageService storage) {
    long ceiling = new StoreMeta(storage).ceiling().revision();
    return Math.max(ceiling, VersionedKeyCodec.flushed(storage));
  }

  /** The name of the directory of a store's log, or null if it has none yet. */
  public static @Nullable String logOf(StorageService storage) {
    return new StoreMeta(storage).logName();
  }

  /** The revision in the file SYNCED of the last store in {@code directory}; 0 if there is none. */
  public static long lastSynced(Path directory) {
    return SyncedRevisionFile.readOfAnyStore(directory);
  }
}

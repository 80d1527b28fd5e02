package io.varve.mvcc;

import io.varve.commit.CommitPipeline;
import io.varve.commit.CommitTicket;
import io.varve.commit.StateChange;
import io.varve.log.LogRecord;
import io.varve.memtable.AppendList;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.model.Retention;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageBatch;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Changes the state that readers see besides keys: holds, the secret of page tokens, and the
 * retention in force. Thread-safe.
 */
final class MetadataLog {
  /*
   * Each change is a record of the log, with a revision of its own and in order with the commits,
   * so a store that applies the log is the same store. The record stays in the overlay until a
   * flush writes its row to `meta`, in the synced batch that precedes the flushed revision. It may
   * be replayed or flushed twice, since it holds the new state and not a difference. The caller is
   * answered once the record is on stable storage, whatever the durability of commits.
   */
  static final long ALONE = Long.MAX_VALUE;

  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final MemTables overlay;
  private final StoreMeta meta;
  private final CommitPipeline commits;
  private final LogSyncer logSync;
  private final boolean isOfGroup;

  /** The secret of page tokens, once it is known. */
  private volatile byte @Nullable [] secret;

  MetadataLog(
      MemTables overlay,
      StoreMeta meta,
      CommitPipeline commits,
      LogSyncer logSync,
      boolean isOfGroup) {
    this.overlay = overlay;
    this.meta = meta;
    this.commits = commits;
    this.logSync = logSync;
    this.isOfGroup = isOfGroup;
  }

  /**
   * Gives a change its place in the order; {@link #awaitDurable} must follow. If this throws, the
   * change was not made, unless the store has failed.
   */
  CommitTicket order(StateChange change) {
    try {
      return commits.order(change, PATIENCE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
  }

  /** Waits until a change survives a power failure. If this throws, that is not known. */
  void awaitDurable(CommitTicket change) {
    if (!change.await()) {
      throw TransactionErrors.unknownOutcome(change.cause());
    }
    logSync.sync(change.logged().revision());
  }

  /**
   * Makes a change; durable when this returns. Before the first record it is written to {@code
   * meta} directly, so that the first commit of a new store has revision 1. A store of a group
   * always writes the record, since the others would miss the change.
   */
  void write(StateChange change) {
    if (commits.lastOrdered() == 0 && !isOfGroup) {
      meta.write(StoreMeta.putState(new StorageBatch(), change.at(0, 0, 0)));
    } else {
      awaitDurable(order(change));
    }
  }

  /** The secret of page tokens, or null if there is none yet. */
  byte @Nullable [] secret() {
    byte[] known = secret;
    if (known == null) {
      LogRecord.PageTokenSecret newest = newest(LogRecord.PageTokenSecret.class);
      known = newest == null ? meta.secret() : newest.secret();
      secret = known;
    }
    return known;
  }

  /**
   * The revision from which reads stay the same on all stores of the group: only versions
   * superseded up to it may go. {@link #ALONE} if no other store has to agree.
   */
  long groupFloor() {
    if (!isOfGroup) {
      return ALONE;
    }
    LogRecord.FloorChange newest = newest(LogRecord.FloorChange.class);
    return newest == null ? meta.groupFloor() : newest.upTo();
  }

  /** Forgets the cached secret, which may have changed. */
  void forgetSecret() {
    secret = null;
  }

  /** Notes a retention that is new, and asks for a full prune if it is stricter than the last. */
  void putInForce(Retention now) {
    Retention last = retention();
    if (now.equals(last)) {
      return;
    }
    if (last != null && now.isStricterThan(last)) {
      meta.writeFullPrune(StoreMeta.FullPrune.start(now));
    }
    write(
        (revision, previous, timeMs) ->
            new LogRecord.RetentionChange(revision, previous, timeMs, now));
  }

  /** The retention that was in force last, or null if there was none. */
  @Nullable Retention retention() {
    LogRecord.RetentionChange newest = newest(LogRecord.RetentionChange.class);
    return newest == null ? meta.retention() : newest.retention();
  }

  /** The newest record of a kind that is not flushed, or null. Looks at every record. */
  private <T extends LogRecord> @Nullable T newest(Class<T> kind) {
    for (MemTable generation : overlay.view().unflushed()) {
      AppendList<LogRecord> records = generation.records();
      for (int i = records.size() - 1; i >= 0; i--) {
        if (kind.isInstance(records.get(i))) {
          return kind.cast(records.get(i));
        }
      }
    }
    return null;
  }
}

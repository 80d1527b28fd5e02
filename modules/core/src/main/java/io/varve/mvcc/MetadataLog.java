package io.varve.mvcc;

import io.varve.commit.CommitObserver;
import io.varve.commit.CommitPipeline;
import io.varve.commit.CommitTicket;
import io.varve.commit.MetadataChange;
import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.memtable.AppendOnlyList;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.model.KeyRange;
import io.varve.model.MirroredRange;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageBatch;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes the metadata that is visible to readers: holds, the secret of page tokens, the mirrored
 * ranges, and the retention in force. Thread-safe.
 */
final class MetadataLog {
  /*
   * Each change is a record of the log, with a revision of its own and in order with the commits,
   * so a store that applies the log is the same store. The record stays in a memtable until a
   * flush writes its row to `meta`, in the synced batch that precedes the flushed revision. It may
   * be replayed or flushed twice, since it holds the new state and not a difference. The call returns once the record is on stable storage, whatever the durability of commits.
   */

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final MemTables memTables;
  private final StoreMeta meta;
  private final CommitPipeline commits;
  private final CommitObserver observer;
  private final LogSyncer logSync;
  private final boolean isReplica;

  /** The secret of page tokens, once it is known. */
  private volatile byte @Nullable [] secret;

  MetadataLog(
      MemTables memTables,
      StoreMeta meta,
      CommitPipeline commits,
      CommitObserver observer,
      LogSyncer logSync,
      boolean isReplica) {
    this.memTables = memTables;
    this.meta = meta;
    this.commits = commits;
    this.observer = observer;
    this.logSync = logSync;
    this.isReplica = isReplica;
  }

  /**
   * Gives a change its place in the order; {@link #awaitDurable} must follow. If this throws, the
   * change was not made, unless the store has failed.
   */
  CommitTicket order(MetadataChange change) {
    try {
      return commits.order(change, TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
  }

  /**
   * Waits until a change survives a power failure. If this throws, it is unknown whether the change
   * is durable.
   */
  void awaitDurable(CommitTicket change) {
    if (!change.await()) {
      throw TransactionErrors.unknownOutcome(change.cause());
    }
    logSync.sync(change.logged().revision());
  }

  /**
   * Makes a change, which is durable when this method returns. If the log has no record yet, the
   * change is written directly to {@code meta}, so that the first commit of a new store has
   * revision 1. A store of a cluster always writes a record, because the other nodes would
   * otherwise miss the change.
   */
  void write(MetadataChange change) {
    if (commits.lastOrdered() == 0 && !isReplica) {
      LogRecord unlogged = change.at(0, 0, 0);
      observer.metadataChanged(unlogged);
      meta.write(meta.putStates(new StorageBatch(), List.of(unlogged)));
    } else {
      awaitDurable(order(change));
    }
  }

  /** Replaces the mirrored ranges, always with a record; durable when this returns. */
  void writeMirroredRanges(List<MirroredRange> ranges, @Nullable String resetMirror) {
    MetadataChange change =
        new MetadataChange() {
          @Override
          public LogRecord at(long revision, long previous, long timeMs) {
            return new LogRecord.MirrorsChange(revision, previous, timeMs, ranges, resetMirror);
          }

          @Override
          public int extraBytes() {
            return MirroredRangeCodec.encode(ranges).length;
          }
        };
    awaitDurable(order(change));
  }

  /** Logs an erasure, and returns its revision once it is durable. */
  long writeErasure(KeyRange range, long upTo) {
    CommitTicket ordered =
        order(
            new MetadataChange() {
              @Override
              public LogRecord at(long revision, long previous, long timeMs) {
                return new LogRecord.ErasureOrder(revision, previous, timeMs, range, upTo);
              }

              @Override
              public int extraBytes() {
                return Math.toIntExact(range.heapBytes());
              }
            });
    awaitDurable(ordered);
    return ordered.logged().revision();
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

  /** Forgets the cached secret, which may have changed. */
  void forgetSecret() {
    secret = null;
  }

  /** The newest record of a kind that is not flushed, or null. Looks at every record. */
  private <T extends LogRecord> @Nullable T newest(Class<T> kind) {
    for (MemTable memTable : memTables.view().unflushed()) {
      AppendOnlyList<LogRecord> records = memTable.records();
      for (int i = records.size() - 1; i >= 0; i--) {
        if (kind.isInstance(records.get(i))) {
          return kind.cast(records.get(i));
        }
      }
    }
    return null;
  }
}

package io.varve.mvcc;

import io.varve.commit.CommitPipeline;
import io.varve.commit.CommitTicket;
import io.varve.commit.MetadataChange;
import io.varve.log.LogRecord;
import io.varve.log.codec.MirroredRangeCodec;
import io.varve.memtable.AppendOnlyList;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.model.MirroredRange;
import io.varve.model.Retention;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageBatch;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes the state that readers see besides keys: holds, the secret of page tokens, the mirrored
 * ranges, and the retention in force. Thread-safe.
 */
final class MetadataLog {
  /*
   * Each change is a record of the log, with a revision of its own and in order with the commits,
   * so a store that applies the log is the same store. The record stays in a memtable until a
   * flush writes its row to `meta`, in the synced batch that precedes the flushed revision. It may
   * be replayed or flushed twice, since it holds the new state and not a difference. The call returns once the record is on stable storage, whatever the durability of commits.
   */
  static final long STANDALONE = Long.MAX_VALUE;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final MemTables memTables;
  private final StoreMeta meta;
  private final CommitPipeline commits;
  private final LogSyncer logSync;
  private final boolean isReplica;

  /** The secret of page tokens, once it is known. */
  private volatile byte @Nullable [] secret;

  MetadataLog(
      MemTables memTables,
      StoreMeta meta,
      CommitPipeline commits,
      LogSyncer logSync,
      boolean isReplica) {
    this.memTables = memTables;
    this.meta = meta;
    this.commits = commits;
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

  /** Waits until a change survives a power failure. If this throws, that is not known. */
  void awaitDurable(CommitTicket change) {
    if (!change.await()) {
      throw TransactionErrors.unknownOutcome(change.cause());
    }
    logSync.sync(change.logged().revision());
  }

  /**
   * Makes a change; durable when this returns. Before the first record it is written to {@code
   * meta} directly, so that the first commit of a new store has revision 1. A store of a cluster
   * always writes the record, since the others would miss the change.
   */
  void write(MetadataChange change) {
    if (commits.lastOrdered() == 0 && !isReplica) {
      meta.write(StoreMeta.putState(new StorageBatch(), change.at(0, 0, 0)));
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
   * The revision from which reads stay the same on all stores of the cluster: only versions
   * superseded up to it may go. {@link #STANDALONE} if no other store has to agree.
   */
  long clusterSafePoint() {
    if (!isReplica) {
      return STANDALONE;
    }
    LogRecord.SafePointChange newest = newest(LogRecord.SafePointChange.class);
    return newest == null ? meta.clusterSafePoint() : newest.upTo();
  }

  /** Forgets the cached secret, which may have changed. */
  void forgetSecret() {
    secret = null;
  }

  /** Notes a retention that is new, and asks for a full prune if it is stricter than the last. */
  void applyRetention(Retention now) {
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

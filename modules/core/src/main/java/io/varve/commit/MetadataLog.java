package io.varve.commit;

import io.varve.log.LogRecord;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Changes the metadata that is visible to readers: holds, the secret of page tokens, the mirrored
 * ranges, and the retention in force. Thread-safe.
 */
public final class MetadataLog {
  /*
   * Each change is a record of the log, with a revision of its own and in order with the commits,
   * so a store that applies the log is the same store. The record stays in a memtable until a
   * flush writes its row to `meta`, in the synced batch that precedes the flushed revision. It may
   * be replayed or flushed twice, since it holds the new state and not a difference. The call returns once the record is on stable storage, whatever the durability of commits.
   */

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final CommitPipeline commits;
  private final LongConsumer sync;
  private final boolean isReplica;

  /** Creates the log. {@code sync} puts the records up to a revision on stable storage. */
  public MetadataLog(CommitPipeline commits, LongConsumer sync, boolean isReplica) {
    this.commits = commits;
    this.sync = sync;
    this.isReplica = isReplica;
  }

  /**
   * Gives a change its place in the order; {@link #awaitDurable} must follow. If this throws, the
   * change was not made, unless the store has failed.
   */
  public CommitTicket order(MetadataChange change) {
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
  public void awaitDurable(CommitTicket change) {
    if (!change.await()) {
      throw TransactionErrors.unknownOutcome(change.cause());
    }
    sync.accept(change.logged().revision());
  }

  /** Makes a change, and returns its revision once it is durable. */
  public long write(MetadataChange change) {
    CommitTicket ordered = order(change);
    awaitDurable(ordered);
    return ordered.logged().revision();
  }

  /**
   * Makes a change, which is durable when this method returns. If the log has no record yet, {@code
   * unlogged} stores the change instead, so that the first commit of a new store has revision 1. A
   * store of a cluster always writes a record, because the other nodes would otherwise miss the
   * change.
   */
  public void write(MetadataChange change, Consumer<LogRecord> unlogged) {
    if (commits.lastOrdered() == 0 && !isReplica) {
      unlogged.accept(change.at(0, 0, 0));
    } else {
      var _ = write(change);
    }
  }
}

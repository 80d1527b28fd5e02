package io.varve.txn;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.history.Attribution;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import io.varve.txn.bulk.AdaptiveBatchChunk;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.options.TransactionOptions;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Begins, runs and retries transactions, and reads past states. Thread-safe.
 *
 * <p>The bean of this type always uses the store that is open now. Every call throws {@code
 * STORE_UNAVAILABLE} while the store is restored or reopened, and {@code SHUTTING_DOWN} once it is
 * closed. A transaction or a bulk writer stays with the store on which it began: once that store is
 * replaced, the writes fail with {@code STORE_UNAVAILABLE}.
 *
 * <p>In a cluster, only the leader commits; other nodes throw {@code STORE_UNAVAILABLE}. Reads see
 * the state of this node, which may lag.
 */
public interface MvccTransactionManager {
  /** Begins a transaction on the newest visible state. Throws TOO_MANY_TRANSACTIONS. */
  default Transaction begin(TransactionOptions options) {
    return begin(options, ReadPoint.LATEST);
  }

  /**
   * Begins a transaction on an older state, which must be {@code READ_ONLY}. Throws as {@link
   * #read} does, and TOO_MANY_TRANSACTIONS.
   */
  Transaction begin(TransactionOptions options, ReadPoint point);

  /**
   * Runs {@code work} in a transaction, and commits the transaction. After a conflict, {@code work}
   * runs again, up to the configured number of attempts, so {@code work} must have no other
   * effects. The result or exception of {@code work} is passed on only after all commits that
   * {@code work} has read are visible. Throws TRANSACTION_CONFLICT when the attempts run out, and
   * otherwise the same errors as {@link Transaction#commit}.
   */
  <T> Executed<T> execute(TransactionOptions options, Function<WriteView, T> work);

  /**
   * Runs {@code work} on one state of the store. Throws REVISION_IN_FUTURE, REVISION_LOST or
   * REVISION_PRUNED if that state cannot be read.
   */
  <T extends @Nullable Object> T read(ReadPoint point, Function<ReadView, T> work);

  /** Returns up to {@code limit} versions of {@code key} that prune has kept, newest first. */
  List<HistoryEntry> history(Key key, int limit);

  /**
   * Passes {@code work} the changes after {@code since} in a part of {@code range}, as of {@code
   * point}, with the revision of that state. Throws as {@link #read} does, for both revisions, and
   * REVISION_PRUNED if the tombstones of deletes after that revision are pruned.
   */
  <T> T changes(
      ReadPoint point,
      KeyRange range,
      Revision since,
      ScanOptions options,
      BiFunction<Revision, ChangePage, T> work);

  /**
   * Returns a writer that loads many entries in chunks and overwrites existing values.
   *
   * @param expected number of entries to come, or 0 if unknown
   * @param listener receives each chunk, in order and on the thread of the writer, once the chunk
   *     is submitted; all earlier chunks are committed by then
   */
  AdaptiveBatchWriter bulkWriter(
      long expected,
      @Nullable String label,
      @Nullable Attribution attribution,
      Consumer<AdaptiveBatchChunk> listener);
}

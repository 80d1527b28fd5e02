package io.varve.store;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.history.Attribution;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import io.varve.txn.Executed;
import io.varve.txn.MvccTransactionManager;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.txn.Transaction;
import io.varve.txn.WriteView;
import io.varve.txn.bulk.AdaptiveBatchChunk;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.options.TransactionOptions;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes each call to the transaction manager of the store that is open now. Thread-safe. */
public final class DelegatingTransactionManager implements MvccTransactionManager {
  private final Supplier<MvccTransactionManager> current;

  /** Delegates to the manager that {@code current} returns at each call. */
  public DelegatingTransactionManager(Supplier<MvccTransactionManager> current) {
    this.current = current;
  }

  @Override
  public Transaction begin(TransactionOptions options, ReadPoint point) {
    return current.get().begin(options, point);
  }

  @Override
  public <T> Executed<T> execute(TransactionOptions options, Function<WriteView, T> work) {
    return current.get().execute(options, work);
  }

  @Override
  public <T extends @Nullable Object> T read(ReadPoint point, Function<ReadView, T> work) {
    return current.get().read(point, work);
  }

  @Override
  public List<HistoryEntry> history(Key key, int limit) {
    return current.get().history(key, limit);
  }

  @Override
  public <T> T changes(
      ReadPoint point,
      KeyRange range,
      Revision since,
      ScanOptions options,
      BiFunction<Revision, ChangePage, T> work) {
    return current.get().changes(point, range, since, options, work);
  }

  @Override
  public AdaptiveBatchWriter bulkWriter(
      long expected,
      @Nullable String label,
      @Nullable Attribution attribution,
      Consumer<AdaptiveBatchChunk> listener) {
    return current.get().bulkWriter(expected, label, attribution, listener);
  }
}

package io.varve.txn.ops;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.LimitErrors;
import io.varve.model.RevisionKey;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.coordination.CoordinationErrors;
import io.varve.txn.DecimalValue;
import io.varve.txn.WriteView;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.coordination.CoordinationStep;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A transaction in one request: if all conditions hold, the transaction executes one list of
 * operations, and otherwise it executes the other list. Reads see the writes before them in the
 * list. Plain data; {@link #run} may be called more than once.
 *
 * <p>This class is the only interpreter of operations: every write of the API goes through {@link
 * #run} or one of the static methods, which read less.
 *
 * @param conditions conditions that must all hold; an empty list always does
 * @param success operations to execute if the conditions hold
 * @param failure operations to execute if a condition does not hold
 * @param limits the limits on what the transaction reads
 */
public record ConditionalTxn(
    List<Condition> conditions, List<Operation> success, List<Operation> failure, Limits limits) {
  /**
   * The most keys of a deleted range that are counted by default, because counting more keys would
   * take longer than the delete.
   */
  private static final long COUNTED_KEYS = 1_000;

  private static final long MIN_RESULT_ENTRIES = 100_000;
  private static final long RESULT_BYTES_PER_ENTRY = 200;

  // These results are shared, because a transaction may have millions of them.
  private static final OperationResult WRITTEN = new OperationResult.Written();
  private static final OperationResult INCREMENTED = new OperationResult.Incremented();
  private static final OperationResult DELETED = new OperationResult.Deleted(true);
  private static final OperationResult NOT_DELETED = new OperationResult.Deleted(false);
  private static final OperationResult NOT_FOUND = new OperationResult.Got(null);

  /**
   * How much a conditional transaction may read.
   *
   * @param scanBytes bytes of keys and values after which a scan ends
   * @param resultBytes bytes of keys and values in all results together
   * @param meter receives the heap bytes of each entry that is read, and may throw
   */
  public record Limits(long scanBytes, long resultBytes, LongConsumer meter) {
    public Limits(long scanBytes, long resultBytes) {
      this(scanBytes, resultBytes, _ -> {});
    }

    /**
     * The maximum number of entries in all results together. The number is limited because a small
     * entry takes far more heap than its bytes.
     */
    long resultEntries() {
      return Math.max(MIN_RESULT_ENTRIES, resultBytes / RESULT_BYTES_PER_ENTRY);
    }
  }

  /** The result of a run: whether the conditions held, and the results of the operations. */
  public record Result(boolean succeeded, List<OperationResult> results) {}

  /**
   * Checks the conditions and executes one of the lists. Throws NOT_A_NUMBER, NUMBER_OUT_OF_RANGE,
   * TRANSACTION_TOO_LARGE and the errors of the view.
   */
  public Result run(WriteView view) {
    boolean holds = true;
    for (Condition condition : conditions) {
      holds = holds && condition.holds(view);
    }
    Run run = new Run(view, limits);
    List<Operation> operations = holds ? success : failure;
    List<OperationResult> results = new ArrayList<>(operations.size());
    boolean hasDeletedRange = false;
    for (Operation operation : operations) {
      results.add(run.apply(operation));
      if (operation instanceof Operation.DeleteRange delete && !delete.range().isEmpty()) {
        results.replaceAll(result -> afterDelete(delete.range(), result));
        hasDeletedRange = true;
      }
    }
    if (hasDeletedRange) {
      renumberAppended(results);
    }
    return new Result(holds, results);
  }

  /** Returns or throws what {@link #run} and a commit would, and leaves no write. */
  public Result dryRun(WriteView view) {
    return view.dryRun(
        () -> {
          Result result = run(view);
          for (Operation operation : result.succeeded ? success : failure) {
            if (operation instanceof Operation.Increment increment) {
              var _ = view.get(increment.key()); // adds, as otherwise only the commit does
            }
          }
          return result;
        });
  }

  /**
   * Executes {@linkplain Operation#isBlindWrite blind writes}. Unlike {@link #run}, this method
   * reads nothing, so it cannot tell whether a deleted key existed.
   *
   * @return the pending keys of the appends that no later operation has deleted
   */
  public static List<Key> writeAll(List<Operation> writes, WriteView view) {
    List<Key> pending = new ArrayList<>();
    for (Operation operation : writes) {
      if (write(operation, view) instanceof OperationResult.Appended(Key key)) {
        pending.add(key);
      } else if (operation instanceof Operation.DeleteRange delete) {
        pending.removeIf(delete.range()::contains);
      }
    }
    return pending;
  }

  /**
   * Executes a transaction that consists of one write, and returns whether its key existed. This
   * method reads the {@linkplain WriteView#head head} of the key, but not its value. A missing key
   * is not deleted, so such a delete creates no revision and never conflicts.
   *
   * @param precondition receives the head, or null, and throws to refuse the write
   */
  public static boolean writeAlone(
      Operation.KeyWrite write, Consumer<@Nullable Entry> precondition, WriteView view) {
    Entry head = view.head(write.key());
    precondition.accept(head);
    if (head != null || write instanceof Operation.Put) {
      var _ = write(write, view);
    }
    return head != null;
  }

  /** Adds one write to a bulk load, which has no snapshot to read. */
  public static void load(Operation.KeyWrite write, AdaptiveBatchWriter load) {
    switch (write) {
      case Operation.Put put -> load.put(put.key(), put.value());
      case Operation.Delete delete -> load.delete(delete.key());
    }
  }

  /**
   * Executes one write without reading. A delete has the same result as a put, because it is
   * unknown whether the key existed.
   */
  public static OperationResult write(Operation operation, WriteView view) {
    switch (operation) {
      case Operation.Append append -> {
        return new OperationResult.Appended(view.append(append.prefix(), append.value()));
      }
      case Operation.Increment increment -> {
        view.increment(increment.key(), increment.delta());
        return INCREMENTED;
      }
      case Operation.Put put -> view.put(put.key(), put.value());
      case Operation.Delete delete -> view.delete(delete.key());
      case Operation.DeleteRange delete -> view.deleteRange(delete.range());
      case Operation.Get _,
          Operation.Scan _,
          Operation.Count _,
          Operation.Add _,
          Operation.Touch _,
          Operation.Pop _,
          Operation.Enqueue _,
          Operation.Coordinate _,
          Operation.Revert _ ->
          throw new IllegalArgumentException(operation.getClass().getSimpleName() + " must read");
    }
    return WRITTEN;
  }

  /**
   * Returns the result of an earlier operation as it stands after a range delete. An append that
   * the delete has undone gets no key.
   */
  private static OperationResult afterDelete(KeyRange deleted, OperationResult result) {
    return result instanceof OperationResult.Appended(Key pending) && deleted.contains(pending)
        ? WRITTEN
        : result;
  }

  /** Renumbers the remaining appends without a gap, in the same way as the commit does. */
  private static void renumberAppended(List<OperationResult> results) {
    int number = 0;
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof OperationResult.Appended(Key pending)) {
        results.set(i, new OperationResult.Appended(RevisionKey.renumber(pending, number++)));
      }
    }
  }

  /** One run: the view, and how much of the result is used up. */
  private static final class Run {
    private final WriteView view;
    private final Limits limits;
    private long resultBytes;
    private long resultEntries;

    Run(WriteView view, Limits limits) {
      this.view = view;
      this.limits = limits;
    }

    OperationResult apply(Operation operation) {
      return switch (operation) {
        case Operation.Get get -> get(get);
        case Operation.Put _, Operation.Append _, Operation.Increment _ -> write(operation, view);
        case Operation.Delete delete -> delete(delete);
        case Operation.Scan scan -> scan(scan);
        case Operation.Add add -> add(add);
        case Operation.Count count ->
            new OperationResult.Counted(count(count.range(), Long.MAX_VALUE).keys());
        case Operation.DeleteRange delete -> deleteRange(delete);
        case Operation.Pop pop -> pop(pop);
        case Operation.Enqueue enqueue -> new OperationResult.Enqueued(view.enqueue(enqueue.job()));
        case Operation.Coordinate coordinate -> coordinate(coordinate.step());
        case Operation.Revert revert ->
            new OperationResult.Reverted(view.revert(revert.request(), limits.meter()));
        case Operation.Touch touch ->
            new OperationResult.Touched(view.touch(touch.key(), touch.expiresAtMs()));
      };
    }

    private OperationResult coordinate(CoordinationStep step) {
      boolean found = view.tryStep(step);
      if (!found && step instanceof CoordinationStep.Acknowledge stale) {
        throw view.forbidWrites(CoordinationErrors.jobLost(stale.name(), stale.receipt().job()));
      } else if (!found && step instanceof CoordinationStep.Fence stale) {
        throw view.forbidWrites(CoordinationErrors.lockLost(stale.name(), stale.token()));
      }
      return new OperationResult.Coordinated(found);
    }

    /**
     * Counts up to {@code limit} keys or a few more; the remaining range is null unless there are
     * further keys.
     */
    private KeyCount count(KeyRange range, long limit) {
      KeyCount found = view.countUpTo(range, limit);
      // The remaining range may have only keys that this transaction has deleted.
      boolean hasMore = found.rest() != null && view.countUpTo(found.rest(), 1).keys() > 0;
      return hasMore ? found : new KeyCount(found.keys(), null);
    }

    private OperationResult deleteRange(Operation.DeleteRange delete) {
      KeyCount counted = count(delete.range(), delete.countAll() ? Long.MAX_VALUE : COUNTED_KEYS);
      var _ = write(delete, view);
      return new OperationResult.RangeDeleted(counted.keys(), counted.rest() != null);
    }

    /**
     * Pops entries. The last entry may exceed the limit of the results, because a large job must
     * not block its queue.
     */
    private OperationResult pop(Operation.Pop pop) {
      requireResultBytes();
      long bytes = Math.max(1, Math.min(limits.scanBytes(), limits.resultBytes() - resultBytes));
      ScanPage page = view.pop(pop.range(), new ScanOptions(pop.limit(), bytes, false));
      page.entries().forEach(this::meter);
      return new OperationResult.Popped(page.entries(), page.rest() != null);
    }

    private OperationResult get(Operation.Get get) {
      Entry entry = view.get(get.key());
      return entry == null ? NOT_FOUND : new OperationResult.Got(counted(entry));
    }

    private OperationResult delete(Operation.Delete delete) {
      boolean existed = view.head(delete.key()) != null;
      var _ = write(delete, view); // even if missing: the delete conflicts with a put
      return existed ? DELETED : NOT_DELETED;
    }

    private OperationResult scan(Operation.Scan scan) {
      ScanPage page =
          view.scan(
              scan.range(),
              new ScanOptions(scan.limit(), limits.scanBytes(), scan.reverse(), scan.keysOnly()));
      page.entries().forEach(this::counted);
      return new OperationResult.Scanned(page.entries(), page.rest() != null);
    }

    private OperationResult add(Operation.Add add) {
      Key key = add.key();
      Entry entry = view.get(key);
      long sum = DecimalValue.sum(key, DecimalValue.of(entry), add.delta());
      if (sum < add.min()) {
        throw StoreErrors.numberOutOfRange(key, "below the min of", add.min());
      }
      if (sum > add.max()) {
        throw StoreErrors.numberOutOfRange(key, "above the max of", add.max());
      }
      view.put(key, DecimalValue.replacing(entry, sum));
      return new OperationResult.Added(sum);
    }

    private Entry counted(Entry entry) {
      meter(entry);
      requireResultBytes();
      return entry;
    }

    private void meter(Entry entry) {
      long bytes = (long) entry.key().length() + entry.value().length();
      limits.meter().accept(entry.heapBytes());
      resultBytes += bytes;
      if (++resultEntries > limits.resultEntries()) {
        throw tooLarge("entries long", limits.resultEntries(), resultEntries);
      }
    }

    private static StoreException tooLarge(String unit, long limit, long actual) {
      return LimitErrors.tooLarge(
          ErrorCode.TRANSACTION_TOO_LARGE, "The result", unit, limit, actual);
    }

    private void requireResultBytes() {
      if (resultBytes > limits.resultBytes()) {
        throw tooLarge("bytes large", limits.resultBytes(), resultBytes);
      }
    }
  }
}

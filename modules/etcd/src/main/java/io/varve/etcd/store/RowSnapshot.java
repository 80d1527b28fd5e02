package io.varve.etcd.store;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.model.KeyInterval;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.api.StoreException;
import io.varve.mvcc.read.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keys and leases at one revision. A snapshot must be closed. Used by one thread at a time. */
public sealed class RowSnapshot implements AutoCloseable permits RowTransaction {
  /** The {@link #compactedRevision} of a store that was never compacted, as in etcd. */
  public static final long NEVER_COMPACTED = -1;

  /** The maximum number of entries that are read on the calling thread. Larger pages use a pool. */
  public static final int SMALL_PAGE = 128;

  private static final int PAGE_BYTES = 2 << 20;
  private static final int LARGE_PAGE = 2000;
  private static final int KEYS_PER_COUNT = 20_000;

  private final Snapshot rows;
  private final RowLayout layout;
  private final ScanPool pool;

  /**
   * A part of a scan.
   *
   * @param hasMore whether more keys follow; if so, {@code entries} is not empty
   */
  public record Page(List<KeyValue> entries, boolean hasMore) {}

  RowSnapshot(Snapshot rows, RowLayout layout, ScanPool pool) {
    this.rows = rows;
    this.layout = layout;
    this.pool = pool;
  }

  public final long revision() {
    return rows.revision().value();
  }

  public final @Nullable KeyValue get(ByteString key) {
    Entry row = key.size() > layout.maxKeyBytes() ? null : row(layout.rowOf(key));
    return row == null ? null : layout.decode(row);
  }

  final @Nullable Entry row(Key key) {
    try {
      return rows.get(key);
    } catch (StoreException e) {
      throw EtcdErrors.translate(e);
    }
  }

  /**
   * Returns the first entries of {@code keys}: at most {@code limit}, and fewer if they are large.
   */
  public final Page scan(KeyInterval keys, int limit, boolean isDescending) {
    KeyRange range = layout.rowsOf(keys);
    ScanOptions options = new ScanOptions(limit, PAGE_BYTES, isDescending);
    return step(
        limit,
        () -> {
          ScanPage page = rows.scan(range, options);
          List<KeyValue> entries = new ArrayList<>(page.entries().size());
          page.entries().forEach(row -> entries.add(layout.decode(row)));
          return new Page(entries, page.rest() != null);
        });
  }

  /** Counts keys in steps. {@code betweenSteps} may throw to stop the count. */
  public final long count(KeyInterval keys, Runnable betweenSteps) {
    long count = 0;
    int limit = SMALL_PAGE;
    for (KeyRange rest = layout.rowsOf(keys); rest != null; limit = KEYS_PER_COUNT) {
      KeyRange range = rest;
      int most = limit;
      KeyCount part = step(limit, () -> rows.count(range, most));
      count += part.keys();
      rest = part.rest();
      betweenSteps.run();
    }
    return count;
  }

  /** Returns the compacted revision as of this snapshot. */
  public final long compactedRevision() {
    StateRow state = state();
    return state == null ? NEVER_COMPACTED : Objects.requireNonNull(state.compactedRevision());
  }

  final @Nullable StateRow state() {
    Entry row = row(layout.state());
    return row == null ? null : StateRow.decode(row);
  }

  public final boolean hasLease(long id) {
    return row(layout.leaseRow(id)) != null;
  }

  /** Returns a lease, or null if it does not exist. */
  public final @Nullable Lease lease(long id) {
    Entry row = row(layout.leaseRow(id));
    return row == null ? null : layout.decodeLease(row);
  }

  public final void forEachLease(Consumer<Lease> action) {
    forEachRow(
        layout.leaseRows(),
        row -> {
          Lease lease = layout.decodeLease(row);
          if (lease != null) {
            action.accept(lease);
          }
          return true;
        });
  }

  /** Passes the keys of a lease to {@code action} in their order, until it returns false. */
  public final void forEachKeyOfLease(long id, Predicate<ByteString> action) {
    forEachRow(
        KeyRange.prefix(layout.attachmentsOf(id)),
        row -> {
          ByteString key = layout.keyOfAttachment(row.key());
          KeyValue entry = get(key); // it may have been written while the API was off
          return entry == null || entry.getLease() != id || action.test(key);
        });
  }

  private void forEachRow(KeyRange all, Predicate<Entry> action) {
    int limit = SMALL_PAGE;
    for (KeyRange rest = all; rest != null; limit = LARGE_PAGE) {
      KeyRange range = rest;
      ScanOptions options = new ScanOptions(limit, PAGE_BYTES, false);
      ScanPage page = step(limit, () -> rows.scan(range, options));
      rest = page.entries().stream().allMatch(action) ? page.rest() : null;
    }
  }

  /**
   * Runs a step of a scan. A long step runs on the pool, because it would otherwise block the
   * carrier of a virtual thread.
   */
  private <T> T step(int keys, Supplier<T> work) {
    return EtcdErrors.translating(keys > SMALL_PAGE ? () -> pool.run(work) : work);
  }

  @Override
  public final void close() {
    rows.close();
  }
}

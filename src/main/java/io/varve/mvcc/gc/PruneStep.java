package io.varve.mvcc.gc;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the flushed versions of some keys and removes those that are no longer needed. Used by
 * one thread.
 *
 * @param storage the engine
 * @param safePoint the safe point to raise before anything is removed
 * @param expiries the table whose rows go with their versions
 * @param garbage counts what is removed
 * @param maxHeapBytes the heap that the candidates of a batch may take, and as much for its
 *     removals
 * @param hasUnflushed whether a key has a version that is not flushed, so that its newest flushed
 *     one is not its newest
 */
record PruneStep(
    StorageService storage,
    GcSafePoint safePoint,
    ExpiryTable expiries,
    GarbageCompactor garbage,
    long maxHeapBytes,
    Predicate<Key> hasUnflushed) {
  /*
   * Every ingestion adds a file to level 0 that spans the keys it touches, and RocksDB compacts by
   * the number of these files. So the removals of many steps wait in the heap, and are ingested
   * together. A flush in between does no harm: it only adds newer versions, and the safe point has
   * been raised by then, so no new reader gets a version that waits for its removal.
   */

  /** Keys that are evaluated before a flush may go first. */
  static final int KEYS_PER_STEP = 20_000;

  /** Bytes of values after which the cursor over the versions is opened again. */
  static final long MAX_CURSOR_BYTES = 1 << 20;

  /**
   * The rule of one run.
   *
   * @param keepVersions newest versions of a key that stay in any case
   * @param cutoff the last revision whose commit is older than keep-age
   * @param flushed the flushed revision, or an earlier one; versions above it are ignored
   * @param position what to store as the prune position along with removals
   * @param dryRun whether to only count
   */
  record Rule(int keepVersions, long cutoff, long flushed, long position, boolean dryRun) {}

  /**
   * What a call did.
   *
   * @param keys keys evaluated
   * @param versions versions removed
   * @param bytes bytes of their keys and values
   * @param deferred keys of which something would have gone but for a snapshot
   * @param rest keys that were not evaluated, sorted
   */
  record Result(long keys, long versions, long bytes, Set<Key> deferred, List<Key> rest) {}

  /** A version: its key in the engine, and the bytes of that and of its value. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Row(byte[] key, long expiresAtMs, long bytes, long renewedRevision) {}

  /** The versions of a key, newest first; {@code isDeleted} if the newest is a tombstone. */
  private record Chain(Key key, List<Row> rows, boolean isDeleted) {
    RetentionFilter.Verdict evaluate(RetentionFilter filter) {
      long[] revisions = new long[rows.size()];
      long[] renewed = new long[revisions.length];
      for (int i = 0; i < revisions.length; i++) {
        renewed[i] = rows.get(i).renewedRevision();
        revisions[i] = VersionedKeyCodec.revision(rows.get(i).key());
      }
      return filter.evaluate(revisions, renewed, isDeleted);
    }
  }

  /** Evaluates at most {@link #KEYS_PER_STEP} keys, and removes what may go. */
  Result run(Collection<Key> keys, Rule rule) {
    Result result = run(keys, rule, () -> false);
    Invariant.check(result.rest().isEmpty(), "the keys must fit into one step");
    return result;
  }

  /**
   * Evaluates keys in rising order, step by step, and removes what may go in one ingestion. Takes
   * at least one step, and ends early if its results take too much heap.
   *
   * @param mayContinue is asked between two steps, and may let a flush run
   */
  Result run(Collection<Key> keys, Rule rule, BooleanSupplier mayContinue) {
    List<Key> sorted = keys.stream().sorted().toList();
    PendingRemovals removals = new PendingRemovals();
    Set<Key> deferred = new TreeSet<>();
    int done = 0;
    do {
      int end = Math.min(sorted.size(), done + KEYS_PER_STEP);
      evaluate(read(sorted.subList(done, end), rule.flushed()), rule, removals, deferred);
      done = end;
    } while (done < sorted.size()
        && removals.heapBytes() < maxHeapBytes
        && deferred.size() < KEYS_PER_STEP
        && mayContinue.getAsBoolean());
    if (removals.count() > 0 && !rule.dryRun()) {
      remove(removals, rule.position());
    }
    List<Key> rest = sorted.subList(done, sorted.size());
    return new Result(done, removals.count(), removals.range().bytes(), deferred, rest);
  }

  private void evaluate(
      List<Chain> chains, Rule rule, PendingRemovals removals, Set<Key> deferred) {
    RetentionFilter filter = raiseSafePoint(chains, rule);
    for (Chain chain : chains) {
      RetentionFilter.Verdict verdict = chain.evaluate(filter);
      if (verdict.deferred()) {
        deferred.add(chain.key());
      }
      for (int i = 0; i < verdict.drops().length; i++) {
        if (verdict.drops()[i]) {
          Row row = chain.rows().get(i);
          removals.add(chain.key(), row.key(), row.bytes(), row.expiresAtMs());
        }
      }
    }
  }

  /** Raises the safe point as far as the chains need, and returns the filter that holds then. */
  private RetentionFilter raiseSafePoint(List<Chain> chains, Rule rule) {
    long[] held = safePoint.held();
    RetentionFilter plan = new RetentionFilter(rule.keepVersions(), rule.cutoff(), held);
    if (rule.dryRun()) {
      return plan;
    }
    long raised = 0;
    for (Chain chain : chains) {
      raised = Math.max(raised, chain.evaluate(plan).safePoint());
    }
    return new RetentionFilter(
        rule.keepVersions(), rule.cutoff(), safePoint.raise(raised, rule.flushed(), held));
  }

  private void remove(PendingRemovals removals, long position) {
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      files.put(VersionedKeyCodec.SAFE_POINT, VersionedKeyCodec.revisionBytes(safePoint.current()));
      files.put(VersionedKeyCodec.PRUNED, VersionedKeyCodec.revisionBytes(position));
      removals.rows().forEach(files::delete);
      // First: after a crash, only the versions lead to them.
      expiries.removePruned(removals.expiries());
      files.commit();
    }
    garbage.add(removals.range());
  }

  /** Reads the versions of the sorted keys of which something may go. */
  private List<Chain> read(List<Key> sorted, long upTo) {
    List<Chain> chains = new ArrayList<>();
    try (ForwardCursor rows = new ForwardCursor(storage)) {
      for (Key key : sorted) {
        Chain chain = read(key, upTo, rows);
        if (chain.rows().size() > 1 || chain.isDeleted()) {
          chains.add(chain);
        }
      }
    }
    return chains;
  }

  private Chain read(Key key, long upTo, ForwardCursor rows) {
    byte[] prefix = VersionedKeyCodec.lowerBound(key);
    List<Row> found = new ArrayList<>(2);
    boolean tombstone = false;
    boolean hasLater = false;
    for (byte[] row = rows.firstAtOrAbove(prefix);
        row != null && VersionedKeyCodec.belongsTo(row, prefix);
        row = rows.next()) {
      if (VersionedKeyCodec.revision(row) > upTo) {
        hasLater = true;
        continue;
      }
      byte[] value = rows.value();
      if (found.isEmpty()) {
        tombstone = VersionValueCodec.decode(value) == null;
      }
      found.add(
          new Row(
              row,
              VersionValueCodec.expiresAtMs(value),
              (long) row.length + value.length,
              VersionValueCodec.renewedRevision(value)));
    }
    return new Chain(key, found, tombstone && !hasLater && !hasUnflushed.test(key));
  }

  /**
   * A cursor that only moves up. It seeks only if it is not at the row yet, since seeks are
   * expensive.
   *
   * <p>An open cursor keeps every file that compactions replace meanwhile. A long history takes
   * seconds to read, and where prune is to free disk space, these files could fill the disk. So the
   * cursor is opened again now and then; only this thread changes flushed versions.
   */
  private static final class ForwardCursor implements AutoCloseable {
    private final StorageService storage;
    private StorageIterator rows;
    private byte @Nullable [] row;
    private boolean isPastEnd;
    private long readBytes;

    ForwardCursor(StorageService storage) {
      this.storage = storage;
      this.rows = storage.iterate(ColumnFamily.VERSIONS);
    }

    @Override
    public void close() {
      rows.close();
    }

    private void openAgain(byte[] at) {
      rows.close();
      rows = storage.iterate(ColumnFamily.VERSIONS);
      rows.seek(at);
      readBytes = 0;
    }

    /**
     * Returns the first row at or above {@code bound}, or null if there is none. Bounds must rise
     * from call to call.
     */
    byte @Nullable [] firstAtOrAbove(byte[] bound) {
      if (!isPastEnd && (row == null || Arrays.compareUnsigned(row, bound) < 0)) {
        rows.seek(bound);
        load();
      }
      return row;
    }

    byte @Nullable [] next() {
      byte[] at = row;
      if (at != null && readBytes >= MAX_CURSOR_BYTES) {
        openAgain(at);
      }
      rows.next();
      load();
      return row;
    }

    private void load() {
      isPastEnd = !rows.valid();
      row = isPastEnd ? null : rows.key();
    }

    byte[] value() {
      byte[] value = rows.value();
      readBytes += value.length;
      return value;
    }
  }
}

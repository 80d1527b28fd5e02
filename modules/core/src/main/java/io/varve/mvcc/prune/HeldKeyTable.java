package io.varve.mvcc.prune;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.history.Erasure;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Lists the keys that have a version which is kept only for a snapshot, so that prune finds these
 * keys after the snapshot has ended. Thread-safe: it keeps no state of its own. The rows in {@code
 * meta}:
 *
 * <pre>
 * prune-held/ revision of the snapshot, 8 bytes, key | cutoff that lets the version go, 8 bytes |
 * </pre>
 */
record HeldKeyTable(StorageService storage) {
  private static final MetaRow HELD = new MetaRow("prune-held/");

  /** A key that is to be evaluated again once {@code snapshot} is no longer in use. */
  record HeldKey(long snapshot, Key key, long cutoff) {}

  private static byte[] row(long snapshot, Key key) {
    return HELD.key(MetaRow.longs(snapshot), key.array());
  }

  /** Adds the rows of the held keys to {@code rows}. */
  static StorageBatch put(StorageBatch rows, List<HeldKey> held) {
    for (HeldKey one : held) {
      HELD.put(rows, row(one.snapshot, one.key), MetaRow.longs(one.cutoff));
    }
    return rows;
  }

  /**
   * Replaces the rows of evaluated keys with the rows of the keys that are held now, in batches of
   * bounded size. Used by one thread.
   *
   * <p>New rows may be written before the progress of prune, because a row only causes its key to
   * be evaluated again. Old rows are deleted last, so a crash in between loses no work.
   */
  static final class Update {
    /** Bytes of new rows at which they are written. */
    static final int MAX_WRITE_BYTES = 4 << 20;

    /** Heap that a row takes in a batch beside the bytes of its key. */
    private static final int OVERHEAD_BYTES = 128;

    private final StorageService storage;
    private final PruneRun run;
    private final Set<Name> obsolete = new HashSet<>();
    private final List<HeldKey> unwritten = new ArrayList<>();
    private long unwrittenBytes;

    private record Name(long snapshot, Key key) {}

    /** Begins an update that deletes the rows of {@code done}, unless they are added again. */
    Update(StorageService storage, List<HeldKey> done, PruneRun run) {
      this.storage = storage;
      this.run = run;
      done.forEach(one -> obsolete.add(new Name(one.snapshot, one.key)));
    }

    void add(HeldKey held) {
      obsolete.remove(new Name(held.snapshot, held.key)); // the snapshot may be in use again
      unwritten.add(held);
      unwrittenBytes += held.key.length() + OVERHEAD_BYTES;
      if (unwrittenBytes >= MAX_WRITE_BYTES) {
        storage.write(put(new StorageBatch(), unwritten));
        unwritten.clear();
        unwrittenBytes = 0;
        run.yieldToFlush();
      }
    }

    /** Adds the rest of the update to {@code rows}, which the caller writes with its progress. */
    StorageBatch finish(StorageBatch rows) {
      obsolete.forEach(name -> HELD.delete(rows, row(name.snapshot, name.key)));
      return put(rows, unwritten);
    }
  }

  /**
   * The keys of one step.
   *
   * @param isFull whether the step is full, so that more keys may remain
   */
  record Page(List<HeldKey> keys, boolean isFull) {}

  /** Returns the first wanted keys that can no longer be read at their snapshots. */
  Page released(HeldRevisions inUse, Predicate<HeldKey> wanted) {
    List<HeldKey> found = new ArrayList<>();
    long keyBytes = 0;
    Map<Long, KeyRanges> keysInUse = new HashMap<>();
    try (StorageIterator rows = HELD.iterate(storage)) {
      rows.seekToFirst();
      while (rows.valid()) {
        if (PrunePlan.fillsStep(found.size(), keyBytes)) {
          return new Page(found, true);
        }
        byte[] row = rows.key();
        ByteBuffer fields = HELD.suffix(row, Long.BYTES);
        long snapshot = fields.getLong();
        Key key = Key.wrap(Arrays.copyOfRange(row, fields.position(), row.length));
        KeyRanges held = keysInUse.computeIfAbsent(snapshot, inUse::keysAt);
        if (held.contains(key)) {
          Key end = held.within(new KeyRange(key, null)).getFirst().end();
          rows.seek(end == null ? HELD.key(snapshot + 1) : row(snapshot, end));
          continue;
        }
        long cutoff = HELD.longOf(rows.value());
        HeldKey one = new HeldKey(snapshot, key, cutoff);
        if (wanted.test(one)) {
          found.add(one);
          keyBytes += one.key.length();
        }
        rows.next();
      }
    }
    return new Page(found, false);
  }

  /** Deletes the rows of the versions that an erasure has removed, since they name its keys. */
  void erase(Erasure erasure, HeldRevisions inUse) {
    Page page;
    do {
      page =
          released(
              inUse, held -> erasure.range().contains(held.key) && held.cutoff <= erasure.upTo());
      var rows = new StorageBatch();
      page.keys.forEach(held -> HELD.delete(rows, row(held.snapshot, held.key)));
      rows.writeTo(storage);
    } while (page.isFull);
  }
}

package io.varve.mvcc.read;

import io.varve.log.SortedWrites;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.MemTableView;
import io.varve.memtable.MemTables;
import io.varve.memtable.VersionNode;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.history.Change;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the newest versions of many keys in a snapshot, with one cursor and without the read
 * cache. Ascending keys are fastest. Used by one thread; must be closed.
 */
public final class LatestVersionCheck implements AutoCloseable {
  /** A step is far cheaper than a seek, and a few pass the versions of a neighboring key. */
  private static final int STEPS_BEFORE_SEEK = 3;

  private final IdentityHashMap<SortedWrites, SortedWrites.Reader> readers =
      new IdentityHashMap<>();
  private final long snapshot;
  private final MemTables memTables;
  private final Supplier<StorageIterator> cursors;
  private MemTableView view;
  private StorageIterator rows;

  /** The row that was looked for last, or null. */
  private byte @Nullable [] target;

  /** The first row at or above {@link #target}, or null if there is none. */
  private byte @Nullable [] row;

  LatestVersionCheck(long snapshot, MemTables memTables, Supplier<StorageIterator> cursors) {
    this.snapshot = snapshot;
    this.memTables = memTables;
    this.cursors = cursors;
    this.view = memTables.view(); // before the cursor
    this.rows = cursors.get();
  }

  /** Starts anew after a flush, because the log may soon lose the runs of the old view. */
  private @Nullable VersionNode findUnflushed(Key key, long revision) {
    MemTableView now = memTables.view();
    if (!now.unflushed().getLast().equals(view.unflushed().getLast())) {
      StorageIterator later = cursors.get();
      rows.close();
      rows = later;
      view = now;
      target = null;
      readers.clear();
    }
    return view.find(key, revision, run -> readers.computeIfAbsent(run, SortedWrites::reader));
  }

  /**
   * Whether the expiring version is no longer the newest version of its key in the snapshot,
   * because the key has a later version or no version.
   */
  public boolean isReplaced(Expiry expiry) {
    if (expiry.revision().value() > snapshot) {
      return false;
    }
    Change newest = version(expiry.key(), snapshot, true);
    return newest == null || !newest.revision().equals(expiry.revision());
  }

  /** Returns the entry of {@code key}, expired or not, or null. Its value may be a renewal. */
  public @Nullable Entry stored(Key key) {
    return entryOf(version(key, snapshot));
  }

  /**
   * Returns the newest version of {@code key} up to {@code revision}, which must not be below the
   * snapshot. Returns null if there is no version, and may do so for a delete up to the snapshot.
   */
  @Nullable Change version(Key key, long revision) {
    return version(key, revision, false);
  }

  /** Returns a value with the expiry of {@code key} without copying the stored value, or null. */
  @Nullable Value head(Key key) {
    Change found = version(key, snapshot, true);
    return found == null ? null : found.value();
  }

  private @Nullable Change version(Key key, long revision, boolean isHead) {
    VersionNode unflushed = findUnflushed(key, revision);
    if (unflushed != null) {
      return new Change(key, unflushed.value(), new Revision(unflushed.revision()));
    }
    byte[] wanted = VersionedKeyCodec.encode(key, revision);
    moveTo(wanted);
    return row == null || !VersionedKeyCodec.areOfOneKey(row, wanted)
        ? null
        : new Change(
            key,
            isHead ? FlushedCursor.expiryOnly(rows) : VersionValueCodec.decode(rows.value()),
            new Revision(VersionedKeyCodec.revision(row)));
  }

  static @Nullable Entry entryOf(@Nullable Change version) {
    return version == null
        ? null
        : VersionReader.entry(version.key(), version.revision().value(), version.value());
  }

  private void moveTo(byte[] next) {
    boolean isAhead = target != null && Arrays.compareUnsigned(target, next) <= 0;
    target = next;
    for (int i = 0; i < STEPS_BEFORE_SEEK && isAhead && isBelow(next); i++) {
      rows.next();
      load();
    }
    if (!isAhead || isBelow(next)) {
      rows.seek(next);
      load();
    }
  }

  private boolean isBelow(byte[] bound) {
    return row != null && Arrays.compareUnsigned(row, bound) < 0;
  }

  private void load() {
    row = rows.valid() ? rows.key() : null;
  }

  @Override
  public void close() {
    rows.close();
  }
}

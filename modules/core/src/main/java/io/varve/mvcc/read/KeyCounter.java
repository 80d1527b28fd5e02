package io.varve.mvcc.read;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.api.StoreException;
import io.varve.mvcc.schema.TableState;
import org.jspecify.annotations.Nullable;

/** Tells how many keys one open store has. Thread-safe. */
public final class KeyCounter {
  /** A store with at most this many keys and unflushed versions is counted in milliseconds. */
  private static final int SMALL_STORE_ROWS = 5_000;

  private final SnapshotManager snapshots;

  /**
   * A number of keys.
   *
   * @param revision the revision that has these keys; null if the number is unknown, because an
   *     older store is only being read
   */
  public record Result(long keys, @Nullable Revision revision) {}

  public KeyCounter(SnapshotManager snapshots) {
    this.snapshots = snapshots;
  }

  /** Returns the number that the last flush has stored. Never waits for a disk. */
  public Result flushed() {
    TableState state = snapshots.scan().tables().state();
    return state.keys() == TableState.UNCOUNTED
        ? new Result(0, null)
        : new Result(state.keys(), new Revision(state.flushed()));
  }

  /** Counts a small store that has unflushed versions. Otherwise returns {@link #flushed}. */
  public Result newest(long unflushedVersions) {
    Result flushed = flushed();
    if (flushed.revision() == null || flushed.keys() + unflushedVersions > SMALL_STORE_ROWS) {
      return flushed;
    }
    try (Snapshot now = snapshots.newest()) {
      return now.revision().equals(flushed.revision())
          ? flushed
          : new Result(now.count(KeyRange.ALL, Long.MAX_VALUE).keys(), now.revision());
    } catch (StoreException _) {
      return flushed; // the store is closed or damaged, which its state reports
    }
  }
}

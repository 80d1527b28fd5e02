package io.varve.mvcc.prune;

import io.varve.commit.MetadataChange;
import io.varve.commit.MetadataLog;
import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.codec.RetentionCodec;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionState;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The state of retention that results from the records of the log. Thread-safe. Its row in {@code
 * meta}:
 *
 * <pre>
 * retention-state | state of {@link RetentionCodec} |
 * </pre>
 */
public final class RetentionTable implements Table {
  private static final MetaRow STATE = new MetaRow("retention-state");

  private final StorageService storage;
  private final Watermarks watermarks;

  /**
   * The state in force and the states that are not visible yet, by the revisions of their records.
   */
  private final NavigableMap<Long, RetentionState> states = new TreeMap<>();

  private volatile long lastCommit;

  /** Begins with the flushed state. */
  public RetentionTable(StorageService storage, Watermarks watermarks) {
    this.storage = storage;
    this.watermarks = watermarks;
    this.lastCommit = VersionedKeyCodec.flushed(storage);
    states.put(0L, read(storage));
  }

  /** Reads the flushed state. */
  public static RetentionState read(StorageService storage) {
    byte[] row = STATE.get(storage);
    return row == null
        ? new RetentionState(RetentionPolicy.DEFAULTS, List.of(), SafePoints.NONE, List.of())
        : RetentionCodec.decodeState(ByteBuffer.wrap(row));
  }

  @Override
  public void apply(LogRecord logged) {
    if (logged instanceof Commit) {
      lastCommit = logged.revision();
    } else if (logged instanceof LogRecord.OfRetention change) {
      put(logged, change.applyTo(newest()));
    }
  }

  @Override
  public void addRows(Flush flush) {
    RetentionState state = null;
    for (LogRecord.OfRetention change : flush.changes(LogRecord.OfRetention.class)) {
      state = change.applyTo(state == null ? read(storage) : state);
    }
    if (state != null) {
      STATE.set(flush.rows(), RetentionCodec.encode(state));
    }
  }

  /** Puts a state in force, and waits until it is durable. */
  public void write(RetentionState state, MetadataLog log) {
    byte[] row = RetentionCodec.encode(state);
    log.write(
        MetadataChange.withExtraBytes(
            row.length,
            (revision, previous, timeMs) ->
                new LogRecord.RetentionStateChange(revision, previous, timeMs, state)),
        unlogged -> {
          STATE.write(storage, row);
          apply(unlogged);
        });
  }

  /** Deletes the prune orders of a restored copy, because they were meant for another store. */
  public static void resetForRestore(StorageService copy, StorageBatch rows) {
    OneTimePrune.deleteOrders(rows);
    RetentionState state = read(copy);
    if (!state.orders().isEmpty()) {
      var without =
          new RetentionState(state.policy(), state.cutoffs(), state.safePoints(), List.of());
      STATE.set(rows, RetentionCodec.encode(without));
    }
  }

  private synchronized void put(LogRecord logged, RetentionState state) {
    states.put(logged.revision(), state);
    states.headMap(visible().getKey(), false).clear();
  }

  private Map.Entry<Long, RetentionState> visible() {
    return Objects.requireNonNull(states.floorEntry(watermarks.visible()));
  }

  /** The state of the last visible record, which no later leader can take back. */
  public synchronized RetentionState inForce() {
    return visible().getValue();
  }

  /** The state of the last record, visible or not. */
  public synchronized RetentionState newest() {
    return states.lastEntry().getValue();
  }

  /** No key was changed above this revision. */
  public long lastCommit() {
    return lastCommit;
  }
}

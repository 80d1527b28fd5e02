package io.varve.txn.coordination;

import io.varve.log.Write;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.coordination.RowKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a commit would change, on top of all ordered commits. A draft may be discarded, so
 * it changes the state in the heap only once its commit is ordered. Used under the coordination
 * lock.
 */
final class Draft {

  private final CoordinationTable table;
  private final long timeMs;
  private final long token;
  private final Map<Key, Write> rows = new LinkedHashMap<>();
  private final List<Runnable> effects = new ArrayList<>();

  Draft(CoordinationTable table, long timeMs, long token) {
    this.table = table;
    this.timeMs = timeMs;
    this.token = token;
  }

  long timeMs() {
    return timeMs;
  }

  /** Returns a number above all earlier revisions, and at most the revision of this commit. */
  long token() {
    return token;
  }

  @Nullable Value get(Key key) {
    Write own = rows.get(key);
    return own == null ? table.get(key) : own.value();
  }

  void put(Key key, Value value) {
    rows.put(key, new Write(key, value));
  }

  void put(Key key, FieldWriter fields) {
    put(key, Value.wrap(fields.toBytes(), null));
  }

  void delete(Key key) {
    rows.put(key, new Write(key, null));
  }

  void whenOrdered(Runnable effect) {
    effects.add(effect);
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  /**
   * Returns the bytes of the rows that this draft puts, without the counts, which even a removal
   * puts.
   */
  long addedBytes() {
    return rows.values().stream()
        .filter(row -> row.value() != null && !row.key().startsWith(RowKeys.QUEUES))
        .mapToLong(Write::bytes)
        .sum();
  }

  List<Write> rows() {
    return List.copyOf(rows.values());
  }

  void ordered() {
    effects.forEach(Runnable::run);
  }
}

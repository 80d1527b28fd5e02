package io.varve.mvcc.erasure;

import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.model.history.Erasure;
import io.varve.model.history.Hold;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionWalk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what an erasure will remove from the flushed versions, and which holds keep a part of
 * it.
 */
public final class ErasureSurvey {
  private final long upTo;
  private final NavigableMap<Long, List<Hold>> holdsByRevision = new TreeMap<>();
  private final Map<String, Hold> affected = new TreeMap<>();
  private final VersionTables tables;
  private VersionWalk.@Nullable Version current;
  private long oldValues;
  private long currentValues;

  /** Scans a range for the versions that were superseded up to {@code upTo}. */
  public ErasureSurvey(VersionTables tables, KeyRange range, long upTo, List<Hold> holds) {
    this.upTo = upTo;
    this.tables = tables;
    for (Hold hold : holds) {
      KeyRange shared = hold.range().intersection(range);
      if (!shared.isEmpty() && hold.exactKeys().cover(shared)) {
        holdsByRevision.computeIfAbsent(hold.revision().value(), _ -> new ArrayList<>()).add(hold);
      } else if (!shared.isEmpty()) {
        affected.put(hold.id(), hold); // another node may keep more for it
      }
    }
    new VersionWalk(tables, range).forEach(this::count);
  }

  private void count(VersionWalk.Version version) {
    if (version.isDelete()) {
      return;
    }
    if (version.successor() <= upTo) {
      oldValues += isRenewed(version) ? 0 : 1;
      holdsByRevision.subMap(version.revision(), version.successor()).values().stream()
          .flatMap(List::stream)
          .filter(hold -> hold.exactKeys().contains(version.key()))
          .forEach(hold -> affected.put(hold.id(), hold));
    } else if (version.revision() <= upTo) {
      currentValues++;
      current = version;
    }
  }

  /** Whether the current version only renews this version, whose value therefore stays. */
  private boolean isRenewed(VersionWalk.Version old) {
    Value value =
        current != null && current.key().equals(old.key())
            ? VersionTables.exactly(tables.storage(), old.key(), current.revision())
            : null;
    if (value != null && value.isRenewal() && value.renewedRevision() <= old.revision()) {
      return true;
    }
    current = null; // older versions need no lookup
    return false;
  }

  /** Returns the holds that must give up the range, or the erasure would wait for them. */
  public List<Hold> affected() {
    return List.copyOf(affected.values());
  }

  public Erasure.Ordered resultOf(Erasure erasure) {
    return new Erasure.Ordered(
        erasure,
        oldValues,
        currentValues,
        affected().stream().flatMap(hold -> Stream.ofNullable(hold.tag())).toList());
  }
}

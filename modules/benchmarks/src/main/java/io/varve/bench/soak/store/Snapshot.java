package io.varve.bench.soak.store;

import java.util.List;

/**
 * Everything in a span at one revision.
 *
 * @param revision which
 * @param entries in the order they came
 */
public record Snapshot(long revision, List<StoredEntry> entries) {
  public Snapshot {
    entries = List.copyOf(entries);
  }
}

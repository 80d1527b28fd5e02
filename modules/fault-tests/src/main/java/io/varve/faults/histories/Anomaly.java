package io.varve.faults.histories;

import java.util.Set;

/**
 * An observation that a strictly serializable store cannot produce.
 *
 * @param name its kind, as listed in docs/internals/correctness.md
 * @param evidence the transactions and values; {@code T7} is the one invoked at {@code :index 7}
 */
record Anomaly(String name, String evidence) {
  private static final Set<String> OF_SNAPSHOT_ISOLATION =
      Set.of("G2-item", "G2-item-realtime", "write-skew", "phantom");

  boolean isAllowedBySnapshotIsolation() {
    return OF_SNAPSHOT_ISOLATION.contains(name);
  }
}

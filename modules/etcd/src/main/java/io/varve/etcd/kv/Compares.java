package io.varve.etcd.kv;

import io.varve.etcd.api.Compare;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.model.KeyInterval;

/** Evaluates the compares of a transaction. */
final class Compares {
  private Compares() {}

  /**
   * Returns whether a compare holds for every key in its range. A range without keys is compared
   * like a single missing key.
   */
  static boolean holds(Compare compare, View view) {
    KeyInterval keys = KeyInterval.of(compare.getKey(), compare.getRangeEnd());
    boolean[] hasKeys = {false};
    boolean holdsForAll =
        view.forEachWhile(
            keys,
            false,
            Long.MAX_VALUE,
            entry -> {
              hasKeys[0] = true;
              return holds(compare, entry);
            });
    if (hasKeys[0]) {
      return holdsForAll;
    }
    return compare.getTarget() != Compare.CompareTarget.VALUE
        && holds(compare, KeyValue.getDefaultInstance());
  }

  /**
   * Evaluates a compare for one entry. As in etcd, an unknown target compares as equal, and an
   * unknown operator holds.
   */
  private static boolean holds(Compare compare, KeyValue entry) {
    int order =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(entry.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(entry.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(entry.getModRevision(), compare.getModRevision());
          case LEASE -> Long.compare(entry.getLease(), compare.getLease());
          case VALUE -> KeyInterval.ORDER.compare(entry.getValue(), compare.getValue());
          case UNRECOGNIZED -> 0;
        };
    return switch (compare.getResult()) {
      case EQUAL -> order == 0;
      case NOT_EQUAL -> order != 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      case UNRECOGNIZED -> true;
    };
  }
}

package io.varve.txn;

import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.buffer.TransactionBuffer;
import java.util.ArrayList;
import java.util.List;

/** Turns the increments of a commit into ordinary puts. */
final class Increments {
  /*
   * The sums are computed under the commit lock, from the state after all ordered commits. The
   * transaction has not seen them, so it is as if it had read and written the keys at its place in
   * the order. The log, followers, mirrors and watchers get only the puts.
   */
  private Increments() {}

  /** Reads the keys before the lock is taken, so that {@link #sums} finds them in a cache. */
  static void warmUp(TransactionBuffer buffer, Snapshot snapshot) {
    Snapshot stored = snapshot.asOf(Value.NEVER);
    for (Key key : buffer.increments().keySet()) {
      var _ = stored.get(key);
    }
  }

  /**
   * Returns the puts, and makes the commit depend on the expiries that they keep. Must be called
   * under the commit lock. Throws NOT_A_NUMBER.
   */
  static List<Write> sums(TransactionBuffer buffer, ReadPoints reads) {
    try (Snapshot ordered = reads.openOrdered().reportingExpiries(buffer::dependOn)) {
      if (ordered.revision().value() < reads.store().commits().lastOrdered()) {
        throw StoreErrors.unavailable("The store has just stopped accepting writes.");
      }
      List<Write> sums = new ArrayList<>();
      buffer
          .increments()
          .forEach(
              (key, delta) ->
                  sums.add(new Write(key, DecimalValue.plus(key, ordered.get(key), delta))));
      return sums;
    }
  }
}

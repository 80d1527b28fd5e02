package io.varve.evm;

import io.varve.evm.model.Rlp;
import io.varve.evm.model.Word;
import io.varve.model.Entry;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import java.util.List;

/**
 * A state to which a dev chain can be reverted. A snapshot is a row of the chain, and contains no
 * copy of the data because the store has the history.
 *
 * @param revision the revision that wrote the snapshot's row, at which the store has the state
 * @param head the hash of the newest block in the snapshot
 * @param timestamp the chain's time in the snapshot, in seconds since 1970
 */
record DevSnapshot(long revision, Word head, long timestamp) {
  private static final long MAX_REVERT_BYTES = 30 << 20;

  /**
   * The bytes that each key counts toward {@link #MAX_REVERT_BYTES}, in addition to its own size.
   */
  private static final int KEY_OVERHEAD_BYTES = 64;

  private static final ScanOptions PAGE = new ScanOptions(1000, 1 << 20, false, true);

  /** Stores a snapshot of the state that {@code builder} begins with, and returns its id. */
  static long take(BlockBuilder builder) {
    ChainView chain = builder.chain();
    // The row is a commit itself, so no two snapshots have one id.
    byte[] row = Rlp.list(Rlp.word(chain.chainHead().hash()), Rlp.number(chain.now()));
    builder.writes().set(chain.storage().keys().snapshot(chain.revision()), row);
    return chain.revision();
  }

  /** Reverts the chain to a snapshot, as {@link DevControls#revert} describes. */
  static boolean revert(BlockBuilder builder, long id) {
    ChainStorage storage = builder.chain().storage();
    ChainKeys keys = storage.keys();
    Entry stored = storage.view().get(keys.snapshot(id));
    if (stored == null) {
      return false;
    }
    DevSnapshot snapshot = decode(stored);
    try {
      var _ =
          builder
              .chain()
              .at(snapshot.revision, snapshot.head, past -> snapshot.restore(past, builder));
    } catch (ChainException e) {
      if (e.kind() != ChainException.Kind.MISSING_STATE) {
        throw e;
      }
      throw ChainException.Kind.MISSING_STATE.because(
          "missing state: the store no longer has the history since the snapshot. To keep snapshots"
              + " longer, raise varve.prune.keep-age.");
    }
    var later = new KeyRange(keys.snapshot(id), KeyRange.prefix(keys.snapshots()).end());
    storage.first(later, Integer.MAX_VALUE).forEach(row -> builder.writes().set(row.key(), null));
    return true;
  }

  private static DevSnapshot decode(Entry row) {
    List<Rlp> fields = Rlp.decode(row.value().array()).items();
    return new DevSnapshot(row.revision().value(), fields.get(0).asWord(), fields.get(1).asLong());
  }

  /**
   * Writes the past value of each key that has changed since the snapshot, and returns the total
   * size in bytes.
   */
  private long restore(ChainView past, BlockBuilder builder) {
    ChainKeys keys = past.storage().keys();
    long bytes = 0;
    for (KeyRange rest = keys.all(); rest != null; ) {
      ChangePage page = builder.update().changes(rest, new Revision(revision), PAGE);
      for (Change change : page.changes()) {
        byte[] value = past.storage().get(change.key());
        if ((value != null || change.value() != null)
            && !change.key().startsWith(keys.controls())) {
          builder.writes().set(change.key(), value);
          bytes += KEY_OVERHEAD_BYTES + change.key().length() + (value == null ? 0 : value.length);
        }
        if (bytes > MAX_REVERT_BYTES) {
          throw ChainException.Kind.LIMIT.because(
              "More than %d bytes have changed since the snapshot, too many for one commit.",
              MAX_REVERT_BYTES);
        }
      }
      rest = page.rest();
    }
    builder.setClock(past.chainHead(), timestamp);
    return bytes;
  }
}

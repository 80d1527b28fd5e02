package io.varve.bench.evm;

import io.varve.evm.FlatStateLayout;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.StateChanges;
import io.varve.log.WriteSet;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.ownership.OwnedRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.txn.OwnedRangeTransaction;
import io.varve.txn.ReadView;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Accounts and slots in a store of their own, in one of the layouts. Not thread-safe. */
final class LaidOutState implements AutoCloseable {
  enum Layout {
    FLAT,
    /** Reads the flat keys and writes both, as with {@code varve.evm.state-root}. */
    FLAT_AND_TRIE,
    TRIE
  }

  /** Keys that were read from the store, and keys and bytes that were written to it. */
  record Traffic(long reads, long writes, long bytes) {
    String per(int units) {
      return String.format(
          Locale.ROOT,
          "%.1f reads, %.1f writes, %d bytes",
          (double) reads / units,
          (double) writes / units,
          bytes / units);
    }
  }

  final Layout layout;
  final LocalStore store;
  private final FlatStateLayout flat = new FlatStateLayout(Transfers.CHAIN.prefix());
  private long reads;
  private long writes;
  private long bytes;

  LaidOutState(Layout layout, Path directory) {
    this.layout = layout;
    this.store = LocalStore.open(directory);
  }

  /** Commits the changes that {@code block} makes of the state, and returns them once synced. */
  StateChanges commit(Function<WorldState, StateChanges> block) {
    try (OwnedRangeTransaction update =
        store
            .transactions()
            .beginOwned(OwnedRange.CHAIN, KeyRange.prefix(Transfers.CHAIN.prefix()))) {
      ReadView view = new CountingView(update.view());
      WorldState keys = flat.state(view);
      TrieState trie = new TrieState(view, keys);
      StateChanges changes = block.apply(layout == Layout.TRIE ? trie : keys);
      WriteSet all =
          switch (layout) {
            case FLAT -> flat.writes(keys, changes);
            case FLAT_AND_TRIE -> trie.writes(changes, flat.writes(keys, changes));
            case TRIE ->
                trie.writes(
                    changes, flat.writes(keys, new StateChanges(Map.of(), changes.codes())));
          };
      writes += all.writes().size();
      bytes += all.bytes();
      update.commit(all, "benchmark").run();
      return changes;
    }
  }

  /** Returns the traffic since the last call. */
  Traffic takeTraffic() {
    Traffic traffic = new Traffic(reads, writes, bytes);
    reads = 0;
    writes = 0;
    bytes = 0;
    return traffic;
  }

  @Override
  public void close() {
    store.close();
  }

  private final class CountingView implements ReadView {
    private final ReadView view;

    CountingView(ReadView view) {
      this.view = view;
    }

    @Override
    public Revision readRevision() {
      return view.readRevision();
    }

    @Override
    public @Nullable Entry get(Key key) {
      reads++;
      return view.get(key);
    }

    @Override
    public ScanPage scan(KeyRange range, ScanOptions options) {
      reads++;
      return view.scan(range, options);
    }

    @Override
    public KeyCount count(KeyRange range, long limit) {
      return view.count(range, limit);
    }

    @Override
    public boolean hasChanged(KeyRange range, Revision since) {
      return view.hasChanged(range, since);
    }
  }
}

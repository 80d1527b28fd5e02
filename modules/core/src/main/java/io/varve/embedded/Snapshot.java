package io.varve.embedded;

import io.varve.model.ScanOptions;
import io.varve.txn.ReadView;
import java.util.List;
import java.util.Optional;

/**
 * Reads one state of the store. A snapshot is valid only in the function that receives it, and for
 * one thread at a time. After that function has returned, each method throws {@link
 * IllegalStateException}.
 *
 * <p>A read throws a {@link io.varve.model.StoreException} with {@code REVISION_PRUNED} if the
 * history of its keys no longer reaches back to this state.
 */
public sealed class Snapshot permits Transaction {
  private final ReadView view;
  private volatile boolean isEnded;

  Snapshot(ReadView view) {
    this.view = view;
  }

  /** Returns the revision of this state. */
  public final long revision() {
    requireValid();
    return view.readRevision().value();
  }

  /**
   * Returns the entry of {@code key}, or an empty result if the key does not exist or has expired.
   */
  public final Optional<Entry> get(Bytes key) {
    requireValid();
    return Optional.ofNullable(view.get(key.toKey())).map(Entry::from);
  }

  /** Returns the value of {@code key} as text, if the key exists. Both are in UTF-8. */
  public final Optional<String> getText(String key) {
    return get(Bytes.of(key)).map(entry -> entry.value().text());
  }

  /**
   * Returns the first {@code limit} entries of {@code range}, in the order of their keys. The list
   * is shorter only if the range has no more entries. To read on, scan {@link Range#after} the last
   * key.
   *
   * @throws IllegalArgumentException if {@code limit} is below 1
   */
  public final List<Entry> scan(Range range, int limit) {
    requireValid();
    return view.scan(range.toKeyRange(), ScanOptions.first(limit)).entries().stream()
        .map(Entry::from)
        .toList();
  }

  final void end() {
    isEnded = true;
  }

  final void requireValid() {
    if (isEnded) {
      throw new IllegalStateException(
          "This snapshot or transaction has ended. Use it only in the function that receives it.");
    }
  }
}

package io.varve.evm;

import io.varve.evm.model.Rlp;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.txn.ReadView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The keys of a chain at one revision, with their values as bytes. Thread-safe. */
record ChainStorage(ChainKeys keys, ReadView view) {
  private static final int PAGE_KEYS = 1000;

  byte @Nullable [] get(Key key) {
    Entry entry = view.get(key);
    return entry == null ? null : entry.value().array();
  }

  /** Decodes the RLP under {@code key}; returns null if the key is missing. */
  <T> @Nullable T get(Key key, Function<Rlp, T> decoder) {
    byte[] bytes = get(key);
    return bytes == null ? null : decoder.apply(Rlp.decode(bytes));
  }

  boolean hasKeys(Key prefix) {
    return !first(KeyRange.prefix(prefix), 1).isEmpty();
  }

  /** Returns the first {@code limit} entries of a range, or all entries if the range has fewer. */
  List<Entry> first(KeyRange range, int limit) {
    List<Entry> entries = new ArrayList<>();
    for (KeyRange rest = range; rest != null && entries.size() < limit; ) {
      ScanPage page =
          view.scan(rest, ScanOptions.first(Math.min(PAGE_KEYS, limit - entries.size())));
      entries.addAll(page.entries());
      rest = page.rest();
    }
    return entries;
  }

  /**
   * Returns {@code row}, which another row refers to. Throws if the row is missing, which can
   * happen after a direct write.
   */
  static <T> T required(@Nullable T row) {
    return Objects.requireNonNull(
        row,
        "A key of the chain is missing: its keys were changed by direct writes, or are corrupt.");
  }
}

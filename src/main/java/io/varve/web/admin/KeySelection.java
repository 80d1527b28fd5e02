package io.varve.web.admin;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.ownership.OwnedRange;
import io.varve.web.json.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that an administrative call names: one key, or all keys with a prefix. */
record KeySelection(Key key, boolean isPrefix) {
  /**
   * Returns the selection in a body, or null if it has none. Throws {@code MALFORMED_REQUEST} if
   * the body has both a key and a prefix.
   */
  static @Nullable KeySelection of(@Nullable Bytes key, @Nullable Bytes prefix) {
    if (key != null && prefix != null) {
      throw StoreErrors.malformed("key", "Give key or prefix, not both.");
    } else if (key != null) {
      return new KeySelection(key.toKey("key"), false);
    }
    return prefix == null ? null : new KeySelection(prefix.toKey("prefix"), true);
  }

  KeyRange range() {
    return isPrefix ? KeyRange.prefix(key) : KeyRange.single(key);
  }

  /**
   * Throws {@code MALFORMED_REQUEST} if the key or prefix is too long, or if it covers only a part
   * of a range whose keys must share one history.
   */
  void requireUsable(int maxKeyBytes, List<OwnedRange> owned) {
    String field = isPrefix ? "prefix" : "key";
    if (key.length() > maxKeyBytes) {
      throw StoreErrors.malformed(field, "This must have at most %s bytes.".formatted(maxKeyBytes));
    }
    for (OwnedRange range : owned) {
      if (range.isSplitBy(key)) {
        throw StoreErrors.malformed(
            field,
            "This covers only a part of the keys of the %s. Use the prefix %s."
                .formatted(range.owner(), range.prefix()));
      }
    }
  }
}

package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import org.jspecify.annotations.Nullable;

/**
 * A range of keys: a prefix, or start and end, or neither for all keys. Empty fields count as left
 * out.
 */
@Schema(
    name = "Range",
    description =
        "A range of keys: a `prefix`, or `start` and `end`. Without any of them, all keys.")
record RangeJson(
    @Doc("Only keys that begin with this prefix; empty for all keys.") @Doc.Example("users/")
        @Nullable Bytes prefix,
    @Nullable Bytes start,
    @Nullable Bytes end) {
  /** Returns the range; errors name {@code field}. */
  KeyRange toRange(String field) {
    Key begin = keyOrNull(prefix);
    Key first = keyOrNull(start);
    Key bound = keyOrNull(end);
    if (begin != null) {
      if (first != null || bound != null) {
        throw StoreErrors.malformed(field + ".prefix", "Give prefix, or start and end, not both.");
      }
      return KeyRange.prefix(begin);
    }
    try {
      return new KeyRange(first, bound);
    } catch (StoreException e) {
      throw StoreErrors.malformed(field + ".start", e.detail());
    }
  }

  private static @Nullable Key keyOrNull(@Nullable Bytes bytes) {
    return bytes == null || bytes.isEmpty() ? null : bytes.toKey("");
  }
}

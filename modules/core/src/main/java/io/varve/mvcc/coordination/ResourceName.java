package io.varve.mvcc.coordination;

import io.varve.model.Key;
import io.varve.model.StoreErrors;
import org.jspecify.annotations.Nullable;

/** The name of a lock or a queue. Access rules treat the name like the key with the same text. */
public record ResourceName(String text) {

  /** The longest name, in bytes of UTF-8. */
  public static final int MAX_BYTES = 1024;

  /**
   * Returns the name that a caller has given. Throws {@code MALFORMED_REQUEST} for {@code field}.
   */
  public static ResourceName parse(String field, @Nullable String text) {
    if (text == null
        || text.isEmpty()
        || text.indexOf(0) >= 0
        || Key.of(text).length() > MAX_BYTES
        || !text.equals(Key.of(text).utf8())) {
      throw StoreErrors.malformed(
          field, "A name is text of 1 to " + MAX_BYTES + " bytes, without a zero byte.");
    }
    return new ResourceName(text);
  }

  public Key key() {
    return Key.of(text);
  }

  @Override
  public String toString() {
    return text;
  }
}

package io.varve.web.idempotency;

import io.varve.model.StoreId;
import java.util.HexFormat;

/**
 * The id under which a client numbers its calls. It names the store that issued it and the time at
 * which it expires, so the server stores nothing for the id. An id grants no access, because each
 * caller has separate records under the same id.
 *
 * @param expiresAtMs when calls with this id stop being run, in milliseconds since 1970
 * @param nonce random bits that tell clients apart
 */
public record ClientId(StoreId store, long expiresAtMs, long nonce) {
  private static final int DIGITS = 16;

  /** Returns the form in which clients get and send the id: three times 16 hexadecimal digits. */
  public String text() {
    return store.text()
        + HexFormat.of().toHexDigits(expiresAtMs)
        + HexFormat.of().toHexDigits(nonce);
  }

  /** Reads a {@link #text}. Throws {@code IllegalArgumentException} for any other text. */
  static ClientId parse(String text) {
    if (text.length() != 3 * DIGITS) {
      throw new IllegalArgumentException("A client id has " + 3 * DIGITS + " digits.");
    }
    return new ClientId(
        new StoreId(text.substring(0, DIGITS)),
        HexFormat.fromHexDigitsToLong(text, DIGITS, 2 * DIGITS),
        HexFormat.fromHexDigitsToLong(text, 2 * DIGITS, text.length()));
  }
}

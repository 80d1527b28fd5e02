package io.varve.web.idempotency;

import io.varve.model.StoreId;
import java.util.HexFormat;

/**
 * The id under which a client numbers its calls. It names the store that issued it and the time at
 * which it expires, so the server stores nothing for it. It grants nothing either: each caller has
 * its own records under an id.
 *
 * @param expiresAtMs when calls with this id stop being run, in milliseconds since 1970
 * @param nonce random bits that tell clients apart
 */
public record ClientId(StoreId store, long expiresAtMs, long nonce) {
  /** Returns the form in which clients get and send the id: three times 16 hexadecimal digits. */
  public String text() {
    return store.text()
        + HexFormat.of().toHexDigits(expiresAtMs)
        + HexFormat.of().toHexDigits(nonce);
  }

  static ClientId parse(String text) {
    int part = text.length() / 3;
    return new ClientId(
        new StoreId(text.substring(0, part)),
        HexFormat.fromHexDigitsToLong(text, part, 2 * part),
        HexFormat.fromHexDigitsToLong(text, 2 * part, text.length()));
  }
}

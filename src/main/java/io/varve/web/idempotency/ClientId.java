package io.varve.web.idempotency;

import io.varve.model.IdempotencyId;
import io.varve.model.StoreId;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The id under which a client numbers its calls. It names the store that issued it, the time at
 * which it expires, and its caller, so the server stores nothing for the id. A forged id grants no
 * access, because each caller has separate records.
 *
 * @param expiresAtMs when calls with this id stop being run, in milliseconds since 1970
 * @param nonce random bits that tell clients apart
 * @param callerHash identifies the only caller who may use the id; null in an id of 48 digits,
 *     which a client may still have from before an upgrade, and which any caller may use
 */
public record ClientId(StoreId store, long expiresAtMs, long nonce, @Nullable Long callerHash) {
  private static final int DIGITS = 16;

  /** Returns an id that only the given caller may use. */
  public static ClientId of(StoreId store, long expiresAtMs, long nonce, String callerId) {
    return new ClientId(store, expiresAtMs, nonce, hashOf(callerId));
  }

  /** Returns whether the given caller may use this id. */
  public boolean allows(String callerId) {
    return callerHash == null || callerHash == hashOf(callerId);
  }

  private static long hashOf(String callerId) {
    return IdempotencyId.of("caller", callerId).high();
  }

  /** Returns the form in which clients get and send the id: 16 hexadecimal digits for each part. */
  public String text() {
    return store.text()
        + HexFormat.of().toHexDigits(expiresAtMs)
        + HexFormat.of().toHexDigits(nonce)
        + (callerHash == null ? "" : HexFormat.of().toHexDigits(callerHash));
  }

  /** Reads a {@link #text}. Throws {@code IllegalArgumentException} for any other text. */
  static ClientId parse(String text) {
    boolean isBound = text.length() == 4 * DIGITS;
    if (!isBound && text.length() != 3 * DIGITS) {
      throw new IllegalArgumentException("A client id has 48 or 64 digits.");
    }
    return new ClientId(
        new StoreId(text.substring(0, DIGITS)),
        HexFormat.fromHexDigitsToLong(text, DIGITS, 2 * DIGITS),
        HexFormat.fromHexDigitsToLong(text, 2 * DIGITS, 3 * DIGITS),
        isBound ? HexFormat.fromHexDigitsToLong(text, 3 * DIGITS, 4 * DIGITS) : null);
  }
}

package io.varve.web.http;

import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import org.jspecify.annotations.Nullable;

/**
 * The header that gives the reason for a write: one line of UTF-8. It is percent-encoded, since
 * proxies and HTTP clients pass only ASCII unchanged.
 */
public final class MessageHeader {
  public static final String NAME = "Varve-Message";

  private MessageHeader() {}

  /**
   * Returns the message in this header, or null if the message is missing or empty. Throws {@code
   * MALFORMED_REQUEST} if the message is malformed or too long.
   */
  public static @Nullable String parse(@Nullable String sent) {
    if (sent == null || sent.isEmpty()) {
      return null;
    }
    byte[] utf8 = PercentEncoding.decode(sent);

    if (utf8 != null && utf8.length > Attribution.MAX_MESSAGE_BYTES) {
      throw StoreErrors.malformed(
          NAME,
          "The message has %s bytes; the limit is %s. Shorten it."
              .formatted(utf8.length, Attribution.MAX_MESSAGE_BYTES));
    }
    String message = utf8 == null ? null : Value.wrap(utf8, null).utf8();
    if (message == null) {
      throw StoreErrors.malformed(
          NAME,
          "The message is not percent-encoded UTF-8. Write % as %25, and"
              + " percent-encode each byte beyond ASCII, as in %C3%A9.");
    }
    for (int i = 0; i < message.length(); i++) {
      int type = Character.getType(message.charAt(i));
      if (type == Character.CONTROL
          || type == Character.LINE_SEPARATOR
          || type == Character.PARAGRAPH_SEPARATOR) {
        throw StoreErrors.malformed(
            NAME,
            "The message has a control character or a line separator. Send one line of text,"
                + " without tabs.");
      }
    }
    return message;
  }
}

package io.varve.security.access;

import io.varve.model.Key;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Parses key prefixes that are written as text, in settings and in claims. */
public final class KeyPrefixParser {
  /** Precedes the base64url of bytes that are not text. */
  private static final String BASE64 = "b64:";

  private KeyPrefixParser() {}

  /**
   * Returns the bytes that {@code text} stands for: its UTF-8, or what follows "b64:" decoded as
   * base64url. Throws {@link IllegalArgumentException} if the text is invalid, with a message that
   * does not quote the text.
   */
  public static Key parse(String text) {
    if (text.isBlank()) {
      throw new IllegalArgumentException("is blank");
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException("has an unpaired surrogate");
    }
    if (!text.startsWith(BASE64)) {
      return Key.of(text);
    }
    byte[] bytes = decode(text.substring(BASE64.length()));
    if (bytes.length == 0) {
      throw new IllegalArgumentException("has nothing after " + BASE64);
    }
    return Key.wrap(bytes);
  }

  private static byte[] decode(String text) {
    try {
      return Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException _) {
      // The message of the original exception quotes part of the text.
      throw new IllegalArgumentException(
          "is not base64url (letters, digits, - and _) after " + BASE64);
    }
  }
}

package io.varve.security.access;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** Parses key prefixes that are written as text, in settings and in claims. */
public final class KeyPrefixParser {
  /** Precedes the base64url of bytes that are not text. */
  private static final String BASE64 = "b64:";

  private static final Pattern ENDS_IN_PUNCTUATION = Pattern.compile("(?s).*\\p{Punct}");

  private KeyPrefixParser() {}

  /**
   * Returns the keys that a prefix of a token or a grant opens. A name, such as "pay", opens that
   * key and the folder "pay/", but not "payroll/". Text that ends in punctuation, such as "pay/" or
   * "user:", and base64url open all keys that begin with it, and so does the text before a final
   * "*". Throws like {@link #parse}.
   */
  public static KeyRanges parseGranted(String text) {
    Key prefix = parseStarred(text);
    return text.startsWith(BASE64) || ENDS_IN_PUNCTUATION.matcher(text).matches()
        ? KeyRanges.of(KeyRange.prefix(prefix))
        : KeyRanges.of(List.of(KeyRange.single(prefix), KeyRange.prefix(Key.of(text + "/"))));
  }

  /** Parses like {@link #parse}, and ignores a "*" at the end. */
  public static Key parseStarred(String text) {
    if (text.equals("*")) {
      throw new IllegalArgumentException("has nothing before *");
    }
    return parse(text.endsWith("*") ? text.substring(0, text.length() - 1) : text);
  }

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

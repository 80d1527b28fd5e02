package io.varve.client.internal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts between text and UTF-8 strictly, so that invalid input is never replaced by a substitute
 * character.
 */
public final class Utf8 {
  private Utf8() {}

  /**
   * Encodes {@code text} as UTF-8.
   *
   * @throws IllegalArgumentException if the text contains an unpaired surrogate, which UTF-8 cannot
   *     represent
   */
  public static byte[] encode(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    if (!new String(bytes, StandardCharsets.UTF_8).equals(text)) {
      throw new IllegalArgumentException(
          "The text contains an unpaired surrogate, which UTF-8 cannot encode.");
    }
    return bytes;
  }

  /** Decodes bytes as UTF-8. Returns null if the bytes are not valid UTF-8. */
  public static @Nullable String decode(byte[] bytes) {
    // Several times as fast as a strict decoder. Invalid bytes become the replacement character.
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
        ? text
        : null;
  }
}

package io.varve.model;

import java.util.HexFormat;

/**
 * Identifies a store between two restores. Generated at random when the store is created and again
 * by each restore, so that ETags and page tokens from before a restore are recognized.
 *
 * @param text 16 lower-case hexadecimal digits
 */
public record StoreId(String text) {
  private static final int DIGITS = 16;

  public StoreId {
    if (text.length() != DIGITS || !text.chars().allMatch(StoreId::isDigit)) {
      throw new IllegalArgumentException("A store id is 16 lower-case hexadecimal digits.");
    }
  }

  private static boolean isDigit(int c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
  }

  /** Returns the id with these 64 bits, which the caller generates at random. */
  public static StoreId of(long bits) {
    return new StoreId(HexFormat.of().toHexDigits(bits));
  }

  /** The id as 64 bits, as passed to {@link #of}. */
  public long bits() {
    return HexFormat.fromHexDigitsToLong(text);
  }

  @Override
  public String toString() {
    return text;
  }
}

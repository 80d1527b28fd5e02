package io.varve.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keys that end with the revision of the commit that wrote them, such as {@code
 * log/0000000000000913-000000}. The last six digits number the keys of one commit. If the prefix
 * already has a key of this form that is not lower than the new key, for instance a key copied from
 * another store, the new key is computed from that key by {@link #after}.
 */
public final class RevisionKey {
  /** The highest number of a key within a commit. */
  public static final int MAX_NUMBER = 999_999;

  /** Stands for a revision that is not known yet. Higher than any revision. */
  public static final long PENDING = 9_999_999_999_999_999L;

  private static final int REVISION_DIGITS = 16;
  private static final int NUMBER_DIGITS = 6;

  /** Bytes of a key after its prefix. */
  public static final int SUFFIX_BYTES = REVISION_DIGITS + 1 + NUMBER_DIGITS;

  private RevisionKey() {}

  /** Returns a key whose revision is not known yet. */
  public static Key pending(Key prefix, int number) {
    Invariant.check(number >= 0 && number <= MAX_NUMBER, "keys of a commit are counted");
    return of(prefix, PENDING, number);
  }

  /** Returns the pending key with the prefix of {@code key} and this number. */
  public static Key renumber(Key key, int number) {
    return pending(Objects.requireNonNull(prefixOf(key)), number);
  }

  /** Returns the key of {@code prefix} with this revision and number. */
  public static Key of(Key prefix, long revision, int number) {
    String suffix = digits(revision) + String.format(Locale.ROOT, "-%06d", number);
    byte[] end = suffix.getBytes(StandardCharsets.US_ASCII);
    byte[] key = Arrays.copyOf(prefix.array(), prefix.length() + end.length);
    System.arraycopy(end, 0, key, prefix.length(), end.length);
    return Key.wrap(key);
  }

  /** Returns the final form of a pending key in the commit of {@code revision}. */
  public static Key at(Key pending, long revision) {
    byte[] key = pending.array().clone();
    byte[] digits = digits(revision).getBytes(StandardCharsets.US_ASCII);
    System.arraycopy(digits, 0, key, key.length - SUFFIX_BYTES, digits.length);
    return Key.wrap(key);
  }

  /** Returns the prefix of {@code key}, or null if it does not have the form of these keys. */
  public static @Nullable Key prefixOf(Key key) {
    byte[] bytes = key.array();
    int suffixAt = bytes.length - SUFFIX_BYTES;
    if (suffixAt < 1) {
      return null;
    }
    for (int i = 0; i < SUFFIX_BYTES; i++) {
      byte each = bytes[suffixAt + i];
      if (i == REVISION_DIGITS ? each != '-' : (each < '0' || each > '9')) {
        return null;
      }
    }
    return Key.wrap(Arrays.copyOf(bytes, suffixAt));
  }

  /**
   * Returns the next higher key of the same form. Throws {@code MALFORMED_REQUEST} if all digits of
   * {@code last} are nines.
   */
  public static Key after(Key last) {
    byte[] key = last.array().clone();
    for (int i = key.length - 1; i >= key.length - SUFFIX_BYTES; i--) {
      if (key[i] == '9') {
        key[i] = '0';
      } else if (key[i] != '-') {
        key[i]++;
        return Key.wrap(key);
      }
    }
    throw StoreErrors.malformed(
        "key",
        "A key of this prefix ends with 9999999999999999-999999, so no key can be"
            + " generated after it. Use another prefix.");
  }

  /** Formats a revision as in these keys. */
  public static String digits(long revision) {
    return String.format(Locale.ROOT, "%016d", revision);
  }
}

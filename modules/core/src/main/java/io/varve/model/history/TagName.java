package io.varve.model.history;

import io.varve.model.StoreErrors;
import java.util.regex.Pattern;

/** The name of a tag, which cannot be taken for a revision, a time or the position of a watch. */
public record TagName(String text) {
  private static final Pattern VALID = Pattern.compile("[A-Za-z][A-Za-z0-9._-]{0,63}");

  /** The positions of watches, and the durations of ISO 8601. */
  private static final Pattern RESERVED =
      Pattern.compile("oldest|[0-9a-f]{16}-\\d+|(?i)P(T?[-\\d.]+[DHMS])+");

  /** Throws {@code MALFORMED_REQUEST} unless the text {@link #isValid}. */
  public TagName {
    if (!isValid(text)) {
      throw StoreErrors.malformed(
          "tag",
          "A tag begins with a letter, and has at most 64 letters, digits, '.', '_' and '-'. It"
              + " must not be oldest, a duration, or the id of an event.");
    }
  }

  public static boolean isValid(String text) {
    return VALID.matcher(text).matches() && !RESERVED.matcher(text).matches();
  }

  @Override
  public String toString() {
    return text;
  }
}

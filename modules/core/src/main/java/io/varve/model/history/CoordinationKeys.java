package io.varve.model.history;

import io.varve.model.Key;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Recognizes the keys that say who holds a lock or works on a job, by the names that Varve's
 * clients give them: {@code NAME/_holder}, and the keys below {@code NAME/_leases/}, {@code
 * NAME/_claims/} and {@code NAME/_deliveries/}. These keys are not treated as user data: a revert
 * does not change them, and they may be written while the store is full.
 */
public final class CoordinationKeys {
  private static final Pattern NAME =
      Pattern.compile("/_(?:holder\\z|leases/|claims/|deliveries/)");

  private CoordinationKeys() {}

  /** Whether {@code key} belongs to a lock or to the claim of a job. */
  public static boolean contains(Key key) {
    return NAME.matcher(text(key)).find();
  }

  /** Whether {@code key} is a job of a queue, which counts as user data. */
  public static boolean isJob(Key key) {
    return text(key).contains("/_jobs/");
  }

  private static String text(Key key) {
    return new String(key.array(), StandardCharsets.ISO_8859_1);
  }
}

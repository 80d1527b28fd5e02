package io.varve.mvcc.recovery;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects the keys, tags or queues that a warning of a restore names. Keeps the first 100 names,
 * and counts the others. Used by one thread.
 */
public final class WarningNames {
  private static final int MAX_NAMES = 100;

  private final Set<String> first = new LinkedHashSet<>();
  private String last = "";
  private long more;

  /** Adds the text of {@code name}, unless it is among the first names or repeats the last one. */
  public void add(Object name) {
    String text = name.toString();
    if (first.size() < MAX_NAMES) {
      first.add(text);
    } else if (!first.contains(text) && !text.equals(last)) {
      more++;
    }
    last = text;
  }

  /** Adds {@code sentence}, with the names in place of {@code %s}, unless there are no names. */
  public void warn(List<String> warnings, String sentence) {
    if (!first.isEmpty()) {
      warnings.add(
          sentence.formatted(
              String.join(", ", first) + (more > 0 ? " and " + more + " more" : "")));
    }
  }
}

package io.varve.security.access;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The event that an entry has taken effect, or has ended. A removed entry has its last content. */
public record AccessChange(Kind kind, AccessEntry entry) {
  /** What has happened to the entry. */
  public enum Kind {
    /** The service has started with the entry. */
    LOADED,
    ADDED,
    CHANGED,
    REMOVED
  }

  /** Returns the changes that lead from one list of entries to another. */
  public static List<AccessChange> between(List<AccessEntry> before, List<AccessEntry> after) {
    Map<String, AccessEntry> left = new TreeMap<>();
    before.forEach(entry -> left.put(entry.name(), entry));
    List<AccessChange> changes = new ArrayList<>();
    for (AccessEntry entry : after) {
      AccessEntry previous = left.remove(entry.name());
      if (!entry.equals(previous)) {
        changes.add(new AccessChange(previous == null ? Kind.ADDED : Kind.CHANGED, entry));
      }
    }
    left.values().forEach(entry -> changes.add(new AccessChange(Kind.REMOVED, entry)));
    return changes;
  }
}

package io.varve.security.access;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A role on ranges of keys. A role that is not about keys takes effect only if granted on all keys.
 *
 * @param role the actions that are allowed
 * @param ranges the keys on which they are allowed
 */
public record Grant(Role role, List<KeyRange> ranges) {
  public Grant {
    ranges = List.copyOf(ranges);
  }

  public static Grant everywhere(Role role) {
    return new Grant(role, List.of(KeyRange.ALL));
  }

  /** A role on the keys with one of {@code prefixes}. */
  public static Grant below(Role role, List<Key> prefixes) {
    return new Grant(role, prefixes.stream().map(KeyRange::prefix).toList());
  }

  /**
   * Returns the grants of a caller with several roles.
   *
   * @param prefixes prefixes of the keys that the roles apply to; null for every key
   * @param writePrefixes prefixes of the keys that a writer may write, while the remaining keys are
   *     read-only; null if the writer may write all keys under {@code prefixes}
   */
  public static List<Grant> of(
      Collection<Role> roles, @Nullable List<Key> prefixes, @Nullable List<Key> writePrefixes) {
    List<Grant> grants = new ArrayList<>();
    for (Role role : roles) {
      if (!role.appliesToKeys()) {
        grants.add(everywhere(role));
      } else if (role == Role.WRITER && writePrefixes != null) {
        grants.add(on(Role.READER, prefixes));
        grants.add(below(role, writePrefixes));
      } else {
        grants.add(on(role, prefixes));
      }
    }
    return List.copyOf(grants);
  }

  private static Grant on(Role role, @Nullable List<Key> prefixes) {
    return prefixes == null ? everywhere(role) : below(role, prefixes);
  }
}

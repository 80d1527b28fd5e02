package io.varve.security.access;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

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
   * @param readable the keys that the roles apply to
   * @param writable the keys that a writer may write; a part of {@code readable}
   */
  public static List<Grant> of(Collection<Role> roles, KeyRanges readable, KeyRanges writable) {
    List<Grant> grants = new ArrayList<>();
    for (Role role : roles) {
      grants.add(
          role.appliesToKeys() ? new Grant(Role.READER, readable.ranges()) : everywhere(role));
      if (role == Role.WRITER) {
        grants.add(new Grant(role, writable.ranges()));
      }
    }
    return List.copyOf(grants);
  }
}

package io.varve.security.access;

import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A caller with their permissions. Two principals are the same caller exactly if their ids are
 * equal, whatever their permissions are at the time. Immutable.
 */
public final class Principal {
  /*
   * All of access control comes down to allows(): one action on one range of keys. A request that
   * does more is split into such pairs before any of it is done, and each pair is checked. No other
   * code decides, and no decision depends on a path or on stored data.
   */

  /** The caller of all requests if authentication is off. This caller has all permissions. */
  public static final Principal ANONYMOUS =
      new Principal("", "anonymous", Arrays.stream(Role.values()).map(Grant::everywhere).toList());

  private final String id;
  private final String name;
  private final Map<Action, KeyRanges> allowed = new EnumMap<>(Action.class);

  /**
   * Creates a caller.
   *
   * @param id unique to this caller, also across restarts
   * @param name a readable name, for the audit log and messages
   * @param grants what the caller may do
   */
  public Principal(String id, String name, List<Grant> grants) {
    this.id = id;
    this.name = name;
    for (Action action : Action.values()) {
      List<KeyRange> ranges =
          grants.stream()
              .filter(grant -> grant.role().includes(action))
              .flatMap(grant -> grant.ranges().stream())
              .toList();
      allowed.put(action, KeyRanges.of(ranges));
    }
  }

  /** The id, which no other caller has. */
  public String id() {
    return id;
  }

  /** The readable name, for the audit log and messages. */
  public String name() {
    return name;
  }

  /**
   * Whether the caller may do {@code action} on every key of {@code range}. For an action on the
   * service as a whole, the range is {@link KeyRange#ALL}.
   */
  public boolean allows(Action action, KeyRange range) {
    return of(action).cover(range);
  }

  /** Whether the caller may do {@code action} on at least one key. */
  public boolean allowsSome(Action action) {
    return !of(action).isEmpty();
  }

  /** Whether the caller may do {@code action} on at least one key of {@code range}. */
  public boolean allowsSome(Action action, KeyRange range) {
    return of(action).touch(range);
  }

  /** The keys on which the caller may do {@code action}. */
  public KeyRanges of(Action action) {
    return allowed.getOrDefault(action, KeyRanges.NONE);
  }

  /** Whether {@code other} has exactly the same permissions as this caller. */
  public boolean hasRightsOf(Principal other) {
    return allowed.equals(other.allowed);
  }

  /** Whether this caller has every permission that {@code other} has. */
  public boolean includesRightsOf(Principal other) {
    return hasRightsOf(other)
        || Arrays.stream(Action.values())
            .allMatch(action -> other.of(action).ranges().stream().allMatch(of(action)::cover));
  }

  /** Returns this caller with only the permissions that {@code other} has too. */
  public Principal limitedTo(Principal other) {
    var limited = new Principal(id, name, List.of());
    allowed.forEach(
        (action, keys) -> limited.allowed.put(action, keys.intersection(other.of(action))));
    return limited;
  }

  @Override
  public String toString() {
    return name;
  }
}

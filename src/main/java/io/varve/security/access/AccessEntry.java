package io.varve.security.access;

import io.varve.model.KeyRanges;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A token or a grant that is in effect. Two entries are equal if they admit the same callers with
 * the same rights.
 *
 * @param name {@code token:} or {@code grant:}, and the name in the settings
 * @param members the callers, such as "token", "certificate CN=billing" or "group payments"
 * @param rights the keys of each action that is allowed
 * @param hashes tell a rotated token from its predecessor, and must not be shown
 */
public record AccessEntry(
    String name,
    List<String> members,
    Map<Action, KeyRanges> rights,
    @Nullable Instant expiresAt,
    Set<String> hashes) {
  @Override
  public String toString() {
    return name + members + rights + expiresAt;
  }
}

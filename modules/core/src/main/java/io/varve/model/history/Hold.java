package io.varve.model.history;

import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A revision that stays readable for a while at the request of a client.
 *
 * @param id the id of the hold, 16 hexadecimal digits
 * @param revision the revision that stays readable
 * @param exactKeys the keys that stay readable, which are the keys that had not yet been pruned at
 *     that revision
 * @param label the label given by its owner, or null
 */
public record Hold(
    String id,
    Revision revision,
    KeyRanges exactKeys,
    @Nullable String label,
    Instant createdAt,
    Instant expiresAt) {
  /** A hold of all keys. */
  public Hold(
      String id, Revision revision, @Nullable String label, Instant createdAt, Instant expiresAt) {
    this(id, revision, KeyRanges.ALL, label, createdAt, expiresAt);
  }

  /** Whether some keys were already pruned at its revision. */
  public boolean isPartial() {
    return !exactKeys.equals(KeyRanges.ALL);
  }
}

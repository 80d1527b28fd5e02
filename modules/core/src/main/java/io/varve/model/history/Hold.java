package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A revision that stays readable at the request of a client: for a while, or as a tag until it is
 * deleted.
 *
 * @param id the id of the hold, 16 hexadecimal digits
 * @param revision the revision that stays readable
 * @param exactKeys the keys that stay readable, which are the keys that had not yet been pruned at
 *     that revision
 * @param label the label given by its owner, or null
 * @param tag the name and the range if this hold is a tag, otherwise null
 */
public record Hold(
    String id,
    Revision revision,
    KeyRanges exactKeys,
    @Nullable String label,
    Instant createdAt,
    Instant expiresAt,
    @Nullable Tag tag) {
  /** The {@link #expiresAt} of a tag. */
  public static final Instant NEVER = Instant.ofEpochMilli(Long.MAX_VALUE);

  /**
   * What makes a hold a tag.
   *
   * @param prefix the keys to which the name belongs; null for all keys
   * @param owner the principal that set the tag; empty without authentication
   * @param callerId the caller whose share the tag uses; equal to the owner if no id is stored
   * @param bytes the size of the keys and values of the tagged state
   */
  public record Tag(TagName name, @Nullable Key prefix, String owner, String callerId, long bytes) {
    public KeyRange range() {
      return prefix == null ? KeyRange.ALL : KeyRange.prefix(prefix);
    }

    /** Whether the id of the caller must be stored, because the owner is another text. */
    public boolean hasCallerId() {
      return !callerId.equals(owner);
    }
  }

  /** A hold that is not a tag. */
  public Hold(
      String id,
      Revision revision,
      KeyRanges exactKeys,
      @Nullable String label,
      Instant createdAt,
      Instant expiresAt) {
    this(id, revision, exactKeys, label, createdAt, expiresAt, null);
  }

  /** A hold of all keys. */
  public Hold(
      String id, Revision revision, @Nullable String label, Instant createdAt, Instant expiresAt) {
    this(id, revision, KeyRanges.ALL, label, createdAt, expiresAt);
  }

  /** Whether it keeps only some keys readable. */
  public boolean isPartial() {
    return !exactKeys.equals(KeyRanges.ALL);
  }

  public boolean isTag() {
    return tag != null;
  }

  /** Returns the keys that were asked for, which include {@link #exactKeys}. */
  public KeyRange range() {
    return tag == null ? KeyRange.ALL : tag.range();
  }

  /** Returns this hold, which no longer keeps these keys. */
  public Hold without(KeyRanges keys) {
    return new Hold(id, revision, exactKeys.minus(keys), label, createdAt, expiresAt, tag);
  }
}

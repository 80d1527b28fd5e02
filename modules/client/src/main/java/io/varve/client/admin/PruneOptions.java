package io.varve.client.admin;

import io.varve.client.VarveKey;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options for {@link VarveAdmin#prune}, which removes old versions of keys. Immutable.
 *
 * <p>A prune that specifies a prefix or its own retention limits requires the role {@code admin},
 * unless it is a dry run. Custom retention limits apply to the keys under a retention rule only if
 * the prefix of the prune names those keys.
 *
 * @param key a single key to prune instead of a prefix, or null
 * @param prefix the prefix of the keys to prune, or null. Keys that fall under a retention rule for
 *     a longer prefix are excluded
 * @param keepVersions how many of the newest versions of each key to keep; null to use the
 *     retention rule of the key
 * @param keepAge how long to keep a version after it was superseded; null to use the retention rule
 *     of the key
 * @param dryRun whether to only count the versions, without removing them
 */
public record PruneOptions(
    @Nullable VarveKey key,
    @Nullable VarveKey prefix,
    @Nullable Integer keepVersions,
    @Nullable Duration keepAge,
    boolean dryRun) {
  /** The options that prune all keys according to the server's configured retention. */
  public static final PruneOptions DEFAULT = new PruneOptions(null, null, null, false);

  /** Creates options that select keys by an optional prefix, and not by a single key. */
  public PruneOptions(
      @Nullable VarveKey prefix,
      @Nullable Integer keepVersions,
      @Nullable Duration keepAge,
      boolean dryRun) {
    this(null, prefix, keepVersions, keepAge, dryRun);
  }

  /**
   * Returns a copy of these options with the given retention limits.
   *
   * @param versions how many of the newest versions of each key to keep
   * @param age how long to keep a version after it was superseded
   */
  public PruneOptions keeping(int versions, Duration age) {
    return new PruneOptions(key, prefix, versions, age, dryRun);
  }

  /** Returns a copy of these options that prunes only the keys with the given prefix. */
  public PruneOptions withPrefix(VarveKey changed) {
    return new PruneOptions(changed, keepVersions, keepAge, dryRun);
  }

  /** Returns a copy of these options that prunes only the given key. */
  public PruneOptions withKey(VarveKey changed) {
    return new PruneOptions(changed, null, keepVersions, keepAge, dryRun);
  }

  /** Returns a copy of these options that only counts the versions, and removes nothing. */
  public PruneOptions asDryRun() {
    return new PruneOptions(key, prefix, keepVersions, keepAge, true);
  }
}

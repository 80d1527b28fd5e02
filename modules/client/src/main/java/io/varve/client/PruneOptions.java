package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a prune. One with a prefix or a retention of its own needs the role {@code admin},
 * except in a dry run. It touches keys under a retention rule only if its prefix names them.
 *
 * @param key the one key to prune, in place of a prefix; or null
 * @param prefix the keys to prune, except those under a rule for a longer prefix; or null
 * @param keepVersions how many of the newest versions of each key to keep; null for their rule's
 * @param keepAge how long to keep a superseded version; null for their rule's
 * @param dryRun whether to count the versions without removing them
 */
public record PruneOptions(
    @Nullable VarveKey key,
    @Nullable VarveKey prefix,
    @Nullable Integer keepVersions,
    @Nullable Duration keepAge,
    boolean dryRun) {
  /** Prunes by the retention in force. */
  public static final PruneOptions DEFAULT = new PruneOptions(null, null, null, false);

  /** Creates options that name no single key. */
  public PruneOptions(
      @Nullable VarveKey prefix,
      @Nullable Integer keepVersions,
      @Nullable Duration keepAge,
      boolean dryRun) {
    this(null, prefix, keepVersions, keepAge, dryRun);
  }

  /** Returns these options with another retention. */
  public PruneOptions keeping(int versions, Duration age) {
    return new PruneOptions(key, prefix, versions, age, dryRun);
  }

  /** Returns these options for the keys with a prefix. */
  public PruneOptions withPrefix(VarveKey changed) {
    return new PruneOptions(changed, keepVersions, keepAge, dryRun);
  }

  /** Returns these options for one key. */
  public PruneOptions withKey(VarveKey changed) {
    return new PruneOptions(changed, null, keepVersions, keepAge, dryRun);
  }

  /** Returns these options for a dry run. */
  public PruneOptions asDryRun() {
    return new PruneOptions(key, prefix, keepVersions, keepAge, true);
  }
}

package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a prune. A retention other than that of the settings needs the role {@code admin},
 * except in a dry run.
 *
 * @param keepVersions how many of the newest versions of each key to keep; null for the setting
 * @param keepAge how long to keep a superseded version; null for the setting
 * @param dryRun whether to count the versions without removing them
 */
public record PruneOptions(
    @Nullable Integer keepVersions, @Nullable Duration keepAge, boolean dryRun) {
  /** Prunes as the settings of the server say. */
  public static final PruneOptions DEFAULT = new PruneOptions(null, null, false);

  /** Returns these options with another retention. */
  public PruneOptions keeping(int versions, Duration age) {
    return new PruneOptions(versions, age, dryRun);
  }

  /** Returns these options for a dry run. */
  public PruneOptions asDryRun() {
    return new PruneOptions(keepVersions, keepAge, true);
  }
}

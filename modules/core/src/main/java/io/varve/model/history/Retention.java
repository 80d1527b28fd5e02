package io.varve.model.history;

import java.time.Duration;

/**
 * The rule for which superseded versions are retained. A version is removed only if both conditions
 * allow it.
 *
 * @param keepVersions how many of the newest versions of a key are always retained; 1 or more
 * @param keepAge how long a version is retained after it was superseded
 */
public record Retention(int keepVersions, Duration keepAge) {
  public Retention {
    if (keepVersions < 1) {
      throw new IllegalArgumentException("keepVersions must be 1 or more, not " + keepVersions);
    }
    if (keepAge.isNegative()) {
      throw new IllegalArgumentException("keepAge must not be negative: " + keepAge);
    }
  }
}

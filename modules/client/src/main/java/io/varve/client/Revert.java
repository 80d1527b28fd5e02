package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * A request to make a range what it was earlier. Immutable.
 *
 * @param range the keys; null for the whole store
 * @param target the state to bring back
 * @param dryRun whether to count the writes without making them
 */
public record Revert(@Nullable Scan range, StorePoint target, boolean dryRun) {
  /** Throws {@link IllegalArgumentException} for a range without a bound. */
  public Revert {
    if (range != null && range.isAll()) {
      throw new IllegalArgumentException(
          "The range has no bound, as with an empty prefix. To revert every key, use"
              + " Revert.whole.");
    }
  }

  /** Reverts a range, which must have a bound. */
  public static Revert of(Scan range, StorePoint target) {
    return new Revert(range, target, false);
  }

  /** Reverts every key of the store. */
  public static Revert whole(StorePoint target) {
    return new Revert(null, target, false);
  }

  /** Returns this request as a dry run, which needs only the right to read. */
  public Revert asDryRun() {
    return new Revert(range, target, true);
  }
}

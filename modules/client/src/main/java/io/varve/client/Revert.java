package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * A request to make a range what it was earlier, or to take back one commit. Immutable.
 *
 * @param range the keys; null for the whole store
 * @param target the state to bring back, or the revision of the commit to take back
 * @param isOfCommit whether only the commit {@code target} is taken back
 * @param dryRun whether to count the writes without making them
 */
public record Revert(@Nullable Scan range, StorePoint target, boolean isOfCommit, boolean dryRun) {
  /**
   * Throws {@link IllegalArgumentException} for a range without a bound, and for a commit that is
   * named by a time.
   */
  public Revert {
    if (range != null && !isOfCommit) {
      requireBound(range);
    }
    if (isOfCommit && !(target instanceof StorePoint.AtRevision)) {
      throw new IllegalArgumentException("A commit is named by its revision, not by a time.");
    }
  }

  /**
   * Creates a request to make a range, or the whole store if it is null, what it was at {@code
   * target}.
   */
  public Revert(@Nullable Scan range, StorePoint target, boolean dryRun) {
    this(range, target, false, dryRun);
  }

  private static void requireBound(Scan range) {
    if (range.isAll()) {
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

  /**
   * Takes back one commit, and keeps all later changes of other keys. The revert fails with status
   * 412 if a key of the commit has changed since.
   */
  public static Revert commit(long revision) {
    return new Revert(null, StorePoint.of(revision), true, false);
  }

  /**
   * Takes back one commit as {@link #commit} does, but leaves out the keys whose history is pruned
   * or erased at that commit. With such keys, {@link #commit} fails with status 410, unless the
   * commit log shows that the commit has not changed them.
   */
  public static Revert retainedPartOf(long revision) {
    return new Revert(Scan.all(), StorePoint.of(revision), true, false);
  }

  /** Returns this request for the keys of a range only, which must have a bound. */
  public Revert within(Scan keys) {
    requireBound(keys);
    return new Revert(keys, target, isOfCommit, dryRun);
  }

  /** Returns this request as a dry run, which needs only the right to read. */
  public Revert asDryRun() {
    return new Revert(range, target, isOfCommit, true);
  }
}

package io.varve.mvcc.table;

/**
 * A pass of prune over the commits from the revision {@code from} and below {@code below}.
 *
 * @param withVersions the commits that still have a version
 * @param boundaries the safe points, the held revisions, and the last revisions before losses
 * @param maxRows how many rows one step may read
 */
public record Sweep(
    long from, long below, Revisions withVersions, Revisions boundaries, int maxRows) {

  /** A set of revisions. */
  public interface Revisions {
    /** Whether the set has a revision above {@code above} and up to {@code upTo}. */
    boolean hasAny(long above, long upTo);
  }
}

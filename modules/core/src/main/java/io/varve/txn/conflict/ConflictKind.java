package io.varve.txn.conflict;

/** The kinds of conflict between two transactions. */
public enum ConflictKind {
  /** Both wrote the key. */
  WRITE_WRITE,
  /** The other transaction wrote a key that this transaction had read. */
  READ_WRITE,
  /** The other transaction wrote a key in a range that this one had scanned. */
  RANGE,
  /**
   * This transaction is older than the commits that the store remembers, so it cannot be checked.
   */
  TOO_OLD,
  /** A key that this transaction had read expired before the commit. */
  EXPIRED,
  /** The claim of an acknowledged job, or the lease of a fence, ended before the commit. */
  LEASE_LOST
}

package io.varve.client;

import java.util.List;

/** The outcome of a commit. Only a {@link Committed} transaction has written anything. */
public sealed interface CommitOutcome {
  /**
   * The transaction is committed, with all its writes.
   *
   * @param revision the revision that it created, or the one it read if it wrote nothing
   * @param durableRevision the newest revision that survives a power failure
   * @param generatedKeys the keys of its appends, in order
   */
  record Committed(long revision, long durableRevision, List<String> generatedKeys)
      implements CommitOutcome {
    public Committed {
      generatedKeys = List.copyOf(generatedKeys);
    }

    /** A commit without generated keys. */
    public Committed(long revision, long durableRevision) {
      this(revision, durableRevision, List.of());
    }
  }

  /**
   * The transaction conflicted with another one. A new one may succeed.
   *
   * @param conflicts the conflicts; may be empty if the outcome was asked for later
   * @param problem the reason
   */
  record Conflicted(List<VarveConflict> conflicts, Problem problem) implements CommitOutcome {
    public Conflicted {
      conflicts = List.copyOf(conflicts);
    }
  }

  /**
   * The transaction expired, was rolled back, or was open when the server stopped. A new one may
   * succeed.
   *
   * @param problem the reason
   */
  record RolledBack(Problem problem) implements CommitOutcome {}
}

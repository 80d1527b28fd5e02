package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of {@link VarveTransaction#commit}. The writes of the transaction are applied only if
 * the outcome is {@link Committed}.
 */
public sealed interface CommitOutcome {
  /**
   * The revision of a transaction that has neither read nor written. No call accepts this number as
   * a revision.
   */
  long NO_REVISION = -1;

  /**
   * The transaction is committed, and all its writes are applied.
   *
   * @param revision the revision that the transaction created or, if the transaction wrote nothing,
   *     the revision that it read
   * @param durableRevision the newest revision that survives a power failure
   * @param generatedKeys the keys that the server generated for append operations, in the order of
   *     the operations
   */
  record Committed(long revision, long durableRevision, List<String> generatedKeys)
      implements CommitOutcome {
    public Committed {
      generatedKeys = List.copyOf(generatedKeys);
    }

    /** Creates the outcome of a commit that generated no keys. */
    public Committed(long revision, long durableRevision) {
      this(revision, durableRevision, List.of());
    }
  }

  /**
   * The transaction conflicted with another transaction, and wrote nothing. Running the work again
   * in a new transaction may succeed.
   *
   * @param conflicts the conflicts that the server found; may be empty if the client asked for the
   *     outcome after the first commit request
   * @param problem the error that the server reported
   */
  record Conflicted(List<Conflict> conflicts, VarveProblem problem) implements CommitOutcome {
    public Conflicted {
      conflicts = List.copyOf(conflicts);
    }
  }

  /**
   * The transaction wrote nothing, because it expired, was rolled back, or was still open when the
   * server stopped. Running the work again in a new transaction may succeed.
   *
   * @param problem the reason why the transaction was not committed
   */
  record RolledBack(VarveProblem problem) implements CommitOutcome {}

  /**
   * A conflict with another transaction that prevented a transaction from committing.
   *
   * @param key the key that both transactions accessed; null if the failed transaction was too old
   *     for the server to determine the key
   * @param kind the kind of conflict, such as {@code READ_WRITE}
   * @param snapshotRevision the revision that the failed transaction read
   * @param conflictRevision the revision that the other transaction created
   */
  record Conflict(
      @Nullable VarveKey key, String kind, long snapshotRevision, long conflictRevision) {}
}

package io.varve.txn;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.txn.conflict.Conflict;
import java.util.List;

/** The outcome of a commit. */
public sealed interface CommitResult {
  /**
   * All writes are visible and as durable as the settings promise.
   *
   * @param revision the revision of the commit, or of the snapshot if nothing was written
   * @param generatedKeys the keys of {@link WriteView#append}, in order
   */
  record Committed(Revision revision, boolean wrote, List<Key> generatedKeys)
      implements CommitResult {}

  /**
   * Nothing was written. The same transaction, run again, may succeed.
   *
   * @param conflicts the reasons; at least one, not necessarily all
   */
  record Conflicted(List<Conflict> conflicts) implements CommitResult {}
}

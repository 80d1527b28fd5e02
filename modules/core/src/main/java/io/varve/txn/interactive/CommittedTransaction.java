package io.varve.txn.interactive;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.txn.CommitResult;
import io.varve.txn.WriteView;
import java.util.List;

/**
 * A committed transaction.
 *
 * @param revision of its commit, or of its snapshot if it wrote nothing
 * @param durable the newest revision that was durable when the transaction was committed
 * @param generatedKeys the keys of {@link WriteView#append}, in order; pending before the commit
 */
public record CommittedTransaction(
    String id, Revision revision, boolean wrote, Revision durable, List<Key> generatedKeys) {
  CommittedTransaction at(CommitResult.Committed commit, boolean durableWithCommit) {
    Revision at = commit.revision();
    return new CommittedTransaction(
        id, at, wrote, durableWithCommit ? at : durable, commit.generatedKeys());
  }
}

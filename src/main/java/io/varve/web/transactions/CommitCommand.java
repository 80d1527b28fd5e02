package io.varve.web.transactions;

import io.varve.model.history.Attribution;
import io.varve.security.access.Action;
import io.varve.txn.Executed;
import io.varve.txn.Requester;
import io.varve.txn.interactive.CommittedTransaction;
import io.varve.txn.interactive.FinalStep;
import io.varve.txn.interactive.TransactionRef;
import io.varve.txn.interactive.TransactionRegistry;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.data.write.WriteCommand;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.request.Caller;
import org.jspecify.annotations.Nullable;

/**
 * Commits an interactive transaction.
 *
 * @param last the operations that come with the commit
 * @param step the number of this request in the transaction
 * @param isInSlot whether the request has a call id
 */
record CommitCommand(
    String id,
    TransactionRef transaction,
    Caller caller,
    TransactionOperations.Authorized last,
    long step,
    @Nullable Attribution attribution,
    boolean isInSlot)
    implements WriteCommand.OfOpenTransaction<CommittedTransaction> {
  @Override
  public boolean isLarge() {
    return last.isLarge();
  }

  @Override
  public Executed<CommittedTransaction> commit(
      TransactionRegistry registry, Requester<CommittedTransaction> requester) {
    var commit =
        new FinalStep(
            step,
            last.work()::run,
            attribution,
            keys -> caller.require(Action.WRITE, keys),
            pending -> requester.records(executed(pending)),
            isInSlot);
    return executed(registry.commit(transaction, commit));
  }

  @Override
  public WriteResponse toResponse(CommittedTransaction done, long revision, long durable) {
    return WriteResponse.ok(
        TransactionJson.committed(id, revision, durable(done, durable), done.generatedKeys()));
  }

  private static Executed<CommittedTransaction> executed(CommittedTransaction transaction) {
    return new Executed<>(
        transaction, transaction.revision(), transaction.wrote(), 1, transaction.generatedKeys());
  }

  /**
   * Returns the durable revision at the time of the commit, so that a repeated response is the
   * same.
   */
  private static long durable(CommittedTransaction done, long byNow) {
    return byNow == RevisionPlaceholder.VALUE ? byNow : done.durable().value();
  }
}

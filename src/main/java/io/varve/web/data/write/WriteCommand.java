package io.varve.web.data.write;

import io.varve.txn.Executed;
import io.varve.txn.Requester;
import io.varve.txn.WriteView;
import io.varve.txn.interactive.TransactionRegistry;
import io.varve.txn.options.TransactionOptions;
import java.util.function.Function;

/**
 * Describes the write that a request asks for, and builds the response. A controller creates one
 * command for each request, and passes it to {@link WriteExecutor}.
 *
 * @param <T> the result of the write
 */
public sealed interface WriteCommand<T> {
  /** Returns the response. Both revisions may be {@link RevisionPlaceholder#VALUE}. */
  WriteResponse toResponse(T result, long revision, long durableRevision);

  /** Whether the write may take long, so that it runs on a pool and not on the request's thread. */
  boolean isLarge();

  /** Implements {@link WriteCommand#toResponse}. */
  interface Responder<T> {
    WriteResponse toResponse(T result, long revision, long durableRevision);
  }

  /**
   * A write that runs in a transaction of its own.
   *
   * @param work reads and writes; it is called again after a conflict
   */
  record InNewTransaction<T>(
      TransactionOptions options,
      boolean isLarge,
      Function<WriteView, T> work,
      Responder<T> responder)
      implements WriteCommand<T> {
    @Override
    public WriteResponse toResponse(T result, long revision, long durableRevision) {
      return responder.toResponse(result, revision, durableRevision);
    }
  }

  /** The commit of an interactive transaction, which is admitted even if the table is full. */
  non-sealed interface OfOpenTransaction<T> extends WriteCommand<T> {
    /** Commits, and stores the records of {@code requester} with the commit. */
    Executed<T> commit(TransactionRegistry registry, Requester<T> requester);
  }
}

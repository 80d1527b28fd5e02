package io.varve.web.transactions;

import io.varve.model.StoreErrors;
import io.varve.model.history.Attribution;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.Executed;
import io.varve.txn.Requester;
import io.varve.txn.WriteView;
import io.varve.txn.interactive.CommittedTransaction;
import io.varve.txn.interactive.FinalStep;
import io.varve.txn.interactive.TransactionRef;
import io.varve.txn.interactive.TransactionRegistry;
import io.varve.txn.ops.ConditionalTxn;
import io.varve.txn.ops.Operation;
import io.varve.web.data.ResultJson;
import io.varve.web.data.TxnRequest.OperationJson;
import io.varve.web.data.scan.EntryPageReader;
import io.varve.web.data.scan.ScanRequest;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.data.write.WriteCommand;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.limits.Bulkhead;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * Runs scans and lists of operations in interactive transactions. A list may be sent with the
 * request that begins a transaction, in a separate request, or with the commit. Thread-safe.
 */
@Component
record TransactionOperations(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    RevisionHeaders headers,
    WebLimits limits,
    WorkPools pools,
    EntryPageReader pages,
    InstantSource clock) {
  private static final String STEP = "Varve-Step";
  private static final Pattern POSITIVE = Pattern.compile("[1-9][0-9]{0,17}");

  /** Operations that the caller may run, with the JSON that they came from. */
  record Authorized(List<@Nullable OperationJson> sent, ConditionalTxn work, boolean isLarge) {}

  /** Returns the number that the client has given this step. Throws {@code MALFORMED_REQUEST}. */
  static long step(ApiCall call) {
    String sent = call.header(STEP);
    if (sent != null && !POSITIVE.matcher(sent).matches()) {
      throw StoreErrors.malformed(STEP, "This header must be the number of a step, from 1.");
    }
    return sent == null ? TransactionRegistry.UNNUMBERED : Long.parseLong(sent);
  }

  /**
   * Converts operations; null stands for none. Throws {@code MALFORMED_REQUEST} or {@code
   * FORBIDDEN}.
   */
  Authorized authorize(ApiCall call, @Nullable List<@Nullable OperationJson> sent) {
    List<Operation> operations = OperationJson.toOperations("operations", sent, limits, clock);
    pools.runIf(call.isLarge(), () -> call.caller().requireOperations(operations));
    var reads =
        new ConditionalTxn.Limits(limits.pageBytes(), limits.resultBytes(), call.budget()::add);
    return new Authorized(
        sent == null ? List.of() : sent,
        new ConditionalTxn(List.of(), operations, List.of(), reads),
        call.isLarge() || WorkPools.isLarge(call.budget(), operations));
  }

  /** Runs all of the operations or none, and returns their results. */
  List<ResultJson> run(ApiCall call, Authorized operations, TransactionRef transaction, long step) {
    Function<WriteView, ConditionalTxn.Result> run =
        view -> {
          headers.set(call, view.readRevision());
          return operations.work().run(view);
        };
    Bulkhead.Call<ConditionalTxn.Result, RuntimeException> work =
        () -> transactions.interactive().call(transaction, step, run);
    ConditionalTxn.Result result =
        call.inTurn(() -> bulkheads.read(() -> pools.workIf(operations.isLarge(), work)));
    return ResultJson.of(operations.sent(), result.results(), ResultJson.BUFFERED);
  }

  /** Reads a page at the snapshot, with the transaction's own writes as they are at that time. */
  EntryPageReader.EntriesResponse page(ApiCall call, String id) {
    int limit = pages.limit(call);
    ScanRequest scan = pages.scan(call, id);
    TransactionRef transaction = call.caller().transaction(id);
    Function<WriteView, EntryPageReader.EntriesResponse> read =
        view -> {
          headers.set(call, view.readRevision());
          return pages.page(call, view, scan, limit, id, /* since= */ null);
        };
    return bulkheads.scan(
        () -> pools.work(() -> transactions.interactive().call(transaction, read)));
  }

  /**
   * Commits an interactive transaction.
   *
   * @param last the operations that come with the commit
   * @param step the number of this request in the transaction
   * @param isInSlot whether the request has a call id
   */
  record Commit(
      String id,
      Caller caller,
      Authorized last,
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
      return executed(registry.commit(caller.transaction(id), commit));
    }

    @Override
    public WriteResponse toResponse(CommittedTransaction done, long revision, long durable) {
      // The durable revision is that of the commit, so that a repeated response is the same.
      long then = durable == RevisionPlaceholder.VALUE ? durable : done.durable().value();
      return WriteResponse.ok(TransactionJson.committed(id, revision, then, done.generatedKeys()));
    }

    private static Executed<CommittedTransaction> executed(CommittedTransaction transaction) {
      return new Executed<>(
          transaction, transaction.revision(), transaction.wrote(), 1, transaction.generatedKeys());
    }
  }
}

package io.varve.etcd.kv;

import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.DeleteRangeResponse;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.PutResponse;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.ResponseOp;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.RowSnapshot;
import io.varve.etcd.store.RowTransaction;
import io.varve.etcd.store.SessionStore;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/** Executes the operations of one call on one snapshot. Used once, by one thread. */
final class TxnExecution {
  private final SessionStore store;
  private final RowSnapshot snapshot;
  private final View view;
  private final CountCache counts;
  private final RequestContext context;

  /** The branch that the compares have chosen, with the choices of its nested transactions. */
  private record Branch(boolean succeeded, List<RequestOp> operations, List<Branch> nested) {
    /** Visits the operations that will run, in their order. */
    void forEach(Consumer<RequestOp> action) {
      Iterator<Branch> chosen = nested.iterator();
      for (RequestOp operation : operations) {
        if (operation.hasRequestTxn()) {
          chosen.next().forEach(action);
        } else {
          action.accept(operation);
        }
      }
    }
  }

  /** Creates an execution. {@code snapshot} must be a {@link RowTransaction} if the call writes. */
  TxnExecution(
      SessionStore store, RowSnapshot snapshot, CountCache counts, RequestContext context) {
    this.store = store;
    this.snapshot = snapshot;
    this.view = new View(snapshot, context::requireLive);
    this.counts = counts;
    this.context = context;
  }

  /**
   * Returns the provisional revision that the results use in place of the revision of the commit,
   * or 0 if nothing has changed.
   */
  long pendingRevision() {
    return view.hasChanges() ? view.pendingRevision() : 0;
  }

  /** Evaluates all compares first, and checks the chosen operations before any of them runs. */
  TxnResponse.Builder txn(TxnRequest request) {
    Branch branch = choose(request);
    branch.forEach(this::checkPut);
    branch.forEach(this::checkRange);
    return run(branch);
  }

  private Branch choose(TxnRequest request) {
    boolean succeeded = true;
    for (int i = 0; succeeded && i < request.getCompareCount(); i++) {
      succeeded = Compares.holds(request.getCompare(i), view);
    }
    List<RequestOp> operations = succeeded ? request.getSuccessList() : request.getFailureList();
    List<Branch> nested = new ArrayList<>(0);
    for (RequestOp operation : operations) {
      if (operation.hasRequestTxn()) {
        nested.add(choose(operation.getRequestTxn()));
      }
    }
    return new Branch(succeeded, operations, nested);
  }

  private void checkPut(RequestOp operation) {
    PutRequest put = operation.getRequestPut();
    if ((put.getIgnoreValue() || put.getIgnoreLease()) && view.get(put.getKey()) == null) {
      throw EtcdError.KEY_NOT_FOUND.exception();
    }
    requireLease(put.getLease());
  }

  private void requireLease(long id) {
    if (id != 0 && !snapshot.hasLease(id)) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
  }

  /**
   * Checks a range request in a transaction. Only in a transaction does etcd treat a negative
   * revision as an old revision.
   */
  private void checkRange(RequestOp operation) {
    long revision = operation.getRequestRange().getRevision();
    if (revision > 0) {
      requireReadable(operation.getRequestRange());
    } else if (revision < 0 && revision < snapshot.compactedRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  private void requireReadable(RangeRequest range) {
    long revision = range.getRevision();
    if (revision > snapshot.revision()) {
      throw EtcdError.FUTURE_REVISION.exception();
    }
    if (revision < snapshot.revision()
        && revision < store.floor(KeyInterval.of(range.getKey(), range.getRangeEnd()))) {
      throw EtcdError.COMPACTED.exception();
    }
  }

  private TxnResponse.Builder run(Branch branch) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(branch.succeeded());
    Iterator<Branch> nested = branch.nested().iterator();
    for (RequestOp operation : branch.operations()) {
      ResponseOp.Builder result = ResponseOp.newBuilder();
      switch (operation.getRequestCase()) {
        case REQUEST_RANGE ->
            result.setResponseRange(range(operation.getRequestRange(), true).setHeader(header()));
        case REQUEST_PUT ->
            result.setResponsePut(put(operation.getRequestPut()).setHeader(header()));
        case REQUEST_DELETE_RANGE ->
            result.setResponseDeleteRange(
                deleteRange(operation.getRequestDeleteRange()).setHeader(header()));
        case REQUEST_TXN ->
            result.setResponseTxn(
                run(nested.next()).setHeader(ResponseHeader.getDefaultInstance()));
        case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
      }
      response.addResponses(result);
    }
    return response;
  }

  /** Returns the header for one operation, which contains only the revision after the operation. */
  private ResponseHeader header() {
    return ResponseHeader.newBuilder().setRevision(view.revision()).build();
  }

  RangeResponse.Builder range(RangeRequest request, boolean isInTxn) {
    RangeQuery query = new RangeQuery(request, context.heap(), isInTxn);
    long revision = request.getRevision();
    if (revision <= 0) {
      return query.run(view, counts);
    }
    if (revision == snapshot.revision()) {
      return query.run(new View(snapshot, context::requireLive), counts);
    }
    requireReadable(request);
    try (RowSnapshot earlier = store.snapshotAt(revision)) {
      return query.run(new View(earlier, context::requireLive), counts);
    }
  }

  PutResponse.Builder put(PutRequest request) {
    requireLease(request.getLease());
    KeyValue previous = view.get(request.getKey());
    if (previous == null && (request.getIgnoreValue() || request.getIgnoreLease())) {
      throw EtcdError.KEY_NOT_FOUND.exception();
    }
    KeyValue before = previous == null ? KeyValue.getDefaultInstance() : previous;
    KeyValue.Builder entry =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getIgnoreValue() ? before.getValue() : request.getValue())
            .setLease(request.getIgnoreLease() ? before.getLease() : request.getLease())
            .setVersion(before.getVersion() + 1)
            .setCreateRevision(before.getCreateRevision())
            .setModRevision(view.pendingRevision());
    if (request.getIgnoreValue()) { // the request does not have these bytes
      context.heap().add(before.getValue().size(), EtcdError.REQUEST_TOO_LARGE);
    }
    transaction().put(entry.build(), before.getLease());
    if (previous == null) {
      entry.setCreateRevision(view.pendingRevision());
    }
    view.put(entry.build(), previous);
    PutResponse.Builder response = PutResponse.newBuilder();
    if (request.getPrevKv() && previous != null) {
      context.heap().addResult(previous);
      response.setPrevKv(previous);
    }
    return response;
  }

  DeleteRangeResponse.Builder deleteRange(DeleteRangeRequest request) {
    DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
    view.forEach(
        KeyInterval.of(request.getKey(), request.getRangeEnd()),
        entry -> {
          context.heap().addChange(entry.getKey());
          view.delete(entry.getKey());
          transaction().delete(entry.getKey(), entry.getLease());
          response.setDeleted(response.getDeleted() + 1);
          if (request.getPrevKv()) {
            context.heap().addResult(entry);
            response.addPrevKvs(entry);
          }
        });
    return response;
  }

  private RowTransaction transaction() {
    return (RowTransaction) snapshot;
  }
}

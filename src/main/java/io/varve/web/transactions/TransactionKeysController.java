package io.varve.web.transactions;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.api.ErrorCode;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.WriteView;
import io.varve.txn.ops.ConditionalTxn;
import io.varve.txn.ops.Operation.Delete;
import io.varve.txn.ops.Operation.Put;
import io.varve.web.auth.DataApi;
import io.varve.web.data.ApiEntryResponses;
import io.varve.web.data.EntryResponseWriter;
import io.varve.web.data.Preconditions;
import io.varve.web.data.ValueBodyReader;
import io.varve.web.http.Representation;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.limits.Bulkheads;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import io.varve.web.request.DataCall;
import java.io.IOException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.bind.annotation.ResponseStatus;

/**
 * Reads and writes single keys in an interactive transaction, at its snapshot and with its own
 * writes.
 */
@DataApi("Transactions")
@RequestMapping(
    path = {
      "/v1/transactions/{id}/kv/**",
      "/v1/transactions/{id}/kv-b64/**",
      "/v1/transactions/{id}/kv",
      "/v1/transactions/{id}/kv-b64"
    })
record TransactionKeysController(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    RevisionHeaders headers,
    EntryResponseWriter responses,
    ValueBodyReader values) {
  @Operation(summary = "Read a key in a transaction")
  @ApiParams.TransactionId
  @ApiParams.Key
  @ApiEntryResponses
  @ApiErrors.InTransaction
  @RequestMapping(method = {RequestMethod.GET, RequestMethod.HEAD})
  @DataCall
  void getKeyInTransaction(ApiCall call, @PathVariable String id) throws IOException {
    Key key = call.key();
    Caller caller = call.caller();
    caller.require(Action.READ, key);
    Representation.Negotiation negotiation =
        Representation.of(call.headers(HttpHeaders.ACCEPT), call.query());
    Function<WriteView, Entry> read = view -> responses.read(call, view, key);
    Entry entry =
        bulkheads.read(() -> transactions.interactive().call(caller.transaction(id), read));
    responses.write(call, entry, negotiation);
  }

  @Operation(summary = "Write a key in a transaction")
  @ApiParams.TransactionId
  @ApiParams.Value
  @ApiParams.Key
  @ApiErrors.InTransaction
  @ApiErrors(ErrorCode.TRANSACTION_TOO_LARGE)
  @ApiResult("The write is buffered until the commit.")
  @PutMapping(produces = MediaType.APPLICATION_JSON_VALUE)
  @ResponseStatus(HttpStatus.ACCEPTED)
  @ApiParams.Step
  BufferedResponse putKeyInTransaction(ApiCall call, @PathVariable String id) throws IOException {
    return write(call, id, values);
  }

  @Operation(summary = "Delete a key in a transaction")
  @ApiParams.TransactionId
  @ApiParams.Key
  @ApiErrors.InTransaction
  @ApiErrors(ErrorCode.TRANSACTION_TOO_LARGE)
  @ApiResult("The delete is buffered until the commit.")
  @DeleteMapping(produces = MediaType.APPLICATION_JSON_VALUE)
  @ResponseStatus(HttpStatus.ACCEPTED)
  @ApiParams.Step
  BufferedResponse deleteKeyInTransaction(ApiCall call, @PathVariable String id)
      throws IOException {
    return write(call, id, null);
  }

  /** Buffers a put of the value that {@code body} reads, or a delete if there is no body. */
  private BufferedResponse write(ApiCall call, String id, @Nullable ValueBodyReader body)
      throws IOException {
    Key key = call.key();
    Caller caller = call.caller();
    caller.require(Action.WRITE, key);
    Preconditions preconditions = Preconditions.of(call);
    var operation = body == null ? new Delete(key) : new Put(key, body.read(call));
    Function<WriteView, BufferedResponse> write =
        view -> {
          headers.set(call, view.readRevision());
          if (preconditions.isAny()) {
            preconditions.check(transactions.storeId(), key, view.head(key));
          }
          var _ = ConditionalTxn.write(operation, view);
          return BufferedResponse.BUFFERED;
        };
    long step = TransactionOperations.step(call);
    return bulkheads.read(
        () -> transactions.interactive().call(caller.transaction(id), step, write));
  }

  @Schema(description = "The result of a write in a transaction.")
  record BufferedResponse(
      @Doc("Always true: the write is buffered until the commit.") boolean buffered) {
    static final BufferedResponse BUFFERED = new BufferedResponse(true);
  }
}

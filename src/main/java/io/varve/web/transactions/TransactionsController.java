package io.varve.web.transactions;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.interactive.TransactionRef;
import io.varve.txn.interactive.TransactionRegistry;
import io.varve.txn.interactive.TransactionStatus;
import io.varve.txn.interactive.TurnRequest;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.DataApi;
import io.varve.web.data.OperationList;
import io.varve.web.data.ResultJson;
import io.varve.web.data.TxnRequest.OperationJson;
import io.varve.web.data.scan.EntryPageReader;
import io.varve.web.data.write.WriteExecutor;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.idempotency.CallId;
import io.varve.web.json.JsonResponder;
import io.varve.web.json.StreamedJsonReader;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.openapi.Idempotent;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import io.varve.web.request.DataCall;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import tools.jackson.databind.annotation.JsonDeserialize;

/**
 * Begins interactive transactions, runs scans and lists of operations in them, and commits them or
 * rolls them back, as a whole or to a savepoint.
 */
@DataApi(
    value = "Transactions",
    description = "Atomic operations on many keys, in one request or in several.")
record TransactionsController(
    MvccTransactionManager transactions,
    TransactionOptions options,
    RevisionHeaders headers,
    WriteExecutor writes,
    TransactionOperations operations,
    JsonResponder responses) {
  private static final String PATH = "/v1/transactions";
  private static final String SAVEPOINTS = PATH + "/{id}/savepoints";
  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}");

  @Operation(
      summary = "Begin a transaction",
      description = "The transaction reads one revision and buffers its writes until it commits.")
  @ApiErrors({
    ErrorCode.TOO_MANY_TRANSACTIONS,
    ErrorCode.TRANSACTION_EXPIRED,
    ErrorCode.TAG_NOT_FOUND
  })
  @ApiErrors.AtRevision
  @ApiResult(value = "The transaction has begun.", body = TransactionJson.class, created = true)
  @ApiErrors.OfOperations
  @PostJson(PATH)
  @DataCall
  void beginTransaction(ApiCall call, @RequestBody(required = false) @Nullable BeginRequest body)
      throws IOException {
    BeginRequest begin = body == null ? BeginRequest.DEFAULTS : body;
    Caller caller = call.caller();
    caller.requireSome(Action.READ);
    TransactionOperations.Authorized first = operations.authorize(call, begin.operations());
    TransactionStatus begun = begin(call, begin);
    if (begun.lease() != null) {
      headers.set(call, begun.lease().snapshot());
    }
    List<ResultJson> results =
        begin.operations() == null
            ? null
            : runOrRollBack(call, first, caller.transaction(begun.id()));
    call.setStatus(HttpStatus.CREATED.value());
    call.setHeader(HttpHeaders.LOCATION, call.contextPath() + PATH + "/" + begun.id());
    responses.send(call, TransactionJson.of(begun, results), first.sent().size());
  }

  /** Begins the transaction. No permit of a bulkhead is held during the wait for a turn. */
  private TransactionStatus begin(ApiCall call, BeginRequest begin) {
    Principal caller = call.caller().principal();
    TransactionOptions chosen = begin.options(options);
    if (!caller.allowsSome(Action.WRITE)) {
      chosen = chosen.with(Isolation.READ_ONLY); // which stores no outcome
    }
    boolean isNumbered = Boolean.TRUE.equals(begin.numbered());
    TurnRequest turn = TurnHeaders.parse(call, caller);
    TransactionRegistry registry = transactions.interactive();
    return turn == null
        ? registry.begin(caller.id(), chosen, begin.point(call.caller()), isNumbered)
        : registry.beginInTurn(caller.id(), chosen, begin.point(call.caller()), isNumbered, turn);
  }

  /** Runs the first operations, and rolls back on an error, because the client gets no id. */
  private List<ResultJson> runOrRollBack(
      ApiCall call, TransactionOperations.Authorized first, TransactionRef begun) {
    try {
      return operations.run(call, first, begun, TransactionRegistry.UNNUMBERED);
    } catch (RuntimeException e) {
      transactions.interactive().rollback(begun);
      throw e;
    }
  }

  @Operation(
      summary = "Read the state of a transaction",
      description =
          "The state of a committed transaction is retained for an hour, also across restarts.")
  @ApiParams.TransactionId
  @ApiResult("The state of the transaction.")
  @GetJson(PATH + "/{id}")
  TransactionJson getTransaction(ApiCall call, @PathVariable String id) {
    return TransactionJson.of(
        transactions.interactive().status(call.caller().transaction(id)), null);
  }

  @Operation(summary = "Read a range in a transaction")
  @ApiParams.TransactionId
  @ApiParams.Range
  @ApiParams.Page
  @ApiErrors.InTransaction
  @ApiResult(value = "A page.", body = EntryPageReader.EntriesResponse.class)
  @GetJson(PATH + "/{id}/entries")
  void getEntriesInTransaction(ApiCall call, @PathVariable String id) throws IOException {
    EntryPageReader.EntriesResponse page = operations.page(call, id);
    responses.send(call, page, page.entries().size());
  }

  @Operation(
      summary = "Run operations in a transaction",
      description = "Either all operations run or none.")
  @ApiParams.TransactionId
  @ApiErrors.InTransaction
  @ApiErrors.OfOperations
  @ApiResult(value = "The results, one per operation.", body = OperationsResponse.class)
  @PostJson(PATH + "/{id}/operations")
  @ApiParams.Step
  @DataCall
  void runOperationsInTransaction(
      ApiCall call, @PathVariable String id, @RequestBody OperationsRequest body)
      throws IOException {
    List<ResultJson> results =
        operations.run(
            call,
            operations.authorize(call, body.operations()),
            call.caller().transaction(id),
            TransactionOperations.step(call));
    responses.send(call, new OperationsResponse(results), results.size());
  }

  @Operation(
      summary = "Commit a transaction",
      description = "A repeated commit gets the same response.")
  @ApiParams.TransactionId
  @ApiErrors.InTransaction
  @ApiErrors.OfOperations
  @Idempotent
  @ApiResult(value = "The transaction is committed.", body = TransactionJson.class)
  @PostMapping(path = PATH + "/{id}/commit", produces = MediaType.APPLICATION_JSON_VALUE)
  @ApiParams.Step
  @DataCall
  void commitTransaction(
      ApiCall call,
      @PathVariable String id,
      @RequestBody(required = false) @Nullable CommitRequest body)
      throws IOException {
    TransactionOperations.Authorized last =
        operations.authorize(call, body == null ? null : body.operations());
    long step = TransactionOperations.step(call);
    boolean isInSlot = call.header(CallId.HEADER) != null;
    writes.run(
        call,
        new TransactionOperations.Commit(
            id, call.caller(), last, step, call.attribution(), isInSlot));
  }

  @Operation(
      summary = "Roll back a transaction",
      description = "A repeated rollback has no effect.")
  @ApiParams.TransactionId
  @ApiErrors.InTransaction
  @ApiResult("The transaction is rolled back.")
  @PostMapping(path = PATH + "/{id}/rollback", produces = MediaType.APPLICATION_JSON_VALUE)
  TransactionJson rollbackTransaction(ApiCall call, @PathVariable String id) {
    transactions.interactive().rollback(call.caller().transaction(id));
    return TransactionJson.ended(id, TransactionJson.State.ROLLED_BACK);
  }

  @Operation(summary = "Create a savepoint in a transaction")
  @ApiParams.TransactionId
  @ApiErrors.InTransaction
  @ApiErrors(ErrorCode.TRANSACTION_TOO_LARGE)
  @ApiResult("The savepoint was created.")
  @PostMapping(path = SAVEPOINTS, produces = MediaType.APPLICATION_JSON_VALUE)
  @ResponseStatus(HttpStatus.CREATED)
  @ApiParams.Step
  SavepointResponse makeSavepoint(ApiCall call, @PathVariable String id) {
    TransactionRef transaction = call.caller().transaction(id);
    return new SavepointResponse(
        transactions.interactive().savepoint(transaction, TransactionOperations.step(call)));
  }

  @Operation(
      summary = "Roll back to a savepoint",
      description =
          "Undoes the writes since the savepoint and removes later savepoints. Reads still count"
              + " for conflicts.")
  @ApiParams.TransactionId
  @Parameter(
      name = "savepoint",
      in = ParameterIn.PATH,
      description = "The number of the savepoint.",
      schema = @Schema(type = "integer", format = "int32", minimum = "1"),
      example = "1")
  @ApiErrors.InTransaction
  @ApiErrors(ErrorCode.NOT_FOUND)
  @ApiResult("The writes since the savepoint were undone.")
  @PostMapping(
      path = SAVEPOINTS + "/{savepoint}/rollback",
      produces = MediaType.APPLICATION_JSON_VALUE)
  @ApiParams.Step
  SavepointResponse rollbackToSavepoint(
      ApiCall call, @PathVariable String id, @PathVariable String savepoint) {
    if (!NUMBER.matcher(savepoint).matches()) {
      throw StoreErrors.malformed("savepoint", "This must be the number of a savepoint.");
    }
    int number = Integer.parseInt(savepoint);
    transactions
        .interactive()
        .rollbackTo(call.caller().transaction(id), TransactionOperations.step(call), number);
    return new SavepointResponse(number);
  }

  @Schema(description = "Operations to run in order.")
  record OperationsRequest(
      @Doc("The operations, of any kind.") @JsonDeserialize(as = OperationList.class)
          @Nullable List<@Nullable OperationJson> operations)
      implements StreamedJsonReader.Streamable {}

  @Schema(description = "The results of operations in a transaction.")
  record OperationsResponse(@Doc("The results, one per operation.") List<ResultJson> results) {}

  @Schema(description = "The operations that a transaction runs before it commits.")
  record CommitRequest(
      @Doc(
              "Writes to run just before the commit, which saves a request. Their results are not"
                  + " returned.")
          @JsonDeserialize(as = OperationList.class)
          @Nullable List<@Nullable OperationJson> operations)
      implements StreamedJsonReader.Streamable {}

  @Schema(description = "A savepoint of a transaction.")
  record SavepointResponse(
      @Doc("The number of the savepoint, from 1.") @Doc.Example("1") int savepoint) {}
}

package io.varve.web.data;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.varve.model.Key;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.ops.ConditionalTxn;
import io.varve.txn.ops.Operation.Delete;
import io.varve.txn.ops.Operation.KeyWrite;
import io.varve.txn.ops.Operation.Put;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.DataApi;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.data.write.WriteCommand;
import io.varve.web.data.write.WriteExecutor;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.http.Representation;
import io.varve.web.limits.Bulkhead;
import io.varve.web.limits.Bulkheads;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResponseHeaders;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.openapi.Idempotent;
import io.varve.web.request.ApiCall;
import io.varve.web.request.DataCall;
import io.varve.web.request.ServedBy;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;
import tools.jackson.databind.annotation.JsonSerialize;

/** Reads, writes and deletes single keys. */
@DataApi(value = "Keys", description = "Single keys. Each call is a transaction of its own.")
@RequestMapping(path = {"/v1/kv/**", "/v1/kv-b64/**", "/v1/kv", "/v1/kv-b64"})
record KvController(
    MvccTransactionManager transactions,
    TransactionOptions options,
    EntryResponseWriter responses,
    ValueBodyReader values,
    WriteExecutor writes,
    Bulkheads bulkheads) {
  private static final int OK = 200;
  private static final int CREATED = 201;

  @Operation(summary = "Read a key")
  @ApiParams.ReadPoint
  @ApiParams.Key
  @ApiEntryResponses
  @ServedBy(ServedBy.Node.ANY_CURRENT)
  @RequestMapping(method = {RequestMethod.GET, RequestMethod.HEAD})
  @DataCall
  void getKey(ApiCall call) throws IOException {
    Key key = call.key();
    call.caller().require(Action.READ, key);

    Representation.Negotiation negotiation =
        Representation.of(call.headers(HttpHeaders.ACCEPT), call.query());
    afterPrefetch(call, () -> responses.write(call, responses.read(call, key), negotiation));
  }

  @Operation(summary = "Write a key")
  @ApiParams.Value
  @ApiParams.Key
  @Idempotent
  @ApiResponse(
      responseCode = "200",
      description = "The value was replaced.",
      content = @Content(schema = @Schema(implementation = PutResponse.class)))
  @ApiResponse(
      responseCode = "201",
      description = "The key was created.",
      content = @Content(schema = @Schema(implementation = PutResponse.class)))
  @ApiResponseHeaders("ETag")
  @PutMapping(produces = MediaType.APPLICATION_JSON_VALUE)
  @DataCall
  void putKey(ApiCall call) throws IOException {
    Key key = call.key();
    call.caller().require(Action.WRITE, key);
    Preconditions preconditions = Preconditions.of(call);
    Put put = new Put(key, values.read(call));
    afterPrefetch(call, () -> writes.run(call, command(put, preconditions)));
  }

  @Operation(
      summary = "Delete a key",
      description = "If the key does not exist, no revision is created.")
  @ApiParams.Key
  @Idempotent
  @ApiResult(value = "The key was deleted, or did not exist.", body = DeleteResponse.class)
  @DeleteMapping(produces = MediaType.APPLICATION_JSON_VALUE)
  @DataCall
  void deleteKey(ApiCall call) throws IOException {
    Key key = call.key();
    call.caller().require(Action.WRITE, key);
    Preconditions preconditions = Preconditions.of(call);
    afterPrefetch(call, () -> writes.run(call, command(new Delete(key), preconditions)));
  }

  private interface KeyAccess {
    void run() throws IOException;
  }

  /** Accesses the key of an authorized call. A call without a thread first waits for the disk. */
  private void afterPrefetch(ApiCall call, KeyAccess access) throws IOException {
    if (!call.needsPrefetch()) {
      access.run();
      return;
    }
    Bulkhead.Permit permit = bulkheads.enterRead();
    try {
      CompletableFuture<?> read = transactions.prefetch(call.key());
      call.defer(
          listener -> {
            var _ =
                read.whenComplete(
                    (_, _) -> {
                      permit.close();
                      listener.run();
                    });
          },
          access::run);
    } catch (RuntimeException | Error e) {
      permit.close();
      throw e;
    }
  }

  /** Returns the put or delete of one key. Its result is whether the key existed. */
  private WriteCommand<Boolean> command(KeyWrite write, Preconditions preconditions) {
    return new WriteCommand.InNewTransaction<>(
        options,
        /* isLarge= */ false,
        view ->
            ConditionalTxn.writeAlone(
                write,
                head -> preconditions.check(transactions.storeId(), write.key(), head),
                view),
        (existed, revision, _) ->
            write instanceof Put
                ? new WriteResponse(
                    existed ? OK : CREATED, true, new PutResponse(revision, !existed), 0)
                : WriteResponse.ok(new DeleteResponse(revision, existed)));
  }

  @Schema(description = "The result of a PUT.")
  record PutResponse(
      @JsonSerialize(using = RevisionPlaceholder.Writer.class) long revision,
      @Doc("Whether the key was created.") boolean created) {}

  @Schema(description = "The result of a DELETE.")
  record DeleteResponse(
      @Doc("The revision of the commit, or the revision that was read if the key did not exist.")
          @JsonSerialize(using = RevisionPlaceholder.Writer.class)
          long revision,
      @Doc("Whether the key existed.") boolean deleted) {}
}

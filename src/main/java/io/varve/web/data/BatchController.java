package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.security.access.Action;
import io.varve.txn.ops.ConditionalTxn;
import io.varve.txn.ops.Operation;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.DataApi;
import io.varve.web.data.TxnRequest.OperationJson;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.data.write.WriteCommand.InNewTransaction;
import io.varve.web.data.write.WriteExecutor;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.PostJson;
import io.varve.web.json.StreamedJsonReader;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.openapi.Idempotent;
import io.varve.web.request.ApiCall;
import io.varve.web.request.DataCall;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.RequestBody;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;

/** Applies many writes in one commit, without conditions. */
@DataApi("Batch and bulk")
record BatchController(
    TransactionOptions options,
    WebLimits limits,
    WriteExecutor writes,
    WorkPools pools,
    InstantSource clock) {
  @io.swagger.v3.oas.annotations.Operation(
      summary = "Write many keys",
      description =
          "Applies puts, increments, deletes and range deletes in one commit, without"
              + " conditions. If several operations concern the same key, the last"
              + " operation takes effect.")
  @Idempotent
  @ApiErrors({ErrorCode.KEY_TOO_LARGE, ErrorCode.VALUE_TOO_LARGE})
  @ApiResult(value = "The writes are committed.", body = BatchResponse.class)
  @PostJson("/v1/batch")
  @DataCall
  void runBatch(ApiCall call, @RequestBody BatchRequest body) throws IOException {
    List<Operation> operations = operations(call, body);
    TransactionOptions labeled = options.labelled(FieldValidation.label(body.label()));
    boolean isLarge = call.isLarge() || WorkPools.isLarge(call.budget(), operations);
    writes.run(
        call,
        new InNewTransaction<>(
            labeled,
            isLarge,
            view -> ConditionalTxn.writeAll(operations, view),
            (keys, revision, durable) ->
                WriteResponse.ok(BatchResponse.of(operations, keys, revision, durable))));
  }

  private List<Operation> operations(ApiCall call, BatchRequest body) {
    return pools.workIf(
        call.isLarge(),
        () -> {
          List<Operation> operations =
              OperationJson.toOperations("operations", body.operations(), limits, clock);
          requireWrites(operations);
          call.caller().requireOperations(operations);
          call.caller().requireSome(Action.WRITE); // even for an empty list
          return operations;
        });
  }

  private static void requireWrites(List<Operation> operations) {
    int i = 0;
    for (Operation operation : operations) {
      if (operation instanceof Operation.DeleteRange delete && delete.countAll()) {
        throw StoreErrors.malformed(
            "operations[" + i + "].deleteRange.countAll",
            "A batch does not count keys. Send the operation to " + TxnController.PATH + ".");
      }
      if (!operation.isBlindWrite()) {
        throw StoreErrors.malformed(
            "operations[" + i + "]",
            "A batch takes put, increment, delete and deleteRange. Send other operations to "
                + TxnController.PATH
                + ".");
      }
      i++;
    }
  }

  @Schema(description = "Writes to apply in one commit.")
  record BatchRequest(
      @Doc("Puts, increments, deletes and range deletes, in order.")
          @JsonDeserialize(as = OperationList.class)
          @Nullable List<@Nullable OperationJson> operations,
      @Doc(
              "A label for the commit. Other clients see the label when they conflict with this"
                  + " commit.")
          @Schema(maxLength = FieldValidation.MAX_LABEL_LENGTH)
          @Nullable String label)
      implements StreamedJsonReader.Streamable {}

  @Schema(description = "The result of a batch.")
  record BatchResponse(
      @Doc("The revision of the commit, or the revision that was read if the batch was empty.")
          @JsonSerialize(using = RevisionPlaceholder.Writer.class)
          long revision,
      @JsonSerialize(using = RevisionPlaceholder.Writer.class) long durableRevision,
      @Doc("The number of operations.") @Doc.Example("2") int operations,
      @ArraySchema(
              arraySchema =
                  @Schema(
                      description =
                          "The generated keys, in the order of their puts; omitted if there are"
                              + " none."),
              schema =
                  @Schema(implementation = String.class, example = "log/0000000000000913-000000"))
          @Nullable List<GeneratedKeyJson> generatedKeys) {
    /** Returns the response. The generated keys still lack their revision. */
    static BatchResponse of(
        List<Operation> operations, List<Key> keys, long revision, long durable) {
      return new BatchResponse(
          revision, durable, operations.size(), keys.isEmpty() ? null : GeneratedKeyJson.of(keys));
    }
  }
}

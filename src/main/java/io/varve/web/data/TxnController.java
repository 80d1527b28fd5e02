package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.security.access.Action;
import io.varve.txn.ops.Condition;
import io.varve.txn.ops.ConditionalTxn;
import io.varve.txn.ops.Operation;
import io.varve.txn.ops.OperationResult;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.DataApi;
import io.varve.web.data.TxnRequest.CompareJson;
import io.varve.web.data.TxnRequest.OperationJson;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.data.write.WriteCommand.InNewTransaction;
import io.varve.web.data.write.WriteExecutor;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.PostJson;
import io.varve.web.limits.Upkeep;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.openapi.Idempotent;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import io.varve.web.request.DataCall;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.RequestBody;
import tools.jackson.databind.annotation.JsonSerialize;

/** Runs whole transactions in one request: lists of operations, or a pop. */
@DataApi("Transactions")
record TxnController(
    TransactionOptions options,
    WebLimits limits,
    WriteExecutor writes,
    WorkPools pools,
    InstantSource clock) {
  static final String PATH = "/v1/txn";

  @io.swagger.v3.oas.annotations.Operation(
      summary = "Run a transaction",
      description =
          "Evaluates the conditions and then runs one of two lists of operations, atomically. Reads"
              + " see the writes before them in the list. A list without writes creates no"
              + " revision.")
  @ApiErrors.AtRevision
  @ApiErrors.OfOperations
  @Idempotent
  @ApiResult(
      value = "One of the two lists has run; `succeeded` shows which list.",
      body = TxnResponse.class)
  @PostJson(PATH)
  @DataCall
  void runTransaction(ApiCall call, @RequestBody TxnRequest body) throws IOException {
    List<Condition> conditions =
        TxnRequest.convert("compare", body.compare(), CompareJson::toCondition);
    List<Operation> success = OperationJson.toOperations("success", body.success(), limits, clock);
    List<Operation> failure = OperationJson.toOperations("failure", body.failure(), limits, clock);
    call.admit(() -> Upkeep.isTransaction(conditions, success, failure));
    Caller caller = call.caller();
    pools.runIf(
        call.isLarge(),
        () -> {
          caller.requireConditions(conditions);
          caller.requireOperations(success);
          caller.requireOperations(failure); // both, or a refusal would reveal the conditions
        });
    caller.requireSome(Action.READ); // even for empty lists
    TransactionOptions labeled = options.labelled(FieldValidation.label(body.label()));
    var work = new MeteredTxn(call.budget(), limits, conditions, success, failure);
    writes.run(
        call,
        new InNewTransaction<>(
            labeled,
            call.isLarge() || work.isLarge(),
            body.isDry() ? work::dryRun : work::run,
            (result, revision, durable) -> toResponse(body, result, revision, durable)));
  }

  private static WriteResponse toResponse(
      TxnRequest body, ConditionalTxn.Result result, long revision, long durable) {
    List<@Nullable OperationJson> done = result.succeeded() ? body.success() : body.failure();
    var response =
        new TxnResponse(
            result.succeeded(),
            revision,
            durable,
            ResultJson.of(
                done == null ? List.of() : done,
                result.results(),
                body.isDry() ? ResultJson.BUFFERED : revision));
    return new WriteResponse(HttpStatus.OK.value(), false, response, response.results().size());
  }

  @Schema(description = "The result of a transaction.")
  record TxnResponse(
      @Doc("Whether all conditions held, so that `success` has run.") boolean succeeded,
      @Doc(
              "The revision of the commit, or the revision that was read if the transaction wrote"
                  + " nothing.")
          @JsonSerialize(using = RevisionPlaceholder.Writer.class)
          long revision,
      @JsonSerialize(using = RevisionPlaceholder.Writer.class) long durableRevision,
      @Doc("The results, one per operation of the list that has run.") List<ResultJson> results) {}

  @io.swagger.v3.oas.annotations.Operation(
      summary = "Remove the first entries of a range",
      description =
          "Reads the first entries and deletes them in one commit, so exactly one of several"
              + " callers gets each entry. If the range is empty, no revision is created.")
  @Idempotent
  @ApiResult(value = "The removed entries.", body = PopResponse.class)
  @PostJson("/v1/pop")
  @DataCall
  void popEntries(ApiCall call, @RequestBody TxnRequest.PopJson body) throws IOException {
    List<Operation> pop = List.of(body.toOperation("body", limits));
    call.caller().requireOperations(pop);
    var work = new MeteredTxn(call.budget(), limits, List.of(), pop, List.of());
    writes.run(call, new InNewTransaction<>(options, work.isLarge(), work::run, PopResponse::of));
  }

  @Schema(description = "The entries that a pop has removed.")
  record PopResponse(
      @Doc("The revision of the commit, or the revision that was read if the range was empty.")
          @JsonSerialize(using = RevisionPlaceholder.Writer.class)
          long revision,
      @JsonSerialize(using = RevisionPlaceholder.Writer.class) long durableRevision,
      @Doc("The removed entries, in the order of keys.") List<EntryJson> entries,
      @Nullable Boolean more) {
    static WriteResponse of(ConditionalTxn.Result done, long revision, long durable) {
      var result =
          ResultJson.PopResult.of((OperationResult.Popped) done.results().getFirst(), revision);
      return WriteResponse.ok(new PopResponse(revision, durable, result.entries(), result.more()));
    }
  }
}

package io.varve.web.coordination;

import io.varve.model.api.ErrorCode;
import io.varve.mvcc.coordination.JobId;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.ops.Operation;
import io.varve.txn.ops.OperationResult;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.DataApi;
import io.varve.web.data.StepJson;
import io.varve.web.data.write.SingleOperation;
import io.varve.web.data.write.WriteExecutor;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.http.PostJson;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Idempotent;
import io.varve.web.request.ApiCall;
import io.varve.web.request.DataCall;
import java.io.IOException;
import org.springframework.web.bind.annotation.RequestBody;

/** Adds and removes single jobs, each in a transaction of one operation. */
@DataApi("Locks and queues")
record JobsController(TransactionOptions options, WriteExecutor writes) {

  @io.swagger.v3.oas.annotations.Operation(
      summary = "Add a job",
      description =
          "Adds a job to a queue, which need not exist yet. To add jobs together with other writes,"
              + " use `enqueue` in a transaction.")
  @Idempotent
  @ApiErrors(ErrorCode.VALUE_TOO_LARGE)
  @ApiResult(value = "The job was added.", body = StepJson.Enqueued.class)
  @PostJson("/v1/queues/add")
  @DataCall
  void addJob(ApiCall call, @RequestBody StepJson.Enqueue body) throws IOException {
    run(call, body.toOperation("body"));
  }

  @io.swagger.v3.oas.annotations.Operation(
      summary = "Acknowledge a job",
      description =
          "Removes a job that is done. To commit its results at once, use `acknowledge` in a"
              + " transaction.")
  @Idempotent
  @ApiErrors(ErrorCode.JOB_LOST)
  @ApiResult(value = "The job was removed.", body = StepJson.Done.class)
  @PostJson("/v1/queues/acknowledge")
  @DataCall
  void acknowledgeJob(ApiCall call, @RequestBody StepJson.Acknowledge body) throws IOException {
    run(call, body.toOperation("body"));
  }

  @io.swagger.v3.oas.annotations.Operation(
      summary = "Cancel a job",
      description =
          "Removes a job or a dead letter. A worker that has claimed the job can no longer"
              + " acknowledge it.")
  @Idempotent
  @ApiResult(value = "The job was removed, if it existed.", body = StepJson.Done.class)
  @PostJson("/v1/queues/cancel")
  @DataCall
  void cancelJob(ApiCall call, @RequestBody QueueJson.JobName body) throws IOException {
    boolean onlyIfDead = Boolean.TRUE.equals(body.dead());
    run(call, body.toOperation((queue, id) -> new CoordinationStep.Cancel(queue, id, onlyIfDead)));
  }

  @io.swagger.v3.oas.annotations.Operation(
      summary = "Requeue a dead letter",
      description = "Makes a dead letter ready, with its id and without its attempts.")
  @Idempotent
  @ApiResult(value = "The dead letter was requeued, if it existed.", body = StepJson.Done.class)
  @PostJson("/v1/queues/requeue")
  @DataCall
  void requeueJob(ApiCall call, @RequestBody QueueJson.JobName body) throws IOException {
    run(call, body.toOperation(CoordinationStep.Requeue::new));
  }

  private void run(ApiCall call, Operation operation) throws IOException {
    writes.run(
        call,
        SingleOperation.command(call, options, operation, (result, _, _) -> toResponse(result)));
  }

  private static WriteResponse toResponse(OperationResult result) {
    return WriteResponse.ok(
        result instanceof OperationResult.Enqueued(JobId id)
            ? new StepJson.Enqueued(id.toString())
            : new StepJson.Done(((OperationResult.Coordinated) result).found()));
  }
}

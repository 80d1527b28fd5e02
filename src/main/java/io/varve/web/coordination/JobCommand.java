package io.varve.web.coordination;

import io.varve.txn.WriteView;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.coordination.JobId;
import io.varve.txn.coordination.ResourceName;
import io.varve.txn.ops.ConditionalTxn;
import io.varve.txn.ops.Operation;
import io.varve.txn.ops.OperationResult;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.data.StepJson;
import io.varve.web.data.TxnRequest;
import io.varve.web.data.write.WriteCommand;
import io.varve.web.data.write.WriteResponse;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiRequest;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/** One operation on a job, in a transaction of its own. */
record JobCommand(TransactionOptions options, Operation operation, boolean isLarge)
    implements WriteCommand.InNewTransaction<OperationResult> {

  /** Stands for a text that is not an id, so that it is not found either. */
  private static final JobId NO_JOB = new JobId(0, 0);

  /** Returns the command. Throws {@code FORBIDDEN} unless the caller may run it. */
  static JobCommand of(ApiRequest request, TransactionOptions options, Operation operation) {
    request.caller().requireOperations(List.of(operation));
    return new JobCommand(
        options, operation, WorkPools.isLarge(request.budget(), List.of(operation)));
  }

  static JobCommand of(
      ApiRequest request,
      TransactionOptions options,
      QueueJson.JobName job,
      BiFunction<ResourceName, JobId, CoordinationStep> step) {
    JobId id = Objects.requireNonNullElse(JobId.parse(TxnRequest.required("id", job.id())), NO_JOB);
    return of(
        request,
        options,
        new Operation.Coordinate(step.apply(ResourceName.parse("queue", job.queue()), id)));
  }

  @Override
  public OperationResult execute(WriteView view) {
    return new ConditionalTxn(
            List.of(), List.of(operation), List.of(), new ConditionalTxn.Limits(0, 0))
        .run(view)
        .results()
        .getFirst();
  }

  @Override
  public WriteResponse toResponse(OperationResult result, long revision, long durableRevision) {
    return WriteResponse.ok(
        result instanceof OperationResult.Enqueued(JobId id)
            ? new StepJson.Enqueued(id.toString())
            : new StepJson.Done(((OperationResult.Coordinated) result).found()));
  }
}

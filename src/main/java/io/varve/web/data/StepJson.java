package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.StoreErrors;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.coordination.NewJob;
import io.varve.txn.coordination.Receipt;
import io.varve.txn.ops.Operation;
import io.varve.web.http.FieldValidation;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The operations of a transaction on jobs and locks. */
public final class StepJson {

  private StepJson() {}

  @Schema(name = "Enqueue", description = "A job to add to a queue.")
  public record Enqueue(
      @Doc.Required @Nullable String queue,
      @Doc("The value of the job.") @Doc.Required @Nullable Bytes value,
      @Doc("The content type of the value.") @Schema(maxLength = 255) @Nullable String contentType,
      @Doc("How long after the commit the job becomes ready.") @Doc.Example("PT5M")
          @Nullable String delay,
      @Doc("Adds the job as a dead letter with this error, in place of `delay`.")
          @Doc.Example("The address is unknown.")
          @Nullable String deadLetter) {

    public Operation toOperation(String field) {
      if (delay != null && deadLetter != null) {
        throw StoreErrors.malformed(field + ".delay", "Give delay or deadLetter, not both.");
      }
      return new Operation.Enqueue(
          new NewJob(
              ResourceName.parse(field + ".queue", queue),
              TxnRequest.valueOf(field, value, contentType),
              delay == null
                  ? Duration.ZERO
                  : FieldValidation.duration(field + ".delay", delay, "PT5M"),
              deadLetter));
    }
  }

  @Schema(name = "Acknowledge", description = "The claim of a job that is done.")
  public record Acknowledge(
      @Doc.Required @Nullable String queue, @Doc.Required @Nullable String receipt) {

    public Operation toOperation(String field) {
      return new Operation.Coordinate(
          new CoordinationStep.Acknowledge(
              ResourceName.parse(field + ".queue", queue),
              Receipt.parse(field + ".receipt", receipt)));
    }
  }

  @Schema(name = "Fence", description = "A lock with the token of its holder.")
  public record Fence(@Doc.Required @Nullable String lock, @Doc.Required @Nullable Long token) {

    CoordinationStep.Fence toStep(String field) {
      return new CoordinationStep.Fence(
          ResourceName.parse(field + ".lock", lock), TxnRequest.required(field + ".token", token));
    }
  }

  @Schema(name = "EnqueueResult", description = "The result of adding a job.")
  public record Enqueued(
      @Doc("The id of the job.") @Doc.Example("0000000000000905-000000") String id) {}

  @Schema(name = "StepResult", description = "The result of a step on a job or a lock.")
  public record Done(
      @Doc(
              "Whether the step was taken. Only a cancel or a requeue that finds no job returns"
                  + " false.")
          boolean done) {}
}

package io.varve.web.coordination;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.txn.coordination.Job;
import io.varve.txn.coordination.JobState;
import io.varve.txn.coordination.QueueCounts;
import io.varve.txn.coordination.Queues;
import io.varve.txn.coordination.Redelivery;
import io.varve.web.json.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests and responses of queues. */
final class QueueJson {

  private QueueJson() {}

  @Schema(name = "ClaimRequest", description = "A request for jobs.")
  record Claim(
      @Schema(
              description = "The name of the queue.",
              example = "queues/mail",
              requiredMode = REQUIRED)
          @Nullable String queue,
      @Schema(
              description = "The maximum number of jobs.",
              example = "1",
              minimum = "1",
              maximum = "100",
              defaultValue = "1")
          @Nullable Integer limit,
      @Schema(
              description = "How long the lease lasts without a renewal; 1 s to 365 days.",
              example = "PT30S",
              defaultValue = "PT15S")
          @Nullable String lease,
      @Schema(
              description = "How long the request may wait; at most 20 s.",
              example = "PT0S",
              defaultValue = "PT0S")
          @Nullable String maxWait,
      @Schema(
              description =
                  "A unique id. A request that repeats the id gets the same jobs while their claims"
                      + " last.",
              example = "6f1c2a9e",
              maxLength = 64)
          @Nullable String requestId) {}

  @Schema(name = "ClaimResponse", description = "The claimed jobs.")
  record Claimed(
      @Schema(description = "The jobs; empty if none was ready in time.") List<Item> jobs,
      @Schema(
              description =
                  "The lease began at least this many milliseconds after the request was sent.",
              example = "0")
          long waitedMs) {}

  @Schema(name = "ClaimRenewal", description = "The renewal of a claim.")
  record Renew(
      @Schema(
              description = "The name of the queue.",
              example = "queues/mail",
              requiredMode = REQUIRED)
          @Nullable String queue,
      @Schema(
              description = "The receipt of the claim.",
              example = "0000000000000905-000000.913",
              requiredMode = REQUIRED)
          @Nullable String receipt,
      @Schema(
              description =
                  "A new duration for the lease, from 1 ms. By default, the duration stays.",
              example = "PT30S")
          @Nullable String lease) {}

  @Schema(
      name = "JobFailure",
      description = "A failed attempt. The delay doubles with each failure.")
  record Fail(
      @Schema(
              description = "The name of the queue.",
              example = "queues/mail",
              requiredMode = REQUIRED)
          @Nullable String queue,
      @Schema(
              description = "The receipt of the claim.",
              example = "0000000000000905-000000.913",
              requiredMode = REQUIRED)
          @Nullable String receipt,
      @Schema(
              description = "The reason, of which 1,000 characters are stored.",
              example = "The mail server is down.")
          @Nullable String error,
      @Schema(
              description = "The number of failures after which the job is a dead letter.",
              example = "10",
              minimum = "1",
              defaultValue = "10")
          @Nullable Integer maxAttempts,
      @Schema(
              description = "The delay after the first failure.",
              example = "PT1S",
              defaultValue = "PT1S")
          @Nullable String firstDelay,
      @Schema(
              description = "The longest delay. By default PT5M, or firstDelay if that is longer.",
              example = "PT5M")
          @Nullable String maxDelay) {

    Redelivery toPolicy() {
      Redelivery usual = Redelivery.DEFAULT;
      Duration first = LeaseFields.duration("firstDelay", firstDelay, usual.firstDelay());
      return new Redelivery(
          LeaseFields.count("maxAttempts", maxAttempts, usual.maxAttempts(), Integer.MAX_VALUE),
          first,
          LeaseFields.duration(
              "maxDelay", maxDelay, Collections.max(List.of(first, usual.maxDelay()))));
    }
  }

  @Schema(name = "JobFailureResponse", description = "What has become of a failed job.")
  record Failed(
      @Schema(description = "The new state of the job.", example = "DELAYED") JobState state) {}

  @Schema(
      name = "ClaimRelease",
      description =
          "A claim to end: its `receipt`, or the `requestId` of a request that was given up.")
  record Release(
      @Schema(
              description = "The name of the queue.",
              example = "queues/mail",
              requiredMode = REQUIRED)
          @Nullable String queue,
      @Schema(description = "The receipt of the claim.", example = "0000000000000905-000000.913")
          @Nullable String receipt,
      @Schema(
              description = "Ends the wait of this request, and undoes its claims.",
              example = "6f1c2a9e",
              maxLength = 64)
          @Nullable String requestId,
      @Schema(
              description = "With `receipt`, the time until the job is ready again.",
              example = "PT5S")
          @Nullable String delay,
      @Schema(
              description =
                  "With `receipt`, true if the work has not begun, so that the claim does not count"
                      + " as a delivery.",
              example = "false")
          @Nullable Boolean undelivered) {}

  @Schema(name = "TakeBackRequest", description = "The claims to end: give `id` or `caller`.")
  record TakeBack(
      @Schema(
              description = "The name of the queue.",
              example = "queues/mail",
              requiredMode = REQUIRED)
          @Nullable String queue,
      @Schema(description = "The id of a running job.", example = "0000000000000905-000000")
          @Nullable String id,
      @Schema(
              description = "The id of the caller that has claimed the jobs, as in `/v1/caller`.",
              example = "token:mailer",
              minLength = 1)
          @Nullable String caller) {}

  @Schema(name = "TakeBackResponse", description = "The result of taking back jobs.")
  record TakenBack(
      @Schema(description = "The number of jobs that are ready again.", example = "12")
          long jobs) {}

  @Schema(name = "JobName", description = "A job of a queue.")
  record JobName(
      @Schema(
              description = "The name of the queue.",
              example = "queues/mail",
              requiredMode = REQUIRED)
          @Nullable String queue,
      @Schema(
              description = "The id of the job.",
              example = "0000000000000905-000000",
              requiredMode = REQUIRED)
          @Nullable String id) {}

  @Schema(name = "QueueName", description = "A queue.")
  record QueueName(
      @Schema(
              description = "The name of the queue.",
              example = "queues/mail",
              requiredMode = REQUIRED)
          @Nullable String queue) {}

  @Schema(name = "RequeueAllResponse", description = "The result of requeuing all dead letters.")
  record Requeued(@Schema(description = "The number of jobs.", example = "12") long requeued) {}

  @Schema(name = "QueuedJob", description = "A job or a dead letter.")
  record Item(
      @Schema(description = "The id of the job.", example = "0000000000000905-000000") String id,
      @Schema(
              description = "Names this claim in later calls; only in the response to a claim.",
              example = "0000000000000905-000000.913")
          @Nullable String receipt,
      @Schema(description = "The value of the job.", example = "Ada") Bytes value,
      @Schema(description = "The content type; omitted if there is none.", example = "text/plain")
          @Nullable String contentType,
      @Schema(description = "The state of the job.", example = "RUNNING") JobState state,
      @Schema(
              description =
                  "When the job entered its state; for a delayed job, when the delay ends.",
              example = "2026-11-24T12:00:00.123Z")
          Instant time,
      @Schema(description = "How often the job has been claimed.", example = "1") long deliveries,
      @Schema(description = "How many attempts have failed.", example = "0") long failures,
      @Schema(
              description = "The reason for the last failure; omitted if there is none.",
              example = "The mail server is down.")
          @Nullable String error) {

    /** Returns the job with its value, or nothing if the job has been removed meanwhile. */
    static Stream<Item> of(Queues queues, Job job, @Nullable String receipt) {
      Job.Attempts attempts = job.attempts();
      return Optional.ofNullable(queues.valueOf(job)).stream()
          .map(
              value ->
                  new Item(
                      job.id().toString(),
                      receipt,
                      Bytes.of(value),
                      value.contentType(),
                      job.state(),
                      Instant.ofEpochMilli(job.timeMs()),
                      attempts.deliveries(),
                      attempts.failures(),
                      attempts.error().isEmpty() ? null : attempts.error()));
    }
  }

  @Schema(name = "QueuedJobs", description = "A page of jobs.")
  record Jobs(
      @Schema(description = "The jobs, in the order of their ids.") List<Item> jobs,
      @Schema(
              description = "The `after` of the next page; omitted on the last page.",
              example = "0000000000000905-000000")
          @Nullable String next) {}

  @Schema(name = "QueueStatus", description = "The number of jobs of a queue in each state.")
  record Status(
      @Schema(description = "The name of the queue.", example = "queues/mail") String name,
      @Schema(description = "Jobs that wait for a worker.", example = "12") long ready,
      @Schema(description = "Jobs that are claimed.", example = "4") long running,
      @Schema(description = "Jobs that wait for the end of a delay.", example = "1") long delayed,
      @Schema(description = "Dead letters.", example = "0") long dead,
      @Schema(
              description = "Since when the next job has been ready; omitted if no job is ready.",
              example = "2026-11-24T12:00:00.123Z")
          @Nullable Instant oldest) {

    static Status of(Queues.Status queue) {
      QueueCounts counts = queue.counts();
      return new Status(
          queue.name().text(),
          counts.ready(),
          counts.running(),
          counts.delayed(),
          counts.dead(),
          queue.oldest());
    }
  }

  @Schema(name = "QueuePage", description = "A page of queues.")
  record Listing(
      @Schema(description = "The queues, in the order of their names.") List<Status> queues,
      @Schema(
              description = "The `after` of the next page; omitted on the last page.",
              example = "queues/mail")
          @Nullable String next) {}
}

package io.varve.web.coordination;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.mvcc.coordination.Job;
import io.varve.mvcc.coordination.JobId;
import io.varve.mvcc.coordination.JobState;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.coordination.Granted;
import io.varve.txn.coordination.Queues;
import io.varve.txn.coordination.Receipt;
import io.varve.web.auth.DataApi;
import io.varve.web.data.TxnRequest;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.limits.WebLimits;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.request.ApiCall;
import io.varve.web.request.DataCall;
import io.varve.web.request.ServedBy;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.springframework.web.bind.annotation.RequestBody;

/** Claims jobs, ends claims without a result, and lists queues and jobs. */
@DataApi("Locks and queues")
record QueuesController(
    MvccTransactionManager transactions, CoordinationCalls calls, WebLimits limits) {

  private static final int MAX_CLAIMED_JOBS = 100;

  @Operation(
      summary = "Claim jobs",
      description =
          "Returns the first ready jobs, and hides them from other workers for the time of the"
              + " lease. If no job is ready, the request waits up to `maxWait`. A job whose lease"
              + " expires is delivered again.")
  @ApiErrors({ErrorCode.CALL_FINISHED, ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(value = "The claimed jobs.", body = QueueJson.Claimed.class)
  @ServedBy(forwarding = ServedBy.Forwarding.WAITING)
  @PostJson("/v1/queues/claim")
  @DataCall
  void claimJobs(ApiCall call, @RequestBody QueueJson.Claim body) throws IOException {
    ResourceName queue = CoordinationCalls.writable(call, "queue", body.queue());
    Queues queues = queues();
    long bodyBytes = call.budget().bytes();
    Granted<List<Queues.Claim>> granted =
        queues.claim(
            calls.leaseRequest(call, queue, body.requestId(), "", body.lease(), body.maxWait()),
            LeaseFields.count("limit", body.limit(), 1, MAX_CLAIMED_JOBS),
            limits.pageBytes(),
            bytes -> call.budget().resize(bodyBytes + bytes));
    if (granted == null) {
      calls.send(call, new QueueJson.Claimed(List.of(), 0));
      return;
    }
    List<QueueJson.Item> jobs =
        granted.result().stream()
            .flatMap(claim -> QueueJson.Item.of(queues, claim.job(), claim.receipt().toString()))
            .toList();
    calls.send(call, new QueueJson.Claimed(jobs, granted.waited().toMillis()));
  }

  @Operation(summary = "Renew a claim", description = "Starts the lease of a claim anew.")
  @ApiErrors({ErrorCode.JOB_LOST, ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(value = "The claim was renewed.", body = CoordinationCalls.Renewed.class)
  @PostJson("/v1/queues/renew")
  @DataCall
  void renewClaim(ApiCall call, @RequestBody QueueJson.Renew body) throws IOException {
    ResourceName queue = CoordinationCalls.writable(call, "queue", body.queue());
    queues()
        .renew(
            queue,
            Receipt.parse("receipt", body.receipt()),
            LeaseFields.renewedLease(body.lease()));
    calls.send(call, new CoordinationCalls.Renewed(true));
  }

  @Operation(
      summary = "Report a failed attempt",
      description =
          "Ends a claim. The job returns after a delay, or becomes a dead letter after its last"
              + " attempt.")
  @ApiErrors({ErrorCode.JOB_LOST, ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(value = "The failure was counted.", body = QueueJson.Failed.class)
  @PostJson("/v1/queues/fail")
  @DataCall
  void failJob(ApiCall call, @RequestBody QueueJson.Fail body) throws IOException {
    ResourceName queue = CoordinationCalls.writable(call, "queue", body.queue());
    JobState state =
        queues()
            .fail(
                queue,
                Receipt.parse("receipt", body.receipt()),
                Objects.requireNonNullElse(body.error(), ""),
                body.toPolicy());
    calls.send(call, new QueueJson.Failed(state));
  }

  @Operation(summary = "Release a job", description = "Ends a claim without counting a failure.")
  @ApiErrors({ErrorCode.JOB_LOST, ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(value = "The claim has ended.", body = CoordinationCalls.Released.class)
  @PostJson("/v1/queues/release")
  @DataCall
  void releaseJob(ApiCall call, @RequestBody QueueJson.Release body) throws IOException {
    ResourceName queue = CoordinationCalls.writable(call, "queue", body.queue());
    TxnRequest.requireOne("body", "receipt and requestId", body.receipt(), body.requestId());
    boolean wasHeld = true;
    if (body.requestId() == null) {
      queues()
          .release(
              queue,
              Receipt.parse("receipt", body.receipt()),
              LeaseFields.duration("delay", body.delay(), Duration.ZERO),
              Boolean.TRUE.equals(body.undelivered()));
    } else if (body.delay() == null) {
      wasHeld = queues().withdraw(queue, LeaseFields.requestId(call, body.requestId()));
    } else {
      throw StoreErrors.malformed("delay", "A delay needs the receipt of the claim.");
    }
    calls.send(call, new CoordinationCalls.Released(wasHeld));
  }

  @Operation(
      summary = "Take back running jobs",
      description =
          "Makes a running job ready again, or all jobs that a caller has claimed, without a"
              + " receipt and without counting a failure. Their workers can no longer acknowledge"
              + " them.")
  @ApiErrors({ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(value = "The claims have ended, if there were any.", body = QueueJson.TakenBack.class)
  @ServedBy(forwarding = ServedBy.Forwarding.LONG)
  @PostJson("/v1/queues/take-back")
  @DataCall
  void takeBackJobs(ApiCall call, @RequestBody QueueJson.TakeBack body) throws IOException {
    ResourceName queue = CoordinationCalls.writable(call, "queue", body.queue());
    TxnRequest.requireOne("body", "id and caller", body.id(), body.caller());
    String named = Objects.requireNonNullElse(body.id(), body.caller());
    long jobs;
    if (body.id() != null) {
      JobId id = JobId.parse(named);
      jobs = id != null && queues().takeBack(queue, id) ? 1 : 0;
    } else if (named.contains(":")) {
      jobs = queues().takeBackAll(queue, named);
    } else {
      throw StoreErrors.malformed("caller", "Give the id of a caller, such as token:mailer.");
    }
    if (jobs > 0) {
      call.caller().auditChange();
      call.caller().audit("queue", queue);
      call.caller().audit(body.id() == null ? "caller" : "id", named);
    }
    calls.send(call, new QueueJson.TakenBack(jobs));
  }

  @Operation(
      summary = "Requeue all dead letters",
      description = "Makes all dead letters of a queue ready, in several commits.")
  @ApiErrors({ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(value = "The dead letters were requeued.", body = QueueJson.Requeued.class)
  @ServedBy(forwarding = ServedBy.Forwarding.LONG)
  @PostJson("/v1/queues/requeue-all")
  @DataCall
  void requeueAllJobs(ApiCall call, @RequestBody QueueJson.QueueName body) throws IOException {
    ResourceName queue = CoordinationCalls.writable(call, "queue", body.queue());
    calls.send(call, new QueueJson.Requeued(queues().requeueAll(queue)));
  }

  @Operation(
      summary = "List the queues",
      description =
          "Lists the queues that have a job or a dead letter, and that the caller may read.")
  @CoordinationCalls.ListParameters
  @ApiResult(value = "A page of queues.", body = QueueJson.Listing.class)
  @GetJson("/v1/queues")
  void listQueues(ApiCall call) throws IOException {
    CoordinationCalls.Page<Queues.Status> page = calls.list(call, queues()::list);
    calls.send(
        call,
        new QueueJson.Listing(
            page.items().stream().map(QueueJson.Status::of).toList(),
            page.last() == null ? null : page.last().name().text()));
  }

  @Operation(
      summary = "List the jobs of a queue",
      description =
          "Lists jobs or dead letters without claiming them. A job that changes its state meanwhile"
              + " may be missing.")
  @Parameter(
      name = "queue",
      description = "The name of the queue.",
      example = "queues/mail",
      required = true)
  @Parameter(
      name = "dead",
      description = "Lists the dead letters in place of the other jobs.",
      schema = @Schema(type = "boolean"),
      example = "false")
  @Parameter(
      name = "after",
      description = "Only jobs after this id. To continue a list, pass its `next`.",
      example = "0000000000000905-000000")
  @Parameter(
      name = "limit",
      description = "The maximum number of items.",
      schema =
          @Schema(
              type = "integer",
              format = "int32",
              minimum = "1",
              maximum = "1000",
              defaultValue = "100"),
      example = "50")
  @ApiResult(value = "A page of jobs.", body = QueueJson.Jobs.class)
  @GetJson("/v1/queues/jobs")
  void listJobs(ApiCall call) throws IOException {
    ResourceName queue = ResourceName.parse("queue", call.query().text("queue"));
    call.caller().require(Action.READ, queue.key());
    String last = call.query().text("after");
    JobId after = last == null ? null : JobId.parse(last);
    if (last != null && after == null) {
      throw StoreErrors.malformed("after", "This must be the id of a job.");
    }
    EnumSet<JobState> dead = EnumSet.of(JobState.DEAD);
    Set<JobState> states = call.query().flag("dead") ? dead : EnumSet.complementOf(dead);
    int limit = CoordinationCalls.limit(call);
    Queues queues = queues();
    List<Job> found = calls.scan(() -> queues.jobs(queue, states, after, limit + 1));
    List<Job> page = Queues.upTo(limits.pageBytes(), found.stream().limit(limit).toList());
    call.budget()
        .add(page.stream().mapToLong(job -> CoordinationCalls.ITEM_BYTES + job.valueBytes()).sum());
    List<QueueJson.Item> jobs =
        calls.scan(
            () -> page.stream().flatMap(job -> QueueJson.Item.of(queues, job, null)).toList());
    calls.send(
        call,
        new QueueJson.Jobs(
            jobs, page.size() < found.size() ? page.getLast().id().toString() : null));
  }

  private Queues queues() {
    return transactions.coordinator().queues();
  }
}

package io.varve.web.data;

import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.Durability;
import io.varve.model.ErrorCode;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreException;
import io.varve.model.TransactionErrors;
import io.varve.mvcc.schema.IdempotencyTable;
import io.varve.security.access.Action;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import io.varve.txn.Executed;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.WriteView;
import io.varve.txn.append.GeneratedKeys;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.http.EntityTags;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.idempotency.CallId;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.idempotency.RequestFingerprint;
import io.varve.web.json.BudgetedJsonWriter;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs writes and sends their responses. A write with an idempotency key or a {@link CallId} runs
 * once, however often it is sent.
 */
@Component
public final class WriteExecutor {
  private static final Logger log = LoggerFactory.getLogger(WriteExecutor.class);

  private static final Set<ErrorCode> REFUSALS_BY_STATE =
      EnumSet.of(
          ErrorCode.PRECONDITION_FAILED,
          ErrorCode.NOT_A_NUMBER,
          ErrorCode.NUMBER_OUT_OF_RANGE,
          ErrorCode.TRANSACTION_CONFLICT);

  private final StoreManager stores;
  private final WebLimits limits;
  private final Bulkheads bulkheads;
  private final WorkPools pools;
  private final TransactionTracer spans;
  private final RevisionHeaders headers;
  private final ProblemWriter problems;
  private final ObjectWriter writer;

  WriteExecutor(
      StoreManager stores,
      WebLimits limits,
      Bulkheads bulkheads,
      WorkPools pools,
      TransactionTracer spans,
      RevisionHeaders headers,
      ProblemWriter problems,
      JsonMapper json) {
    this.stores = stores;
    this.limits = limits;
    this.bulkheads = bulkheads;
    this.pools = pools;
    this.spans = spans;
    this.headers = headers;
    this.problems = problems;
    this.writer = NdjsonOutput.writer(json);
  }

  /**
   * Runs a write in a session, and stores the records from {@code records} with the commit.
   *
   * @param <T> the result of the write
   */
  public interface Execution<T> {
    Executed<T> run(StoreSession session, Function<Executed<T>, List<IdempotencyRecord>> records);
  }

  /**
   * Creates the response to a write.
   *
   * @param <T> the result of the write
   */
  public interface ResponseFactory<T> {
    /** Returns the response. Both revisions may be {@link RevisionPlaceholder#VALUE}. */
    WriteResponse create(T result, long revision, long durableRevision);
  }

  /**
   * A response to a write.
   *
   * @param status the HTTP status
   * @param hasEtag whether its revision is the ETag of an entry
   * @param body the body, which is written as JSON
   */
  public record WriteResponse(int status, boolean hasEtag, Object body) {
    /** Returns a response with status 200 and without an ETag. */
    public static WriteResponse ok(Object body) {
      return new WriteResponse(200, false, body);
    }
  }

  /** Runs {@code work} in a new transaction, on the thread of the request, and responds. */
  <T> void run(
      ApiRequest request,
      HttpServletResponse response,
      TransactionOptions options,
      Function<WriteView, T> work,
      ResponseFactory<T> responseFactory)
      throws IOException {
    run(request, response, options, work, responseFactory, false);
  }

  /** Runs {@code work} in a new transaction, on a pool if {@code isLarge}, and responds. */
  <T> void run(
      ApiRequest request,
      HttpServletResponse response,
      TransactionOptions options,
      Function<WriteView, T> work,
      ResponseFactory<T> responseFactory,
      boolean isLarge)
      throws IOException {
    TransactionOptions attributed = options.attributedTo(request.attribution());
    Function<WriteView, T> withRevisionHeader =
        view -> {
          headers.set(response, view.readRevision());
          return work.apply(view);
        };
    run(
        request,
        response,
        (session, recorded) ->
            isLarge
                ? pools.write(
                    () -> session.transactions().execute(attributed, withRevisionHeader, recorded))
                : session
                    .transactions()
                    .execute(attributed, withRevisionHeader, recorded, standIn(request, response)),
        responseFactory);
  }

  /**
   * Returns what responds in place of the request's thread while that is stuck in a sync (ADR 25).
   */
  public Runnable standIn(ApiRequest request, HttpServletResponse response) {
    return () -> problems.sendUnknownOutcome(request, response);
  }

  /**
   * Runs the write that a request asks for, unless it ran before, and responds. The body of the
   * request must have been read.
   */
  public <T> void run(
      ApiRequest request,
      HttpServletResponse response,
      Execution<T> execution,
      ResponseFactory<T> responseFactory)
      throws IOException {
    runOnce(request, response, execution, responseFactory, false);
  }

  /** Runs the commit of an open transaction, which a full table of records does not refuse. */
  public <T> void commit(
      ApiRequest request,
      HttpServletResponse response,
      Execution<T> execution,
      ResponseFactory<T> responseFactory)
      throws IOException {
    runOnce(request, response, execution, responseFactory, true);
  }

  private <T> void runOnce(
      ApiRequest request,
      HttpServletResponse response,
      Execution<T> execution,
      ResponseFactory<T> responseFactory,
      boolean isCommit)
      throws IOException {
    // One session throughout: a key that is claimed in one store must not run a write in another.
    StoreSession session = stores.current();
    String callerId = request.caller().principal().id();
    CallId call = CallId.of(request);
    IdempotencyId id =
        call == null ? IdempotencyKey.of(request, callerId) : call.recordId(callerId);
    if (id == null) {
      respond(request, response, responseFactory, write(session, execution, _ -> List.of()));
      return;
    }
    var recorder = new ResponseRecorder<>(session, id, call, request, responseFactory);
    CommittedIdempotencyRecord recorded;
    Executed<T> done = null;
    try (IdempotentRequests.Claim claim = session.idempotentRequests().claim(id)) {
      recorded = call == null ? claim.stored() : recordOf(call, claim.stored(), session);
      if (recorded == null && !request.caller().principal().allowsSome(Action.WRITE)) {
        // A call that cannot write is safe to repeat, and its record would be a commit.
        done = write(session, execution, _ -> List.of());
      } else if (recorded == null) {
        IdempotencyTable table = session.store().idempotency();
        done =
            call == null
                ? runKeyed(execution, recorder, RecordAdmission.ofKey(table, callerId, isCommit))
                : runNumbered(
                    execution,
                    recorder,
                    RecordAdmission.ofSlot(table, callerId, claim.stored(), isCommit));
      }
    } // the response may take as long as the client does
    if (recorded != null) {
      replay(response, recorded, recorder);
    } else if (done != null) {
      respond(request, response, recorder, done);
    }
  }

  /**
   * Returns the record of a call that has run, or null if the call is new. Throws if that cannot be
   * told, so that a duplicate never runs.
   *
   * @param latest the record of the call's slot, or null
   */
  private @Nullable CommittedIdempotencyRecord recordOf(
      CallId call, @Nullable CommittedIdempotencyRecord latest, StoreSession session) {
    long sequence =
        latest == null
            ? -1
            : RequestFingerprint.sequenceIn(StoredResponse.decode(latest).fingerprint());
    if (!call.client().store().equals(session.store().storeId())) {
      StoreException refusal =
          TransactionErrors.clientOfAnotherStore(session.idempotentRequests().storeAgeMs());
      throw sequence < call.sequence() ? refusal : refusal.withUnknownOutcome();
    }
    if (sequence > call.sequence()) {
      throw TransactionErrors.callSuperseded(call.sequence(), sequence);
    }
    if (sequence == call.sequence()) {
      return latest;
    }
    call.requireUnexpired(session.store().idempotency().timeMs(), limits.idempotencyTtl());
    return null;
  }

  /** Runs a write with a key. Over the limit, only a commit that writes stores its response. */
  private <T> Executed<T> runKeyed(
      Execution<T> execution, ResponseRecorder<T> recorder, RecordAdmission admission) {
    Executed<T> done =
        write(
            recorder.session,
            execution,
            pending ->
                admission.isOverLimit() && !pending.wrote()
                    ? List.of()
                    : recorder.toRecords(pending, admission));
    if (recorder.last == null && !admission.isOverLimit()) { // done before, without this key
      recordEarlierCommit(recorder, done, admission);
    }
    return done;
  }

  /**
   * Runs a call of a slot. If the state of the keys refuses the call, that is recorded too, because
   * a duplicate that arrives later might succeed, after the client has reported that nothing was
   * written.
   */
  private <T> Executed<T> runNumbered(
      Execution<T> execution, ResponseRecorder<T> recorder, RecordAdmission admission) {
    try {
      return write(recorder.session, execution, pending -> recorder.toRecords(pending, admission));
    } catch (StoreException e) {
      boolean hasEndedTransaction = e.context().containsKey("state");
      if (REFUSALS_BY_STATE.contains(e.code()) && !hasEndedTransaction) {
        admission.requireCapacityForRefusal();
        commitAlone(recorder.session, admission.charge(recorder.toRecordsOfRefusal()));
      }
      throw e;
    }
  }

  /** Stores idempotency records in a commit without writes. */
  private void commitAlone(StoreSession session, List<IdempotencyRecord> records) {
    var _ =
        bulkheads.write(
            () ->
                session
                    .transactions()
                    .execute(TransactionOptions.DEFAULTS, _ -> true, _ -> records));
  }

  /** Runs a write. Its span does not include the wait for a permit. */
  private <T> Executed<T> write(
      StoreSession session,
      Execution<T> execution,
      Function<Executed<T>, List<IdempotencyRecord>> records) {
    return bulkheads.write(() -> spans.observe(() -> execution.run(session, records)));
  }

  /**
   * Stores the response to a write that was done before, in a commit of its own, so that the key
   * cannot be used for another request. If the store takes no writes, the response is still right,
   * and a retry finds it again by the transaction.
   */
  private <T> void recordEarlierCommit(
      ResponseRecorder<T> recorder, Executed<T> done, RecordAdmission admission) {
    try {
      commitAlone(recorder.session, recorder.toRecordsAfterCommit(done, admission));
    } catch (StoreException e) {
      log.warn(
          "Cannot store the idempotency record of a committed transaction; a retry of the commit"
              + " still gets the same response. {}",
          e.getMessage());
    }
  }

  /** Creates the response that is stored with a commit, and remembers the last one. */
  private final class ResponseRecorder<T> {
    private final StoreSession session;
    private final IdempotencyId id;
    private final Duration keep;
    private final RequestFingerprint fingerprint;
    private final ByteBudget.Share share;
    private final ResponseFactory<T> responseFactory;
    private @Nullable StoredResponse last;

    ResponseRecorder(
        StoreSession session,
        IdempotencyId id,
        @Nullable CallId call,
        ApiRequest request,
        ResponseFactory<T> responseFactory) {
      this.session = session;
      this.id = id;
      this.keep =
          call == null ? limits.idempotencyTtl() : call.keep(session.store().clock().millis());
      this.fingerprint =
          call == null ? RequestFingerprint.of(request) : RequestFingerprint.of(call);
      this.share = request.budget();
      this.responseFactory = responseFactory;
    }

    List<IdempotencyRecord> toRecords(Executed<T> pending, RecordAdmission admission) {
      long read = pending.wrote() ? 0 : pending.revision().value();
      long revision = pending.wrote() ? RevisionPlaceholder.VALUE : read;
      long durable =
          session.store().durability() == Durability.SYNC_ON_COMMIT
              ? revision
              : session.store().durable().value();
      WriteResponse response = responseFactory.create(pending.result(), revision, durable);
      return toRecords(response, out -> writer.writeValue(out, response.body()), read, admission);
    }

    /** Creates the response to what an earlier commit did: all its revisions are known. */
    List<IdempotencyRecord> toRecordsAfterCommit(Executed<T> done, RecordAdmission admission) {
      long revision = done.revision().value();
      long durable = session.store().durable().value();
      WriteResponse response = responseFactory.create(done.result(), revision, durable);
      return toRecords(response, body(response, done), revision, admission);
    }

    private List<IdempotencyRecord> toRecords(
        WriteResponse response,
        BudgetedJsonWriter.Content body,
        long read,
        RecordAdmission admission) {
      byte[] template = StoredResponse.template(body, this::reserve);
      StoredResponse stored =
          template == null || !admission.admitsBody(template.length)
              ? StoredResponse.gone(read, fingerprint.bytes())
              : new StoredResponse(
                  response.status(), response.hasEtag(), read, fingerprint.bytes(), template);
      last = stored;
      return admission.charge(stored.toRecords(id, keep));
    }

    List<IdempotencyRecord> toRecordsOfRefusal() {
      return StoredResponse.refused(fingerprint.bytes()).toRecords(id, keep);
    }

    private void reserve(long templateBytes) {
      share.add(StoredResponse.COPIES * templateBytes);
    }
  }

  private void replay(
      HttpServletResponse response,
      CommittedIdempotencyRecord recorded,
      ResponseRecorder<?> recorder)
      throws IOException {
    StoredResponse stored =
        StoredResponse.replay(
            recorded, recorder.fingerprint, recorder.session.store().idempotency()::find);
    if (stored.isLarge()) {
      recorder.reserve(stored.template().length);
    }
    response.setHeader(IdempotencyKey.REPLAYED, "true");
    List<Key> generated = GeneratedKeys.storedWith(recorder.session.store(), recorded);
    send(response, stored, stored.revision(recorded.revision()), generated);
  }

  private void send(
      HttpServletResponse response, StoredResponse stored, long revision, List<Key> generated)
      throws IOException {
    byte[] body = RevisionPlaceholder.fill(stored.template(), revision, generated);
    setHeaders(response, stored.status(), stored.hasEtag(), new Revision(revision));
    response.setContentLength(body.length);
    response.getOutputStream().write(body);
  }

  private <T> void respond(
      ApiRequest request,
      HttpServletResponse response,
      ResponseRecorder<T> recorder,
      Executed<T> done)
      throws IOException {
    if (recorder.last == null || recorder.last.isGone()) { // done before, or too long to be stored
      respond(request, response, recorder.responseFactory, done);
    } else {
      send(response, recorder.last, done.revision().value(), done.generatedKeys());
    }
  }

  /**
   * Writes a response. A large one is serialized on a pool: the share of the request tells, since
   * it includes what was read.
   */
  private <T> void respond(
      ApiRequest request,
      HttpServletResponse response,
      ResponseFactory<T> responseFactory,
      Executed<T> done)
      throws IOException {
    ByteBudget.Share share = request.budget();
    long durable = stores.durable().value();
    WriteResponse result = responseFactory.create(done.result(), done.revision().value(), durable);
    BudgetedJsonWriter body =
        share.bytes() > WorkPools.LARGE_BYTES
            ? pools.next(() -> BudgetedJsonWriter.of(share, body(result, done)))
            : null;
    setHeaders(response, result.status(), result.hasEtag(), done.revision());
    if (body == null) {
      writer.writeValue(withGeneratedKeys(response.getOutputStream(), done), result.body());
    } else {
      body.sendAsBody(response);
    }
  }

  private BudgetedJsonWriter.Content body(WriteResponse response, Executed<?> done) {
    return out -> writer.writeValue(withGeneratedKeys(out, done), response.body());
  }

  private static OutputStream withGeneratedKeys(OutputStream out, Executed<?> done) {
    List<Key> keys = done.generatedKeys();
    return keys.isEmpty() ? out : RevisionPlaceholder.filling(out, done.revision().value(), keys);
  }

  private void setHeaders(
      HttpServletResponse response, int status, boolean tagged, Revision revision) {
    response.setStatus(status);
    headers.set(response, revision);
    if (tagged) {
      response.setHeader(HttpHeaders.ETAG, EntityTags.of(stores.storeId(), revision));
    }
    response.setContentType(MediaType.APPLICATION_JSON_VALUE);
  }
}

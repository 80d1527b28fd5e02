package io.varve.web.data.write;

import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyErrors;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.Executed;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.Pending;
import io.varve.txn.Requester;
import io.varve.txn.WriteView;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.data.write.ResponseRecorder.Request;
import io.varve.web.http.EntityTags;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.idempotency.CallId;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.idempotency.RequestFingerprint;
import io.varve.web.json.BudgetedJsonWriter;
import io.varve.web.limits.Bulkhead;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiCall;
import java.io.IOException;
import java.time.InstantSource;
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

/**
 * Runs writes and sends their responses. A write with an idempotency key or a {@link CallId} runs
 * once, however often it is sent. Thread-safe.
 */
@Component
public record WriteExecutor(
    MvccTransactionManager transactions,
    WebLimits limits,
    Bulkheads bulkheads,
    WorkPools pools,
    TransactionTracer spans,
    RevisionHeaders headers,
    ObjectWriter writer,
    InstantSource clock) {
  private static final Logger log = LoggerFactory.getLogger(WriteExecutor.class);

  private static final Set<ErrorCode> REFUSALS_BY_STATE =
      EnumSet.of(
          ErrorCode.PRECONDITION_FAILED,
          ErrorCode.NOT_A_NUMBER,
          ErrorCode.NUMBER_OUT_OF_RANGE,
          ErrorCode.TRANSACTION_CONFLICT);

  /**
   * Runs {@code command}, unless it ran before, and responds. The request's body must have been
   * read.
   */
  public <T> void run(ApiCall call, WriteCommand<T> command) throws IOException {
    new Write<>(call, command).run();
  }

  /** One write, from the claim of its idempotency record to its response. */
  private final class Write<T> implements Requester<T> {
    private final ApiCall call;

    private final WriteCommand<T> command;
    private final @Nullable Attribution attribution;

    private final IdempotentRequests requests;

    /** Records the response; null if the response is not stored. */
    private @Nullable ResponseRecorder<T> recorder;

    Write(ApiCall call, WriteCommand<T> command) {
      this.call = call;

      this.command = command;
      this.attribution = call.attribution();
      this.requests = transactions.idempotentRequests();
    }

    void run() throws IOException {
      Request recorded = Request.of(call, limits.idempotencyTtl(), clock);
      if (recorded == null) {
        respondTo(commit());
        return;
      }
      CallId callId = recorded.callId();
      CommittedIdempotencyRecord earlier;
      Pending<Executed<T>> commit = null;
      IdempotentRequests.Claim claim = requests.claim(recorded.id());
      try {
        earlier = callId == null ? claim.stored() : recordOf(callId, claim.stored());
        if (earlier == null) {
          commit = commitOnce(recorded, claim.stored()).andFinally(claim::close);
        }
      } finally {
        if (commit == null) {
          claim.close(); // the response may take as long as the client does
        }
      }
      if (earlier != null) {
        replay(recorded, earlier);
      } else if (commit != null) {
        respondTo(commit);
      }
    }

    private void respondTo(Pending<Executed<T>> commit) throws IOException {
      if (commit.isSettled()) {
        respond(commit.await());
      } else {
        call.defer(commit::whenSettled, () -> respond(commit.await()));
      }
    }

    /**
     * Returns the record of a call that has run, or null if the call is new. Throws if it is
     * unknown whether the call has run, so that a duplicate never runs.
     *
     * @param latest the record of the call's slot, or null
     */
    private @Nullable CommittedIdempotencyRecord recordOf(
        CallId callId, @Nullable CommittedIdempotencyRecord latest) {
      long sequence =
          latest == null
              ? -1
              : RequestFingerprint.sequenceIn(StoredResponse.decode(latest).fingerprint());
      if (!callId.client().store().equals(transactions.storeId())) {
        StoreException refusal = IdempotencyErrors.clientOfAnotherStore(requests.storeAgeMs());
        throw sequence < callId.sequence() ? refusal : refusal.withUnknownOutcome();
      }
      if (!callId.client().allows(call.caller().principal().id())) {
        throw IdempotencyErrors.clientOfAnotherCaller();
      }
      if (sequence > callId.sequence()) {
        throw IdempotencyErrors.callSuperseded(callId.sequence(), sequence);
      }
      if (sequence == callId.sequence()) {
        return latest;
      }
      callId.requireUnexpired(requests.table().timeMs(), limits.idempotencyTtl());
      return null;
    }

    /** Commits a write that has not run yet. {@code latest} is the record of its slot, or null. */
    private Pending<Executed<T>> commitOnce(
        Request recorded, @Nullable CommittedIdempotencyRecord latest) {
      if (!call.caller().principal().allowsSome(Action.WRITE)) {
        // A call that cannot write is safe to repeat, and its record would be a commit.
        return commit();
      }
      var responses = new ResponseRecorder<>(transactions, writer, command, recorded, latest);
      recorder = responses;
      if (recorded.callId() != null) {
        return commitInSlot(responses);
      }
      return commit()
          .then(
              pending -> {
                Executed<T> done = pending.await();
                if (responses.lacksRecord()) {
                  recordEarlierCommit(responses, done);
                }
                return done;
              });
    }

    /**
     * Commits a call of a slot. If the call is refused because of the state of the keys, the
     * refusal is recorded too, because a duplicate that arrives later might succeed, after the
     * client has reported that nothing was written.
     */
    private Pending<Executed<T>> commitInSlot(ResponseRecorder<T> responses) {
      try {
        return commit();
      } catch (StoreException e) {
        boolean hasEndedTransaction = e.context().containsKey("state");
        if (REFUSALS_BY_STATE.contains(e.code()) && !hasEndedTransaction) {
          commitAlone(responses.toRecordsOfRefusal());
        }
        throw e;
      }
    }

    /**
     * Waits for a permit, and commits. Only a call that may be deferred returns before the log has
     * the commit.
     */
    private Pending<Executed<T>> commit() {
      if (call.mayDefer() && command instanceof WriteCommand.InNewTransaction<T> write) {
        Bulkhead.Permit permit = bulkheads.enterWrite();
        try {
          return transactions
              .submit(optionsOf(write), workOf(write), this)
              .andFinally(permit::close);
        } catch (RuntimeException | Error e) {
          permit.close();
          throw e;
        }
      }
      return Pending.of(
          call.inTurn(
              () ->
                  bulkheads.write(
                      () ->
                          spans.observe(
                              () -> command.isLarge() ? pools.write(this::execute) : execute()))));
    }

    private Executed<T> execute() {
      return switch (command) {
        case WriteCommand.OfOpenTransaction<T> open ->
            open.commit(transactions.interactive(), this);
        case WriteCommand.InNewTransaction<T> write ->
            transactions.execute(optionsOf(write), workOf(write), this);
      };
    }

    private TransactionOptions optionsOf(WriteCommand.InNewTransaction<T> write) {
      return write.options().attributedTo(attribution);
    }

    private Function<WriteView, T> workOf(WriteCommand.InNewTransaction<T> write) {
      return view -> {
        headers.set(call, view.readRevision()); // so that an error has it too
        return write.work().apply(view);
      };
    }

    @Override
    public List<IdempotencyRecord> records(Executed<T> pending) {
      return recorder == null ? List.of() : recorder.toRecords(pending);
    }

    /**
     * Stores the response to a write that was done before, in a commit of its own, so that the key
     * cannot be used for another request. If the store accepts no writes, the response is still
     * correct, and a retry finds the outcome through the transaction.
     */
    private void recordEarlierCommit(ResponseRecorder<T> responses, Executed<T> done) {
      try {
        commitAlone(responses.toRecordsAfterCommit(done));
      } catch (StoreException e) {
        log.warn(
            "Cannot store the idempotency record of a committed transaction; a retry of the commit"
                + " still gets the same response. {}",
            e.getMessage());
      }
    }

    /** Stores idempotency records in a commit without writes. */
    private void commitAlone(List<IdempotencyRecord> records) {
      var _ =
          bulkheads.write(
              () -> transactions.execute(TransactionOptions.DEFAULTS, _ -> true, _ -> records));
    }

    private void respond(Executed<T> done) throws IOException {
      StoredResponse stored = recorder == null ? null : recorder.last();
      if (stored == null || stored.isGone()) { // not recorded, or too long to be stored
        send(done);
      } else {
        sendStored(stored, done.revision().value(), done.generatedKeys());
      }
    }

    private void replay(Request recorded, CommittedIdempotencyRecord earlier) throws IOException {
      StoredResponse stored =
          StoredResponse.replay(earlier, recorded.fingerprint(), requests.table()::find);
      if (stored.isLarge()) {
        recorded.reserve(stored.template().length);
      }
      call.setHeader(IdempotencyKey.REPLAYED, "true");
      List<Key> generated = requests.generatedKeys(earlier);
      sendStored(stored, stored.revision(earlier.revision()), generated);
    }

    /**
     * Sends the response of the command. A large response is serialized on a pool. Its size is
     * estimated from the request's heap share, which includes the data that was read.
     */
    private void send(Executed<T> done) throws IOException {
      ByteBudget.Share share = call.budget();
      WriteResponse result =
          command.toResponse(
              done.result(), done.revision().value(), transactions.durable().value());
      BudgetedJsonWriter body =
          share.bytes() > WorkPools.LARGE_BYTES
              ? pools.next(() -> BudgetedJsonWriter.of(share, result.json(writer, done)))
              : null;
      setHeaders(result.status(), result.hasEtag(), done.revision());
      if (body == null) {
        result.json(writer, done).writeTo(call.respond(MediaType.APPLICATION_JSON_VALUE, -1));
      } else {
        body.sendAsBody(call, MediaType.APPLICATION_JSON_VALUE);
      }
    }

    /** Sends a stored response, with its revision and its generated keys filled in. */
    private void sendStored(StoredResponse stored, long revision, List<Key> generated)
        throws IOException {
      byte[] body = RevisionPlaceholder.fill(stored.template(), revision, generated);
      setHeaders(stored.status(), stored.hasEtag(), new Revision(revision));
      call.respond(MediaType.APPLICATION_JSON_VALUE, body.length).write(body);
    }

    private void setHeaders(int status, boolean tagged, Revision revision) {
      call.setStatus(status);
      headers.set(call, revision);
      if (tagged) {
        call.setHeader(HttpHeaders.ETAG, EntityTags.of(transactions.storeId(), revision));
      }
    }
  }
}

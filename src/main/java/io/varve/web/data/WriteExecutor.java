package io.varve.web.data;

import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.Durability;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreException;
import io.varve.session.StoreManager;
import io.varve.session.StoreSession;
import io.varve.txn.Executed;
import io.varve.txn.GeneratedKeys;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.WriteView;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.Caller;
import io.varve.web.http.EntityTags;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.idempotency.RequestFingerprint;
import io.varve.web.json.JsonOutput;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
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
 * Runs writes and answers them. A write with an idempotency key runs once, however often it is
 * sent.
 */
@Component
public final class WriteExecutor {
  private static final Logger log = LoggerFactory.getLogger(WriteExecutor.class);

  private final StoreManager sessions;
  private final WebLimits limits;
  private final Bulkheads admission;
  private final WorkPools pools;
  private final TransactionTracer spans;
  private final RevisionHeaders headers;
  private final JsonMapper json;
  private final ObjectWriter writer;

  WriteExecutor(
      StoreManager sessions,
      WebLimits limits,
      Bulkheads admission,
      WorkPools pools,
      TransactionTracer spans,
      RevisionHeaders headers,
      JsonMapper json) {
    this.sessions = sessions;
    this.limits = limits;
    this.admission = admission;
    this.pools = pools;
    this.spans = spans;
    this.headers = headers;
    this.json = json;
    this.writer = NdjsonOutput.writer(json);
  }

  /**
   * Runs a write in a session, and keeps the records from {@code outcomes} with the commit.
   *
   * @param <T> the result of the write
   */
  public interface Execution<T> {
    Executed<T> run(StoreSession session, Function<Executed<T>, List<IdempotencyRecord>> outcomes);
  }

  /**
   * Makes the answer to a write.
   *
   * @param <T> the result of the write
   */
  public interface Answering<T> {
    /** Returns the answer. Both revisions may be {@link RevisionPlaceholder#VALUE}. */
    Answer answer(T result, long revision, long durableRevision);
  }

  /**
   * An answer to a write.
   *
   * @param status the HTTP status
   * @param tagged whether its revision is the ETag of an entry
   * @param body the body, which is written as JSON
   */
  public record Answer(int status, boolean tagged, Object body) {
    /** Returns an answer with status 200 and without an ETag. */
    public static Answer ok(Object body) {
      return new Answer(200, false, body);
    }
  }

  /** Runs {@code work} in a new transaction, on the thread of the request, and answers. */
  <T> void run(
      HttpServletRequest request,
      HttpServletResponse response,
      TransactionOptions options,
      Function<WriteView, T> work,
      Answering<T> answering)
      throws IOException {
    run(request, response, options, work, answering, false);
  }

  /** Runs {@code work} in a new transaction, on a pool if {@code isLarge}, and answers. */
  <T> void run(
      HttpServletRequest request,
      HttpServletResponse response,
      TransactionOptions options,
      Function<WriteView, T> work,
      Answering<T> answering,
      boolean isLarge)
      throws IOException {
    Function<WriteView, T> judged =
        view -> {
          headers.set(response, view.readRevision());
          return work.apply(view);
        };
    run(
        request,
        response,
        (session, kept) ->
            isLarge
                ? pools.write(() -> session.transactions().execute(options, judged, kept))
                : session.transactions().execute(options, judged, kept),
        answering);
  }

  /**
   * Runs the write that a request asks for, unless it ran before, and answers. The body of the
   * request must have been read.
   */
  public <T> void run(
      HttpServletRequest request,
      HttpServletResponse response,
      Execution<T> execution,
      Answering<T> answering)
      throws IOException {
    // One session throughout: a key that is claimed in one store must not run a write in another.
    StoreSession session = sessions.current();
    IdempotencyId id = IdempotencyKey.of(request, Caller.of(request).principal().id());
    if (id == null) {
      respond(request, response, answering, write(session, execution, _ -> List.of()));
      return;
    }
    Keeper<T> keeper = new Keeper<>(session, id, request, answering);
    CommittedIdempotencyRecord kept;
    Executed<T> done = null;
    try (IdempotentRequests.Claim claim = session.outcomes().claim(id)) {
      kept = claim.kept();
      if (kept == null) {
        done = write(session, execution, keeper::keep);
        if (keeper.made == null) { // done before, without this key
          keepDecided(keeper, done);
        }
      }
    } // the answer may take as long as the client does
    if (kept != null) {
      replay(response, kept, keeper);
    } else if (done != null) {
      respond(request, response, keeper, done);
    }
  }

  /** Runs a write. Its span does not include the wait for its turn. */
  private <T> Executed<T> write(
      StoreSession session,
      Execution<T> execution,
      Function<Executed<T>, List<IdempotencyRecord>> outcomes) {
    return admission.write(() -> spans.observe(() -> execution.run(session, outcomes)));
  }

  /**
   * Keeps the answer to a write that was done before, in a commit of its own, so that the key
   * cannot be used for another request. If the store takes no writes, the answer is still right,
   * and a retry finds it again by the transaction.
   */
  private <T> void keepDecided(Keeper<T> keeper, Executed<T> done) {
    StoreTransactionManager transactions = keeper.session.transactions();
    try {
      var _ =
          admission.write(
              () ->
                  transactions.execute(
                      TransactionOptions.DEFAULTS, _ -> done, _ -> keeper.keepDone(done)));
    } catch (StoreException e) {
      log.warn("The answer to a decided commit is not kept under its key. {}", e.getMessage());
    }
  }

  /** Makes the answer that is kept with a commit, and remembers the last one it made. */
  private final class Keeper<T> {
    private final StoreSession session;
    private final IdempotencyId id;
    private final RequestFingerprint fingerprint;
    private final ByteBudget.Share share;
    private final Answering<T> answering;
    private @Nullable StoredResponse made;

    Keeper(
        StoreSession session,
        IdempotencyId id,
        HttpServletRequest request,
        Answering<T> answering) {
      this.session = session;
      this.id = id;
      this.fingerprint = RequestFingerprint.of(request);
      this.share = ByteBudget.of(request);
      this.answering = answering;
    }

    List<IdempotencyRecord> keep(Executed<T> ahead) {
      long read = ahead.wrote() ? 0 : ahead.revision().value();
      long revision = ahead.wrote() ? RevisionPlaceholder.VALUE : read;
      long durable =
          session.store().durability() == Durability.SYNC_ON_COMMIT
              ? revision
              : session.store().durable().value();
      Answer answer = answering.answer(ahead.result(), revision, durable);
      return keep(answer, out -> writer.writeValue(out, answer.body()), read);
    }

    /** Makes the answer to what an earlier commit did: all its revisions are known. */
    List<IdempotencyRecord> keepDone(Executed<T> done) {
      long revision = done.revision().value();
      long durable = session.store().durable().value();
      Answer answer = answering.answer(done.result(), revision, durable);
      return keep(answer, body(answer, done), revision);
    }

    private List<IdempotencyRecord> keep(Answer answer, JsonOutput.Content body, long read) {
      byte[] template = StoredResponse.template(body, this::reserve);
      StoredResponse stored =
          template == null
              ? StoredResponse.gone(read, fingerprint.bytes())
              : new StoredResponse(
                  answer.status(), answer.tagged(), read, fingerprint.bytes(), template);
      if (stored.isLarge()) {
        session.store().outcomes().requireRoomForLarge();
      }
      made = stored;
      return stored.toRecords(id, limits.idempotencyKeep());
    }

    private void reserve(long templateBytes) {
      share.add(StoredResponse.COPIES * templateBytes);
    }
  }

  private void replay(
      HttpServletResponse response, CommittedIdempotencyRecord kept, Keeper<?> keeper)
      throws IOException {
    StoredResponse stored =
        StoredResponse.replay(kept, keeper.fingerprint, keeper.session.store().outcomes()::find);
    if (stored.isLarge()) {
      keeper.reserve(stored.template().length);
    }
    response.setHeader(IdempotencyKey.REPLAYED, "true");
    List<Key> generated = GeneratedKeys.keptAt(keeper.session.store(), kept.revision());
    send(response, stored, stored.revision(kept.revision()), generated);
  }

  private void send(
      HttpServletResponse response, StoredResponse stored, long revision, List<Key> generated)
      throws IOException {
    byte[] body = RevisionPlaceholder.fill(stored.template(), revision, generated);
    setHead(response, stored.status(), stored.tagged(), new Revision(revision));
    response.setContentLength(body.length);
    response.getOutputStream().write(body);
  }

  private <T> void respond(
      HttpServletRequest request, HttpServletResponse response, Keeper<T> keeper, Executed<T> done)
      throws IOException {
    if (keeper.made == null || keeper.made.isGone()) { // done before, or too long to be kept
      respond(request, response, keeper.answering, done);
    } else {
      send(response, keeper.made, done.revision().value(), done.generatedKeys());
    }
  }

  /**
   * Writes an answer. A large one is made on a pool: the share of the request tells, since it
   * includes what was read.
   */
  private <T> void respond(
      HttpServletRequest request,
      HttpServletResponse response,
      Answering<T> answering,
      Executed<T> done)
      throws IOException {
    ByteBudget.Share share = ByteBudget.of(request);
    long durable = sessions.durable().value();
    Answer answer = answering.answer(done.result(), done.revision().value(), durable);
    JsonOutput body =
        share.bytes() > WorkPools.LARGE_BYTES
            ? pools.next(() -> JsonOutput.of(share, body(answer, done)))
            : null;
    setHead(response, answer.status(), answer.tagged(), done.revision());
    if (body == null) {
      json.writeValue(filling(response.getOutputStream(), done), answer.body());
    } else {
      body.sendAsBody(response);
    }
  }

  private JsonOutput.Content body(Answer answer, Executed<?> done) {
    return out -> writer.writeValue(filling(out, done), answer.body());
  }

  private static OutputStream filling(OutputStream out, Executed<?> done) {
    List<Key> keys = done.generatedKeys();
    return keys.isEmpty() ? out : RevisionPlaceholder.filling(out, done.revision().value(), keys);
  }

  private void setHead(
      HttpServletResponse response, int status, boolean tagged, Revision revision) {
    response.setStatus(status);
    headers.set(response, revision);
    if (tagged) {
      response.setHeader(HttpHeaders.ETAG, EntityTags.of(sessions.storeId(), revision));
    }
    response.setContentType(MediaType.APPLICATION_JSON_VALUE);
  }
}

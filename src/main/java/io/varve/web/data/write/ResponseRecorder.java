package io.varve.web.data.write;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.api.Durability;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyQuota;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.Executed;
import io.varve.web.idempotency.CallId;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.idempotency.RequestFingerprint;
import io.varve.web.json.BudgetedJsonWriter;
import io.varve.web.limits.ByteBudget;
import io.varve.web.request.ApiCall;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectWriter;

/**
 * Turns the response to one request into idempotency records, and charges them to an account. Only
 * new work is refused for a full account. The commit of an open transaction and a call in a slot
 * that already has a record are always admitted. Used by one thread at a time.
 */
final class ResponseRecorder<T> {
  /** The most results that are stored. More would take nearly as much heap as their writes. */
  private static final int MAX_RESULTS = 20_000;

  /** A slot always stores a response up to this size. The number of slots limits the total. */
  private static final int SHORT_BODY_BYTES = 256;

  private final MvccTransactionManager transactions;
  private final ObjectWriter writer;
  private final WriteCommand<T> command;
  private final Request request;
  private final IdempotencyQuota quota;
  private final IdempotencyAccount account;
  private final boolean isCommit;

  /** Whether the write is a commit that adds a record although its account is full. */
  private final boolean isOverLimit;

  private @Nullable StoredResponse last;

  /**
   * A request whose response is stored, because it has an idempotency key or a call id.
   *
   * @param id the id of its idempotency record
   * @param callId its call id, or null if it has an idempotency key
   * @param keep how long the response is stored
   * @param share the heap that the request holds
   */
  record Request(
      IdempotencyId id,
      @Nullable CallId callId,
      Duration keep,
      RequestFingerprint fingerprint,
      ByteBudget.Share share,
      String callerId) {
    /**
     * Returns null without a key or call id. {@code keyTtl} is how long a key's response is kept.
     */
    static @Nullable Request of(ApiCall call, Duration keyTtl, InstantSource clock) {
      String callerId = call.caller().principal().id();
      CallId callId = CallId.of(call);
      if (callId != null) {
        return new Request(
            callId.recordId(callerId),
            callId,
            callId.keep(clock.millis()),
            RequestFingerprint.of(callId),
            call.budget(),
            callerId);
      }
      IdempotencyId id = IdempotencyKey.of(call, callerId);
      return id == null
          ? null
          : new Request(id, null, keyTtl, RequestFingerprint.of(call), call.budget(), callerId);
    }

    /** Reserves the heap for the copies of a large response. */
    void reserve(long templateBytes) {
      share.add(StoredResponse.COPIES * templateBytes);
    }
  }

  /**
   * Admits a write that has not run yet, or throws {@code STORE_UNAVAILABLE}.
   *
   * @param latest the record of the call's slot, or null
   */
  ResponseRecorder(
      MvccTransactionManager transactions,
      ObjectWriter writer,
      WriteCommand<T> command,
      Request request,
      @Nullable CommittedIdempotencyRecord latest) {
    this.transactions = transactions;
    this.writer = writer;
    this.command = command;
    this.request = request;
    this.quota = transactions.idempotentRequests().quota();
    this.isCommit = command instanceof WriteCommand.OfOpenTransaction;
    this.account = latest == null ? accountOfNewRecord() : IdempotencyAccount.of(latest.record());
    this.isOverLimit = latest == null && isCommit && !quota.hasCapacity(account);
    if (latest == null && !isCommit) {
      quota.requireCapacity(account);
    }
  }

  private IdempotencyAccount accountOfNewRecord() {
    if (request.callId != null) {
      var slots = IdempotencyAccount.ofSlots(request.callerId);
      if (!isCommit || quota.hasSlotForCommit(slots)) {
        return slots;
      }
    }
    // This account also bounds the transactions that did not announce a commit in a slot.
    return IdempotencyAccount.ofRequests(request.callerId);
  }

  /**
   * Whether nothing was recorded although the account has room, because the write was done before.
   */
  boolean lacksRecord() {
    return last == null && !isOverLimit;
  }

  /** The response that was recorded last, or null if none was. */
  @Nullable StoredResponse last() {
    return last;
  }

  /**
   * Records the response to a pending commit. Over the limit, the response for an idempotency key
   * is recorded only if the commit writes something.
   */
  List<IdempotencyRecord> toRecords(Executed<T> pending) {
    if (request.callId() == null && isOverLimit && !pending.wrote()) {
      return List.of();
    }
    long read = pending.wrote() ? 0 : pending.revision().value();
    long revision = pending.wrote() ? RevisionPlaceholder.VALUE : read;
    long durable =
        transactions.durability() == Durability.SYNC_ON_COMMIT
            ? revision
            : transactions.durable().value();
    WriteResponse response = command.toResponse(pending.result(), revision, durable);
    return toRecords(response, out -> writer.writeValue(out, response.body()), read);
  }

  /** Records the response for a commit that has already happened, so its revisions are known. */
  List<IdempotencyRecord> toRecordsAfterCommit(Executed<T> done) {
    long revision = done.revision().value();
    WriteResponse response =
        command.toResponse(done.result(), revision, transactions.durable().value());
    return toRecords(response, response.json(writer, done), revision);
  }

  /** Records that the call was refused. Throws {@code STORE_UNAVAILABLE} over the limit. */
  List<IdempotencyRecord> toRecordsOfRefusal() {
    if (isOverLimit) {
      quota.requireCapacity(account);
    }
    return charge(StoredResponse.refused(request.fingerprint().bytes()));
  }

  private List<IdempotencyRecord> toRecords(
      WriteResponse response, BudgetedJsonWriter.Content body, long read) {
    byte[] template =
        response.results() > MAX_RESULTS ? null : StoredResponse.template(body, request::reserve);
    byte[] fingerprint = request.fingerprint().bytes();
    StoredResponse stored =
        template == null || !admitsBody(template.length)
            ? StoredResponse.gone(read, fingerprint)
            : new StoredResponse(
                response.status(), response.hasEtag(), read, fingerprint, template);
    last = stored;
    return charge(stored);
  }

  /**
   * Returns whether a response body is stored. Without its body, a record still keeps the write
   * from running again. Throws {@code STORE_UNAVAILABLE} if a write with a key has to be refused.
   */
  private boolean admitsBody(int bytes) {
    if (request.callId != null) {
      return bytes <= SHORT_BODY_BYTES || quota.hasBytesFor(account, bytes);
    }
    if (!isCommit && bytes > StoredResponse.MAX_BODY_BYTES) {
      quota.requireCapacityForLarge(account);
    }
    return true;
  }

  private List<IdempotencyRecord> charge(StoredResponse stored) {
    List<IdempotencyRecord> charged =
        new ArrayList<>(stored.toRecords(request.id(), request.keep()));
    charged.replaceAll(account::charge);
    return charged;
  }
}

package io.varve.web.coordination;

import io.swagger.v3.oas.annotations.Operation;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.coordination.Granted;
import io.varve.txn.coordination.Locks;
import io.varve.web.auth.DataApi;
import io.varve.web.data.TxnRequest;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.request.ApiCall;
import io.varve.web.request.DataCall;
import io.varve.web.request.ServedBy;
import java.io.IOException;
import java.util.Objects;
import org.springframework.web.bind.annotation.RequestBody;

/** Acquires, renews, releases and lists locks. */
@DataApi(
    value = "Locks and queues",
    description = "Fair locks with fencing tokens, and queues of jobs.")
record LocksController(MvccTransactionManager transactions, CoordinationCalls calls) {

  private static final int MAX_OWNER_CHARS = 1024;

  @Operation(
      summary = "Acquire a lock",
      description =
          "Waits up to `maxWait`, behind the earlier waiters. The token is higher than all earlier"
              + " tokens of the lock.")
  @ApiErrors({ErrorCode.CALL_FINISHED, ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(
      value = "The lock was acquired, or the wait has ended.",
      body = LockJson.Acquired.class)
  @ServedBy(forwarding = ServedBy.Forwarding.WAITING)
  @PostJson("/v1/locks/acquire")
  @DataCall
  void acquireLock(ApiCall call, @RequestBody LockJson.Acquire body) throws IOException {
    ResourceName lock = CoordinationCalls.writable(call, "lock", body.lock());
    String owner = Objects.requireNonNullElse(body.owner(), call.caller().name());
    if (owner.length() > MAX_OWNER_CHARS) {
      throw StoreErrors.malformed(
          "owner", "This must be at most " + MAX_OWNER_CHARS + " characters.");
    }
    Granted<Long> granted =
        locks()
            .acquire(
                calls.leaseRequest(
                    call, lock, body.requestId(), owner, body.lease(), body.maxWait()));
    calls.send(
        call,
        granted == null
            ? new LockJson.Acquired(false, null, 0)
            : new LockJson.Acquired(true, granted.result(), granted.waited().toMillis()));
  }

  @Operation(summary = "Renew a lock", description = "Starts the lease of the holder anew.")
  @ApiErrors({ErrorCode.LOCK_LOST, ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(value = "The lock was renewed.", body = CoordinationCalls.Renewed.class)
  @PostJson("/v1/locks/renew")
  @DataCall
  void renewLock(ApiCall call, @RequestBody LockJson.Renew body) throws IOException {
    ResourceName lock = CoordinationCalls.writable(call, "lock", body.lock());
    locks()
        .renew(
            lock,
            TxnRequest.required("token", body.token()),
            LeaseFields.renewedLease(body.lease()));
    calls.send(call, new CoordinationCalls.Renewed(true));
  }

  @Operation(
      summary = "Release a lock",
      description =
          "Passes the lock to the next waiter. The lock of a later holder is not affected.")
  @ApiErrors({ErrorCode.DISK_FULL, ErrorCode.WRITE_STALL})
  @ApiResult(
      value = "The caller does not hold the lock any more.",
      body = CoordinationCalls.Released.class)
  @PostJson("/v1/locks/release")
  @DataCall
  void releaseLock(ApiCall call, @RequestBody LockJson.Release body) throws IOException {
    ResourceName lock = CoordinationCalls.writable(call, "lock", body.lock());
    TxnRequest.requireOne("body", "token and requestId", body.token(), body.requestId());
    boolean wasHeld =
        body.requestId() == null
            ? locks().release(lock, TxnRequest.required("token", body.token()))
            : locks().withdraw(lock, LeaseFields.requestId(call, body.requestId()));
    calls.send(call, new CoordinationCalls.Released(wasHeld));
  }

  @Operation(
      summary = "List the locks",
      description = "Lists the locks that are held, and that the caller may read.")
  @CoordinationCalls.ListParameters
  @ApiResult(value = "A page of locks.", body = LockJson.Listing.class)
  @GetJson("/v1/locks")
  void listLocks(ApiCall call) throws IOException {
    CoordinationCalls.Page<Locks.Status> page = calls.list(call, locks()::list);
    calls.send(
        call,
        new LockJson.Listing(
            page.items().stream().map(LockJson.Status::of).toList(),
            page.last() == null ? null : page.last().name().text()));
  }

  private Locks locks() {
    return transactions.coordinator().locks();
  }
}

package io.varve.web.idempotency;

import io.varve.model.IdempotencyId;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.IdempotentRequests;
import io.varve.web.request.ApiCall;
import org.springframework.stereotype.Component;

/**
 * Lets a client stop a request that has no call id, after the client has given that request up. The
 * request names an idempotency key, and runs only while that key has no record. Because the request
 * holds the key's claim, no record can be stored until the request has ended.
 */
@Component
public record FenceKeys(MvccTransactionManager transactions) {
  private static final String HEADER = "Fence-Key";

  /** Runs the work of a call, unless the call has been fenced. */
  public void run(ApiCall call, ApiCall.Step work) throws Exception {
    String key = call.header(HEADER);
    if (key == null || !call.isOfApi()) {
      work.run();
      return;
    }
    IdempotencyId id = IdempotencyKey.id(call.caller().principal().id(), key);
    try (IdempotentRequests.Claim claim = transactions.idempotentRequests().claim(id)) {
      if (claim.stored() != null) {
        throw StoreErrors.of(
            ErrorCode.CALL_FINISHED,
            "The client has given up this request, so the request was not run.");
      }
      work.run();
    }
  }
}

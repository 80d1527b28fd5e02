package io.varve.web.idempotency;

import io.varve.model.IdempotencyId;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.IdempotentRequests;
import io.varve.web.http.RawRequestPath;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.stereotype.Component;

/**
 * Lets a client stop a request that has no call id, after the client has given that request up. The
 * request names an idempotency key, and runs only while that key has no record. Because the request
 * holds the key's claim, no record can be stored until the request has ended.
 */
@Component
public final class FenceKeyFilter implements ApiFilter {
  private static final String HEADER = "Fence-Key";

  private final MvccTransactionManager transactions;

  FenceKeyFilter(MvccTransactionManager transactions) {
    this.transactions = transactions;
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    String key = request.getHeader(HEADER);
    if (key == null || request.area() != RawRequestPath.Area.API) {
      chain.proceed(response);
      return;
    }
    IdempotencyId id = IdempotencyKey.id(request.caller().principal().id(), key);
    try (IdempotentRequests.Claim claim = transactions.idempotentRequests().claim(id)) {
      if (claim.stored() != null) {
        throw StoreErrors.of(
            ErrorCode.CALL_FINISHED,
            "The client has given up this request, so the request was not run.");
      }
      chain.proceed(response);
    }
  }
}

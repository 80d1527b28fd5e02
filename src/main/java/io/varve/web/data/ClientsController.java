package io.varve.web.data;

import io.swagger.v3.oas.annotations.Hidden;
import io.varve.store.MvccTransactionManager;
import io.varve.web.auth.Requires;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.PostJson;
import io.varve.web.idempotency.ClientId;
import io.varve.web.limits.WebLimits;
import io.varve.web.request.ApiCall;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Issues client ids. The call is for client libraries; see docs/reference/client-protocol.md. */
@Hidden
@RestController
@Requires(Requires.Permission.AUTHENTICATED)
record ClientsController(MvccTransactionManager transactions, WebLimits limits) {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** How long the id is to last, as an ISO 8601 duration. */
  record ClientRequest(@Nullable String ttl) {}

  /** A new id, and how long it lasts. */
  record ClientResponse(String id, long ttlMs) {}

  @PostJson("/v1/clients")
  ClientResponse issueClientId(ApiCall call, @RequestBody ClientRequest body) {
    Duration wanted =
        FieldValidation.duration("ttl", Objects.requireNonNullElse(body.ttl(), ""), "PT10M");
    long ttlMs = Math.min(wanted.toMillis(), limits.idempotencyTtl().toMillis());
    long expiresAtMs = transactions.idempotentRequests().table().timeMs() + ttlMs;
    var id =
        ClientId.of(
            transactions.storeId(), expiresAtMs, RANDOM.nextLong(), call.caller().principal().id());
    return new ClientResponse(id.text(), ttlMs);
  }
}

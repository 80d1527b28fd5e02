package io.varve.web.data;

import io.swagger.v3.oas.annotations.Hidden;
import io.varve.store.MvccTransactionManager;
import io.varve.web.auth.Requires;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.PostJson;
import io.varve.web.idempotency.ClientId;
import io.varve.web.limits.WebLimits;
import io.varve.web.request.ApiRequest;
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
final class ClientsController {
  private final SecureRandom random = new SecureRandom();
  private final MvccTransactionManager transactions;
  private final Duration maxTtl;

  ClientsController(MvccTransactionManager transactions, WebLimits limits) {
    this.transactions = transactions;
    this.maxTtl = limits.idempotencyTtl();
  }

  /** How long the id is to last, as an ISO 8601 duration. */
  record ClientRequest(@Nullable String ttl) {}

  /** A new id, and how long it lasts. */
  record ClientResponse(String id, long ttlMs) {}

  @PostJson("/v1/clients")
  ClientResponse issueClientId(ApiRequest request, @RequestBody ClientRequest body) {
    Duration wanted =
        FieldValidation.duration("ttl", Objects.requireNonNullElse(body.ttl(), ""), "PT10M");
    long ttlMs = (wanted.compareTo(maxTtl) < 0 ? wanted : maxTtl).toMillis();
    long expiresAtMs = transactions.idempotentRequests().table().timeMs() + ttlMs;
    var id =
        ClientId.of(
            transactions.storeId(),
            expiresAtMs,
            random.nextLong(),
            request.caller().principal().id());
    return new ClientResponse(id.text(), ttlMs);
  }
}

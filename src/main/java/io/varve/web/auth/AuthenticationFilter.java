package io.varve.web.auth;

import io.varve.evm.Chain;
import io.varve.model.AccessErrors;
import io.varve.model.StoreErrors;
import io.varve.security.AuthenticationMode;
import io.varve.security.CertificateAuthenticator;
import io.varve.security.ClientCertificate;
import io.varve.security.Identity;
import io.varve.security.access.Action;
import io.varve.web.http.ArrayInputStream;
import io.varve.web.http.HttpMethods;
import io.varve.web.http.RawRequestPath;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.http.HttpServletResponse;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Refuses unauthenticated requests before the service handles them: no body is read, no trace is
 * started, nothing of the store is touched. An admitted request has a {@link Caller}. Access to
 * paths outside of the API is decided here; the handlers of the API authorize for themselves.
 *
 * @param onCaller receives the caller id of each request, or null
 */
public record AuthenticationFilter(
    AuthenticationMode authentication, BiConsumer<ApiRequest, @Nullable String> onCaller)
    implements ApiFilter {
  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws Exception {
    if (request.area() != RawRequestPath.Area.API
        && HttpMethods.isRead(request)
        && request.call().hasBody()) {
      // The Actuator would hold heap and a thread for it, even for a stranger.
      throw StoreErrors.malformed("body", "This call takes no body.");
    }
    if (request.area().isPublic()) { // ignores tokens, so an invalid one is not refused there
      onCaller.accept(request, null);
      chain.proceed(response);
      return;
    }
    Caller caller = authenticate(request);
    request.call().setCaller(caller);
    if (!caller.principal().hasRights()
        && !RawRequestPath.of(request).equals(CallerController.PATH)) {
      caller.requireAnyRight();
    }
    if (request.area() == RawRequestPath.Area.API) {
      // Its handler must authorize the caller.
      chain.proceed(new AuthorizedResponse(response, caller));

      return;
    }
    if (request.area() != RawRequestPath.Area.OPENAPI) {
      boolean isScrape =
          request.area() == RawRequestPath.Area.METRICS && HttpMethods.isRead(request);
      caller.require(isScrape ? Action.OBSERVE : Action.ADMINISTER);
    }
    IdempotencyKey.rejectUnlessRead(request.call()); // the Actuator stores no idempotency records
    chain.proceed(response);
  }

  /** Authenticates the caller of a request. Throws {@code UNAUTHENTICATED}. */
  private Caller authenticate(ApiRequest request) {
    Identity identity = authentication.isNeeded() ? identify(request) : Identity.ANONYMOUS;
    onCaller.accept(request, identity == null ? null : identity.principal().id());
    if (identity == null) {
      throw AccessErrors.unauthenticated();
    }
    Caller caller = new Caller(identity);
    if (authentication.isNeeded() && request.getContentLengthLong() != 0) {
      // No byte that arrives after a revocation may reach a handler.
      request.decorateBody(
          body -> ArrayInputStream.metered(body, (_, _) -> caller.requireKeptRights()));
    }
    return caller;
  }

  private @Nullable Identity identify(ApiRequest request) {
    String token = BearerTokenParser.parse(request.call());
    CertificateAuthenticator callers = authentication.certificates();
    return authentication.identify(
        token,
        token != null || callers == null ? null : ClientCertificateResolver.of(request, callers),
        request.call()::setRefusal);
  }

  /**
   * Authenticates a call that is no request, by its token or by a certificate that was verified
   * before. Throws {@code UNAUTHENTICATED}.
   */
  public static Identity identify(
      AuthenticationMode authentication, ApiCall call, @Nullable ClientCertificate certificate) {
    Identity identity =
        authentication.identify(BearerTokenParser.parse(call), certificate, call::setRefusal);
    if (identity == null) {
      throw AccessErrors.unauthenticated();
    }
    return identity;
  }
}

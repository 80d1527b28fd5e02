package io.varve.web.auth;

import io.varve.model.AccessErrors;
import io.varve.security.AuthenticationMode;
import io.varve.security.CertificateAuthenticator;
import io.varve.security.ClientCertificate;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.web.http.HttpMethods;
import io.varve.web.http.RawRequestPath;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Refuses unauthenticated requests before the service handles them: no body is read, no trace is
 * started, nothing of the store is touched. An admitted request has a {@link Caller}. Access to
 * paths outside of the API is decided here; the handlers of the API authorize for themselves.
 */
public final class AuthenticationFilter implements ApiFilter {
  private final AuthenticationMode authentication;

  public AuthenticationFilter(AuthenticationMode authentication) {
    this.authentication = authentication;
  }

  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    if (request.area().isPublic()) { // ignores tokens, so an invalid one is not refused there
      chain.proceed(response);
      return;
    }
    Caller caller = authenticate(request);
    if (request.area() == RawRequestPath.Area.API) {
      proceedAs(caller, request, response, chain);
      return;
    }
    request.setCaller(caller);
    if (request.area() != RawRequestPath.Area.OPENAPI) {
      boolean isScrape =
          request.area() == RawRequestPath.Area.METRICS && HttpMethods.isRead(request);
      caller.require(isScrape ? Action.OBSERVE : Action.ADMINISTER);
    }
    IdempotencyKey.rejectUnlessRead(request); // the Actuator stores no idempotency records
    chain.proceed(response);
  }

  /**
   * Passes on a request of the API whose caller is known. Its handler must authorize the caller.
   */
  public static void proceedAs(
      Caller caller, ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
    request.setCaller(caller);
    chain.proceed(new AuthorizedResponse(response, caller));
  }

  /** A token counts before a certificate. Throws {@code UNAUTHENTICATED}. */
  private Caller authenticate(ApiRequest request) {
    if (!authentication.isNeeded()) {
      return new Caller(Principal.ANONYMOUS, null);
    }
    String token = BearerTokenParser.parse(request);
    if (token != null) {
      Principal owner = authentication.ownerOf(token);
      if (owner == null) {
        throw AccessErrors.unauthenticated();
      }
      return new Caller(owner, null);
    }
    CertificateAuthenticator callers = authentication.certificates();
    if (callers != null) {
      ClientCertificate certificate = ClientCertificateResolver.of(request, callers);
      Principal owner = certificate == null ? null : callers.owner(certificate);
      if (owner != null) {
        return new Caller(owner, certificate);
      }
    }
    throw AccessErrors.unauthenticated();
  }
}

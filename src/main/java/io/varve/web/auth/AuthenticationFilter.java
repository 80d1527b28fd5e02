package io.varve.web.auth;

import io.varve.model.AccessErrors;
import io.varve.model.StoreException;
import io.varve.security.AuthenticationMode;
import io.varve.security.CallerAuthentication;
import io.varve.security.CertificateAuthenticator;
import io.varve.security.ClientCertificate;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.web.http.HttpMethods;
import io.varve.web.http.RawRequestPath;
import io.varve.web.idempotency.IdempotencyKey;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.context.SecurityContextHolder;

/**
 * Refuses unauthenticated requests before the service handles them: no body is read, no trace is
 * started, nothing of the store is touched. An admitted request has a {@link Caller}. Access to
 * paths outside of the API is decided here; the handlers of the API authorize for themselves.
 */
public final class AuthenticationFilter implements Filter {
  private final AuthenticationMode authentication;
  private final ErrorWriter errors;

  /** Writes the error response to a request that is refused. */
  public interface ErrorWriter {
    void write(HttpServletRequest request, HttpServletResponse response, StoreException error)
        throws IOException;
  }

  public AuthenticationFilter(AuthenticationMode authentication, ErrorWriter errors) {
    this.authentication = authentication;
    this.errors = errors;
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    var httpRequest = (HttpServletRequest) request;
    RawRequestPath.Area area = RawRequestPath.area(httpRequest);
    Caller caller = area.isPublic() ? null : authenticate(httpRequest);
    if (area.isPublic()) {
      chain.doFilter(request, response);
    } else if (caller == null) {
      errors.write(httpRequest, (HttpServletResponse) response, AccessErrors.unauthenticated());
    } else {
      admit(httpRequest, (HttpServletResponse) response, caller, area, chain);
    }
  }

  private void admit(
      HttpServletRequest request,
      HttpServletResponse response,
      Caller caller,
      RawRequestPath.Area area,
      FilterChain chain)
      throws ServletException, IOException {
    caller.attach(request);
    try {
      requireForArea(caller, request, area);
      if (area != RawRequestPath.Area.API) {
        IdempotencyKey.rejectUnlessRead(request); // the Actuator stores no idempotency records
      }
    } catch (StoreException e) {
      errors.write(request, response, e);
      return;
    }
    boolean decides = area == RawRequestPath.Area.API;
    chain.doFilter(request, decides ? new AuthorizedResponse(response, caller) : response);
  }

  private static void requireForArea(
      Caller caller, HttpServletRequest request, RawRequestPath.Area area) {
    switch (area) {
      case HEALTH, CONSOLE, OPENAPI, API -> {}
      case METRICS ->
          caller.require(HttpMethods.isRead(request) ? Action.OBSERVE : Action.ADMINISTER);
      case OTHER -> caller.require(Action.ADMINISTER);
    }
  }

  /** Returns the authenticated caller, or null where authentication is required and missing. */
  private @Nullable Caller authenticate(HttpServletRequest request) {
    if (!authentication.isNeeded()) {
      return new Caller(Principal.ANONYMOUS);
    }
    if (SecurityContextHolder.getContext().getAuthentication()
        instanceof CallerAuthentication known) {
      return new Caller(known.caller());
    }
    CertificateAuthenticator callers = authentication.certificates();
    if (callers == null) {
      return null;
    }
    ClientCertificate certificate = ClientCertificateResolver.of(request, callers);
    Principal owner = certificate == null ? null : callers.owner(certificate);
    return owner == null ? null : new Caller(owner, certificate);
  }
}

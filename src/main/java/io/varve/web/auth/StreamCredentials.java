package io.varve.web.auth;

import io.varve.security.AuthenticationMode;
import io.varve.security.CallerAuthentication;
import io.varve.security.ClientCertificate;
import io.varve.security.access.Principal;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AuthenticationManager;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;

/**
 * The credentials of a long-lived stream, which are checked again since the token may expire or
 * lose rights. Used by one thread at a time.
 */
public final class StreamCredentials {
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Principal principal;
  private final AuthenticationMode authentication;
  private final @Nullable String token;
  private final @Nullable ClientCertificate certificate;
  private long checkedNanos = System.nanoTime();

  private StreamCredentials(
      Caller caller, AuthenticationMode authentication, @Nullable String token) {
    this.principal = caller.principal();
    this.authentication = authentication;
    this.token = token;
    this.certificate = caller.certificate();
  }

  /** Returns the caller of {@code request}, which was admitted just now. */
  public static StreamCredentials of(ApiRequest request, AuthenticationMode authentication) {
    return new StreamCredentials(
        request.caller(), authentication, BearerTokenParser.parse(request));
  }

  /** The caller, with the rights that {@link #isUnchanged} compares with. */
  public Principal principal() {
    return principal;
  }

  /** Whether the credentials still give the same rights, as of a second ago at the most. */
  public boolean isUnchanged() {
    long now = System.nanoTime();
    AuthenticationManager manager = authentication.manager();
    if (manager == null || now - checkedNanos < RECHECK_NANOS) {
      return true;
    }
    checkedNanos = now;
    if (certificate != null) {
      Principal owner = Objects.requireNonNull(authentication.certificates()).owner(certificate);
      return owner != null && principal.hasRightsOf(owner);
    }
    try {
      return token != null
          && manager.authenticate(new BearerTokenAuthenticationToken(token))
              instanceof CallerAuthentication known
          && principal.hasRightsOf(known.caller());
    } catch (AuthenticationServiceException _) {
      return true; // the issuer is unreachable; an expired token is refused without it
    } catch (AuthenticationException _) {
      return false;
    }
  }
}

package io.varve.security;

import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AuthenticationManager;

/**
 * How callers authenticate.
 *
 * @param manager turns the bearer token of a request into a {@link CallerAuthentication}; null
 *     where authentication is off
 * @param certificates identifies callers that send no token; null where certificates identify none
 */
public record AuthenticationMode(
    @Nullable AuthenticationManager manager, @Nullable CertificateAuthenticator certificates) {
  /** Authentication is off. */
  public static final AuthenticationMode NOT_NEEDED = new AuthenticationMode(null, null);

  /** Whether requests must be authenticated. */
  public boolean isNeeded() {
    return manager != null;
  }
}

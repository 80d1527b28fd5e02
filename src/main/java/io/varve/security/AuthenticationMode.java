package io.varve.security;

import io.varve.model.StoreErrors;
import io.varve.security.access.Principal;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AuthenticationManager;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;

/**
 * How callers authenticate.
 *
 * @param manager turns the bearer token of a request into a {@link CallerAuthentication}; null
 *     where authentication is off
 * @param certificates identifies callers that send no token; null if certificates are not used
 */
public record AuthenticationMode(
    @Nullable AuthenticationManager manager, @Nullable CertificateAuthenticator certificates) {
  /** Authentication is off. */
  public static final AuthenticationMode NOT_NEEDED = new AuthenticationMode(null, null);

  /** Whether requests must be authenticated. */
  public boolean isNeeded() {
    return manager != null;
  }

  /**
   * Returns the caller that has these credentials, or null. A token takes precedence over a
   * certificate. Throws {@code STORE_UNAVAILABLE} if the token's issuer is unreachable.
   */
  public @Nullable Identity identify(
      @Nullable String token, @Nullable ClientCertificate certificate) {
    if (!isNeeded()) {
      return Identity.ANONYMOUS;
    }
    Supplier<@Nullable Principal> owner =
        token == null ? () -> ownerOf(certificate) : () -> ownerOf(token);
    Principal principal = owner.get();
    return principal == null
        ? null
        : new Identity(principal, token == null ? certificate : null, owner);
  }

  private @Nullable Principal ownerOf(@Nullable ClientCertificate certificate) {
    return certificates == null || certificate == null ? null : certificates.owner(certificate);
  }

  private @Nullable Principal ownerOf(String token) {
    try {
      return manager != null
              && !token.isBlank()
              && manager.authenticate(new BearerTokenAuthenticationToken(token))
                  instanceof CallerAuthentication known
          ? known.caller()
          : null;
    } catch (AuthenticationServiceException _) {
      throw StoreErrors.unavailable(
          "The issuer of the token is unreachable, so the token cannot be verified."
              + " Try again later.");
    } catch (AuthenticationException _) {
      return null;
    }
  }
}

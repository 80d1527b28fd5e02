package io.varve.security;

import io.varve.model.StoreErrors;
import io.varve.security.access.Principal;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.core.AuthenticationException;

/**
 * How callers authenticate.
 *
 * @param tokens returns the owner of a bearer token, or throws {@link AuthenticationException};
 *     null where authentication is off
 * @param certificates identifies callers that send no token; null if certificates are not used
 */
public record AuthenticationMode(
    @Nullable Function<String, Principal> tokens, @Nullable CertificateAuthenticator certificates) {
  /** Authentication is off. */
  public static final AuthenticationMode NOT_NEEDED = new AuthenticationMode(null, null);

  /** Whether requests must be authenticated. */
  public boolean isNeeded() {
    return tokens != null;
  }

  /**
   * Returns the caller that has these credentials, or null. A token takes precedence over a
   * certificate. Throws {@code STORE_UNAVAILABLE} if the token's issuer is unreachable.
   *
   * @param onRefusal receives a sentence for the audit log, which quotes nothing of a token
   */
  public @Nullable Identity identify(
      @Nullable String token, @Nullable ClientCertificate certificate, Consumer<String> onRefusal) {
    if (!isNeeded()) {
      return Identity.ANONYMOUS;
    }
    Principal principal = ownerOf(token, certificate, onRefusal);
    return principal == null
        ? null
        : new Identity(
            principal,
            token == null ? certificate : null,
            () -> ownerOf(token, certificate, _ -> {}));
  }

  private @Nullable Principal ownerOf(
      @Nullable String token, @Nullable ClientCertificate certificate, Consumer<String> onRefusal) {
    try {
      if (tokens != null && token != null && !token.isBlank()) {
        return tokens.apply(token);
      }
      if (token != null || certificates == null || certificate == null) {
        onRefusal.accept("The request has no well-formed token, and no client certificate.");
        return null;
      }
      Principal owner = certificates.owner(certificate);
      if (owner == null) {
        onRefusal.accept(
            "The certificate %s, valid until %s, has no entry or has expired."
                .formatted(certificate.subject(), certificate.expiresAt()));
      }
      return owner;
    } catch (AuthenticationException e) {
      onRefusal.accept(String.valueOf(e.getMessage()));
      if (e instanceof AuthenticationServiceException) {
        throw StoreErrors.unavailable(
            "The issuer of the token is unreachable, so the token cannot be verified. Try again"
                + " later.");
      }
      return null;
    }
  }
}

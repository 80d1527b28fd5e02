package io.varve.security;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.RemoteKeySourceException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.varve.security.access.Principal;
import java.util.Date;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.authentication.CredentialsExpiredException;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtValidationException;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.server.resource.InvalidBearerTokenException;

/** Authenticates callers by a JSON Web Token of an issuer that this service trusts. */
final class JwtAuthenticator {
  private final NimbusJwtDecoder decoder;
  private final JwtPrincipalMapper principals;

  /** Accepts tokens that are signed with one of {@code keys} and pass {@code validator}. */
  JwtAuthenticator(
      JWSKeySelector<SecurityContext> keys,
      JwtClaimsValidator validator,
      JwtPrincipalMapper principals) {
    this.principals = principals;
    var processor = new DefaultJWTProcessor<SecurityContext>();
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("at+jwt"), // RFC 9068, section 2.1
            new JOSEObjectType("application/at+jwt"),
            null));
    processor.setJWTClaimsSetAwareJWSKeySelector(
        (header, claims, context) -> {
          // An expired token is refused without its issuer, which may not respond.
          Date end = claims.getExpirationTime();
          if (end != null && validator.isExpired(end.toInstant())) {
            throw new CredentialsExpiredException("The JWT has expired.");
          }
          return keys.selectJWSKeys(header, context);
        });
    processor.setJWTClaimsSetVerifier((_, _) -> {}); // the validator checks the claims
    decoder = new NimbusJwtDecoder(processor);
    decoder.setJwtValidator(validator);
  }

  /**
   * Verifies a token, and returns its owner. Any failure counts as an invalid token, unless the
   * issuer does not respond.
   */
  Principal authenticate(String token) {
    try {
      return principals.principal(decoder.decode(token));
    } catch (JwtValidationException e) {
      throw new InvalidBearerTokenException(
          "The JWT " + e.getErrors().iterator().next().getDescription() + ".", e);
    } catch (JwtException e) {
      throw switch (e.getCause()) {
        case RemoteKeySourceException _ ->
            new AuthenticationServiceException("The keys of the issuer cannot be fetched.", e);
        case CredentialsExpiredException expired -> expired;
        case null, default ->
            new InvalidBearerTokenException(
                "The JWT is malformed, or is not signed with a key of the issuer and an accepted"
                    + " algorithm.",
                e);
      };
    }
  }
}

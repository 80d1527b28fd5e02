package io.varve.security;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.RemoteKeySourceException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.util.Date;
import java.util.List;
import org.springframework.security.authentication.AuthenticationProvider;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.core.Authentication;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;
import org.springframework.security.oauth2.server.resource.InvalidBearerTokenException;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;

/** Authenticates callers by a JSON Web Token of an issuer that this service trusts. */
final class JwtAuthenticator implements AuthenticationProvider {
  private final JwtDecoder decoder;
  private final JwtPrincipalMapper principals;

  /** Accepts tokens that are signed with one of {@code keys} and meet {@code conditions}. */
  JwtAuthenticator(
      JWSKeySelector<SecurityContext> keys,
      JwtClaimsValidator conditions,
      JwtPrincipalMapper principals) {
    this.decoder = decoder(keys, conditions);
    this.principals = principals;
  }

  private static JwtDecoder decoder(
      JWSKeySelector<SecurityContext> keys, JwtClaimsValidator conditions) {
    var processor = new DefaultJWTProcessor<SecurityContext>();
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("at+jwt"), // RFC 9068, section 2.1
            new JOSEObjectType("application/at+jwt"),
            null));
    processor.setJWTClaimsSetAwareJWSKeySelector(
        (header, claims, context) -> {
          // An expired token is refused without its issuer, which may not answer.
          Date end = claims.getExpirationTime();
          boolean isOver = end != null && conditions.isOver(end.toInstant());
          return isOver ? List.of() : keys.selectJWSKeys(header, context);
        });
    processor.setJWTClaimsSetVerifier((_, _) -> {}); // the conditions check the claims
    var decoder = new NimbusJwtDecoder(processor);
    decoder.setJwtValidator(conditions);
    return decoder;
  }

  @Override
  public boolean supports(Class<?> authentication) {
    return BearerTokenAuthenticationToken.class.isAssignableFrom(authentication);
  }

  @Override
  public Authentication authenticate(Authentication shown) {
    return new CallerAuthentication(
        principals.principal(decode(((BearerTokenAuthenticationToken) shown).getToken())));
  }

  /**
   * Decodes and verifies a token. Every failure is the token's fault, except an issuer that does
   * not answer.
   */
  private Jwt decode(String token) {
    try {
      return decoder.decode(token);
    } catch (JwtException e) {
      if (e.getCause() instanceof RemoteKeySourceException) {
        throw new AuthenticationServiceException("The issuer does not answer.", e);
      }
      throw new InvalidBearerTokenException("This token opens nothing.", e);
    }
  }
}

package io.varve.security;

import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AuthenticationManager;
import org.springframework.security.oauth2.server.resource.InvalidBearerTokenException;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;

/** The issuers whose JSON Web Tokens are accepted. Immutable. */
final class TrustedIssuers {
  /*
   * The claim "iss" of a token only selects an issuer. That issuer's own keys and conditions then
   * verify the token, so one issuer cannot sign for another. The id of a caller has the name of the
   * issuer before the first colon, where no subject can put it.
   */

  static final String PREFIX = SecurityProperties.PREFIX + ".issuers";

  private final List<Issuer> all = new ArrayList<>();

  private record Issuer(String prefix, String idPrefix, JwtSettings settings) {
    JwtAuthenticator authenticator(InstantSource clock, IssuerMonitor monitor) {
      return settings.authenticator(prefix, idPrefix, clock, monitor);
    }
  }

  /**
   * Throws {@link SecuritySettingsException} if there is no issuer, or if the settings of an issuer
   * are invalid.
   */
  TrustedIssuers(SecurityProperties security) {
    if (security.jwt() != null) {
      all.add(new Issuer(JwtSettings.PREFIX, "jwt:", security.jwt()));
    }
    security
        .issuers()
        .forEach(
            (name, settings) -> {
              TokenTable.checkName(PREFIX, name);
              all.add(new Issuer(PREFIX + "." + name, "jwt/" + name + ":", settings));
            });
    if (all.isEmpty()) {
      throw new SecuritySettingsException(
          "varve.security.mode is jwt, but no issuer is configured.",
          "Set varve.security.jwt.issuer-uri and varve.security.jwt.audiences.");
    }
    Set<String> uris = new HashSet<>();
    for (Issuer issuer : all) {
      issuer.settings().check(issuer.prefix());
      String uri = issuer.settings().issuerUri();
      if (!security.issuers().isEmpty() && (uri == null || !uris.add(uri))) {
        throw new SecuritySettingsException(
            "The setting " + issuer.prefix() + ".issuer-uri is missing, or another issuer has it.",
            "Give each issuer its own issuer-uri, exactly as its tokens name it.");
      }
    }
  }

  List<JwtSettings> settings() {
    return all.stream().map(Issuer::settings).toList();
  }

  /** Creates the authentication of callers. Does not contact an issuer yet. */
  AuthenticationManager authenticator(InstantSource clock, IssuerMonitor monitor) {
    if (all.size() == 1) {
      return all.getFirst().authenticator(clock, monitor)::authenticate;
    }
    Map<String, JwtAuthenticator> byUri = new HashMap<>();
    for (Issuer issuer : all) {
      byUri.put(
          Objects.requireNonNull(issuer.settings().issuerUri()),
          issuer.authenticator(clock, monitor));
    }
    return presented -> {
      JwtAuthenticator authenticator =
          byUri.get(claimedIssuer((BearerTokenAuthenticationToken) presented));
      if (authenticator == null) {
        throw new InvalidBearerTokenException("The issuer of this token is not known.");
      }
      return authenticator.authenticate(presented);
    };
  }

  private static @Nullable String claimedIssuer(BearerTokenAuthenticationToken presented) {
    try {
      return SignedJWT.parse(presented.getToken()).getJWTClaimsSet().getIssuer();
    } catch (ParseException | RuntimeException _) {
      return null; // any text can arrive here
    }
  }
}

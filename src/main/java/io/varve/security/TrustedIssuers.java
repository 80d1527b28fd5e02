package io.varve.security;

import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.SignedJWT;
import io.varve.security.access.Principal;
import io.varve.security.oidc.IssuerClient;
import io.varve.security.oidc.IssuerKeys;
import io.varve.security.oidc.SignIn;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.security.oauth2.server.resource.InvalidBearerTokenException;

/** The issuers whose JSON Web Tokens are accepted. Thread-safe. */
public final class TrustedIssuers {
  /*
   * The claim "iss" of a token only selects an issuer. That issuer's own keys and conditions then verify
   * the token, so one issuer cannot sign for another. The id of a caller has the name of the issuer
   * before the first colon, where no subject can put it.
   */

  static final String PREFIX = SecurityProperties.PREFIX + ".issuers";

  /** By issuer-uri. The key null stands for a sole issuer that is known only by its public key. */
  private final Map<@Nullable String, JwtAuthenticator> byUri = new HashMap<>();

  private final AccessRules rules;
  private final AccessList access;
  private final List<IssuerKeys> caches = new ArrayList<>();
  private @Nullable SignIn signIn;

  /**
   * Contacts no issuer yet. Throws {@link SecuritySettingsException} if the settings of an issuer
   * are invalid.
   */
  public TrustedIssuers(AccessRules rules, AccessList access) {
    this.rules = rules;
    this.access = access;
    SecurityProperties security = rules.security();
    if (security.mode() == SecurityProperties.Mode.NONE) {
      return;
    }
    if (security.jwt() != null) {
      add(null, JwtSettings.PREFIX, security.jwt());
    }
    security
        .issuers()
        .forEach(
            (name, settings) -> {
              TokenTable.checkName(PREFIX, name);
              add(name, PREFIX + "." + name, settings);
            });
  }

  private void add(@Nullable String name, String prefix, JwtSettings settings) {
    settings.check(prefix);
    String uri = settings.issuerUri();
    if (!rules.security().issuers().isEmpty() && (uri == null || byUri.containsKey(uri))) {
      throw new SecuritySettingsException(
          "The setting " + prefix + ".issuer-uri is missing, or another issuer has it.",
          "Give each issuer its own issuer-uri, exactly as its tokens name it.");
    }
    JWSKeySelector<SecurityContext> keys = settings.keys(prefix, caches::add);
    byUri.put(
        uri,
        new JwtAuthenticator(
            keys,
            settings.validator(rules.clock()),
            new JwtPrincipalMapper(name, settings.groupsClaim(), access::grants)));
    if (settings.clientId() != null) {
      if (signIn != null) {
        throw new SecuritySettingsException(
            "Several issuers have a client-id, but people can sign in with only one issuer.",
            "Move " + prefix + ".client-id to the audiences of that issuer.");
      }
      signIn =
          new SignIn(
              new IssuerClient(Objects.requireNonNull(uri)),
              settings.clientId(),
              settings.clientSecret(),
              keys,
              rules.clock());
    }
  }

  /** Whether the last fetch from any issuer failed. Never waits for a fetch. */
  public boolean isFailing() {
    return caches.stream().anyMatch(IssuerKeys::isFailing);
  }

  /** Returns the sign-in of people, or null if no issuer has a client id. */
  public @Nullable SignIn signIn() {
    return signIn;
  }

  /**
   * Returns the authentication of all bearer tokens. A token that {@code tokens} knows never
   * depends on an issuer.
   */
  public Function<String, Principal> after(TokenAuthenticator tokens) {
    if (byUri.isEmpty()) {
      return tokens::authenticate;
    }
    return token -> {
      Principal owner = tokens.ownerOf(token);
      return owner == null ? issuerOf(token).authenticate(token) : owner;
    };
  }

  private JwtAuthenticator issuerOf(String token) {
    JwtAuthenticator issuer;
    try {
      issuer =
          byUri.getOrDefault(SignedJWT.parse(token).getJWTClaimsSet().getIssuer(), byUri.get(null));
    } catch (ParseException | RuntimeException _) { // any text can arrive here
      throw new InvalidBearerTokenException("The token is not known, and is not a signed JWT.");
    }
    if (issuer == null) {
      throw new InvalidBearerTokenException("The JWT is from another issuer.");
    }
    return issuer;
  }
}

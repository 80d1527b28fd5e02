package io.varve.security;

import io.varve.config.settings.binding.ValueCheck;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of authentication and authorization. {@link AccessRules} checks these settings, and
 * {@link UnknownPropertyCheck} rejects unknown keys.
 *
 * @param mode whether clients authenticate: "none", or "token" for tokens, JWTs and client
 *     certificates. The mode "jwt" is "token" with a required issuer
 * @param allowAnonymous whether the server may listen on an address other than loopback although
 *     varve.security.mode is "none"
 * @param reloadInterval how often the tokens, grants and secret prefixes are reloaded from the
 *     configuration files. With 0, they are never reloaded
 * @param allowedOrigins origins of the web pages that may call the API from a browser (CORS), such
 *     as "https://app.example"
 * @param allowedHosts additional host names by which clients may call the server if
 *     varve.security.mode is "none", such as "varve.example.com" or "*.example.com"
 * @param tokens accepted tokens, by name. Each token has the settings sha256, roles, prefixes,
 *     write-prefixes, expires-at and certificate-subject
 * @param grants rights of people and other owners of JWTs, by name. Each grant has the settings
 *     groups, subjects, emails, issuer, roles, prefixes and write-prefixes
 * @param secretPrefixes key prefixes whose values the console and the command line hide until they
 *     are asked to reveal them. A mask is no access control
 * @param jwt the issuer of JWTs
 * @param issuers additional JWT issuers, by name. Each issuer has the same settings as
 *     varve.security.jwt
 * @param forwarders certificate subjects of the cluster's nodes, by name. Only these nodes may
 *     forward the requests of callers that authenticate with a client certificate
 */
@ConfigurationProperties(SecurityProperties.PREFIX)
public record SecurityProperties(
    @DefaultValue("none") Mode mode,
    @DefaultValue("false") boolean allowAnonymous,
    @DefaultValue("10s") Duration reloadInterval,
    @DefaultValue List<String> allowedOrigins,
    @DefaultValue List<String> allowedHosts,
    @DefaultValue Map<String, TokenSettings> tokens,
    @DefaultValue Map<String, GrantSettings> grants,
    @DefaultValue List<String> secretPrefixes,
    @Nullable @NestedConfigurationProperty JwtSettings jwt,
    @DefaultValue Map<String, JwtSettings> issuers,
    @DefaultValue Map<String, String> forwarders) {
  static final String PREFIX = "varve.security";

  /** The known roles, for messages. */
  static final String ROLES = "reader, writer, operator, admin and metrics";

  public SecurityProperties {
    var check = new ValueCheck(PREFIX);
    check.atLeast("reload-interval", reloadInterval, "0s");
    for (int i = 0; i < allowedHosts.size(); i++) {
      check.matches(
          "allowed-hosts[" + i + "]",
          allowedHosts.get(i),
          "\\*|(?:\\*\\.)?[A-Za-z0-9._-]+",
          "a host name without a port, such as varve.example.com or *.example.com");
    }
    for (int i = 0; i < allowedOrigins.size(); i++) {
      check.matches(
          "allowed-origins[" + i + "]",
          allowedOrigins.get(i),
          "https?://[A-Za-z0-9.:\\[\\]-]+",
          "an origin such as https://app.example");
    }
  }

  /** Whether any JWTs are accepted. */
  public boolean hasIssuer() {
    return jwt != null || !issuers.isEmpty();
  }

  /** The credentials that a request must present. */
  public enum Mode {
    /** No credentials. */
    NONE,
    /** A token, a JSON Web Token or a client certificate. */
    TOKEN,
    /** The credentials of {@link #TOKEN}. An issuer must be configured. */
    JWT
  }
}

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
 * Who may use the service. {@link AccessRules} checks these settings, and {@link
 * UnknownPropertyCheck} rejects unknown keys.
 *
 * @param mode how clients authenticate: "none", "token" or "jwt"
 * @param allowAnonymous whether the service may listen beyond loopback with mode "none"
 * @param reloadInterval how often tokens are reloaded from the configuration files; 0 for never
 * @param allowedOrigins origins that browsers may call from (CORS), such as "https://app.example"
 * @param allowedHosts further host names by which clients may call the service in mode "none", such
 *     as "varve.example.com" or "*.example.com"
 * @param tokens tokens by name, each with sha256, roles, prefixes, write-prefixes, expires-at,
 *     certificate-subject
 * @param jwt the issuer and the claims of mode "jwt"
 * @param issuers further JWT issuers by name, each with the settings of varve.security.jwt
 * @param forwarders certificate subjects of cluster nodes, by name, that may forward certificate
 *     callers
 */
@ConfigurationProperties(SecurityProperties.PREFIX)
public record SecurityProperties(
    @DefaultValue("none") Mode mode,
    @DefaultValue("false") boolean allowAnonymous,
    @DefaultValue("10s") Duration reloadInterval,
    @DefaultValue List<String> allowedOrigins,
    @DefaultValue List<String> allowedHosts,
    @DefaultValue Map<String, TokenSettings> tokens,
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

  /** What a request must present. */
  public enum Mode {
    /** Nothing. */
    NONE,
    /** A token. */
    TOKEN,
    /** A JSON Web Token. */
    JWT
  }
}

package io.varve.security;

import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

/**
 * Who may use the service. {@link AccessRules} checks these settings, and {@link
 * UnknownPropertyCheck} rejects unknown keys.
 *
 * @param mode how clients authenticate: "none", "token" or "jwt"
 * @param allowAnonymous whether the service may listen beyond loopback with mode "none"
 * @param reloadInterval how often tokens are reloaded from the configuration files; 0 for never
 * @param allowedOrigins origins that browsers may call from (CORS), such as "https://app.example"
 * @param tokens tokens by name, each with sha256, roles, prefixes, write-prefixes, expires-at,
 *     certificate-subject
 * @param jwt the issuer and the claims of mode "jwt"
 * @param issuers further JWT issuers by name, each with the settings of varve.security.jwt
 * @param forwarders certificate subjects of cluster nodes, by name, that may forward certificate
 *     callers
 */
@Validated
@ConfigurationProperties(SecurityProperties.PREFIX)
public record SecurityProperties(
    @NotNull @DefaultValue("none") Mode mode,
    @DefaultValue("false") boolean allowAnonymous,
    @NotNull @DurationMin @DefaultValue("10s") Duration reloadInterval,
    @DefaultValue
        List<
                @Pattern(
                    regexp = "https?://[A-Za-z0-9.:\\[\\]-]+",
                    message = "must be an origin such as https://app.example")
                String>
            allowedOrigins,
    @DefaultValue Map<String, TokenSettings> tokens,
    @Nullable @NestedConfigurationProperty JwtSettings jwt,
    @DefaultValue Map<String, JwtSettings> issuers,
    @DefaultValue Map<String, String> forwarders) {
  static final String PREFIX = "varve.security";

  /** The known roles, for messages. */
  static final String ROLES = "reader, writer, operator, admin and metrics";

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

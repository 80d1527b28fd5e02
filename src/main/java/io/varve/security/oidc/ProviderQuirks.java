package io.varve.security.oidc;

import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import java.util.Arrays;

/**
 * The providers that depart from OpenID Connect in ways that their discovery documents do not
 * state. Each is recognized by the path of its authorization endpoint, which is the same under a
 * custom domain and in a national cloud.
 */
enum ProviderQuirks {
  /**
   * Applies a client's PKCE rule to the device flow too. Renews without {@code offline_access},
   * which asks for a token that outlives the session.
   */
  KEYCLOAK("/protocol/openid-connect/auth"),

  /**
   * Answers {@code prompt=consent} by blocking all users who may not consent themselves. Signs out
   * without the ID token, whose groups can make it too long for a URL.
   */
  ENTRA_ID("/oauth2/v2.0/authorize"),

  /** Renews the ID token only if the renewal names the scope {@code openid}. */
  OKTA("/v1/authorize"),

  /**
   * Issues a refresh token only for {@code access_type=offline} and a new consent. Offers the
   * device flow only to clients that cannot have a redirect URI.
   */
  GOOGLE("/o/oauth2/v2/auth"),

  STANDARD("");

  private final String path;

  ProviderQuirks(String path) {
    this.path = path;
  }

  static ProviderQuirks of(OIDCProviderMetadata provider) {
    String endpoint = String.valueOf(provider.getAuthorizationEndpointURI());
    return Arrays.stream(values())
        .filter(dialect -> endpoint.endsWith(dialect.path))
        .findFirst()
        .orElseThrow();
  }
}

package io.varve.security.oidc;

import static com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod.S256;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.Request;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenResponse;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationGrantError;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponseParser;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.claims.IDTokenClaimsSet;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import com.nimbusds.openid.connect.sdk.validators.IDTokenValidator;
import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs OpenID Connect for the console and the command line, with or without a client secret: the
 * code flow with PKCE (RFC 7636), the device flow (RFC 8628), renewal and revocation. The client
 * keeps all state of a sign-in, so any node can take any step. Thread-safe.
 *
 * <p>Each step throws {@code UNAUTHENTICATED} if it is refused, {@code STORE_UNAVAILABLE} if the
 * provider cannot be used, and {@code TOO_MANY_REQUESTS}. No message contains a token or a code.
 */
public final class SignIn {
  private static final Logger log = LoggerFactory.getLogger(SignIn.class);

  /** Separates a device code from its PKCE verifier. */
  private static final String VERIFIER = " pkce ";

  /** The scopes that are requested, as far as the provider offers them. */
  private static final List<String> SCOPES =
      List.of("email", "profile", "groups", "offline_access");

  /** The callers are not authenticated yet, so they must not be able to pile up requests. */
  private static final int MAX_STEPS = 16;

  private static final int MAX_REASON_LENGTH = 200;
  private static final long RETRY_AFTER_MS = 1_000;
  private static final Duration METADATA_TIME_TO_LIVE = Duration.ofMinutes(1);

  private final IssuerClient issuer;
  private final ClientID clientId;
  private final @Nullable ClientSecretBasic secret;
  private final IDTokenValidator validator;
  private final InstantSource clock;
  private final Semaphore steps = new Semaphore(MAX_STEPS);
  private final AtomicReference<String> lastWarning = new AtomicReference<>("");
  private volatile @Nullable Discovered discovered;

  private record Discovered(OIDCProviderMetadata metadata, Instant at) {}

  /** The secrets of one code flow, which the browser keeps until the provider sends it back. */
  public record Attempt(URI redirectUri, String state, String nonce, String codeVerifier) {}

  /** The provider's page for an attempt. */
  public record Redirect(URI url, Attempt attempt) {}

  /**
   * A device flow: the person confirms {@code userCode} at {@code url}, while the client polls with
   * {@code deviceCode}.
   */
  public record Device(
      URI url, String userCode, String deviceCode, long intervalSeconds, long expiresInSeconds) {}

  /** The result of asking for tokens. */
  public sealed interface Result {}

  /** A complete sign-in. {@code token} is the ID token, which the API accepts as a bearer token. */
  public record Tokens(String token, long expiresInSeconds, @Nullable String refreshToken)
      implements Result {}

  /** The person has not confirmed the device yet. */
  public record Pending(boolean slowDown) implements Result {}

  /**
   * Contacts no provider yet. {@code keys} are those with which the API verifies the provider's
   * tokens.
   */
  public SignIn(
      IssuerClient issuer,
      String clientId,
      @Nullable String secret,
      JWSKeySelector<SecurityContext> keys,
      InstantSource clock) {
    this.issuer = issuer;
    this.clientId = new ClientID(clientId);
    this.secret = secret == null ? null : new ClientSecretBasic(this.clientId, new Secret(secret));
    this.clock = clock;
    this.validator = new IDTokenValidator(new Issuer(issuer.issuer()), this.clientId, keys, null);
  }

  public String issuer() {
    return issuer.issuer();
  }

  /**
   * Begins a code flow. The provider accepts only a {@code redirectUri} that is registered there.
   */
  public Redirect beginCode(URI redirectUri) {
    return step(
        provider -> {
          var verifier = new CodeVerifier();
          Scope scope = scope(provider);
          boolean isGoogle = ProviderQuirks.of(provider) == ProviderQuirks.GOOGLE;
          // OpenID Connect Core 1.0, section 11.
          boolean needsConsent =
              scope.contains("offline_access")
                  && ProviderQuirks.of(provider) != ProviderQuirks.ENTRA_ID;
          AuthenticationRequest request =
              new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, redirectUri)
                  .endpointURI(
                      issuer.checked(
                          "authorization_endpoint", provider.getAuthorizationEndpointURI()))
                  .state(new State())
                  .nonce(new Nonce())
                  .codeChallenge(verifier, S256)
                  .prompt(needsConsent || isGoogle ? new Prompt(Prompt.Type.CONSENT) : null)
                  .customParameter("access_type", isGoogle ? new String[] {"offline"} : null)
                  .build();
          return new Redirect(
              request.toURI(),
              new Attempt(
                  redirectUri,
                  request.getState().getValue(),
                  request.getNonce().getValue(),
                  verifier.getValue()));
        });
  }

  /**
   * Ends a code flow. {@code query} is that of the address to which the provider has sent the
   * browser.
   */
  public Result finishCode(Attempt attempt, String query) {
    return step(
        provider -> {
          AuthorizationResponse response =
              AuthorizationResponse.parse(attempt.redirectUri, URLUtils.parseParameters(query));
          if (!new State(attempt.state).equals(response.getState())) {
            throw refused("The response has the state of another sign-in.");
          }
          // RFC 9207, section 2.4.
          if ((response.getIssuer() != null || provider.supportsAuthorizationResponseIssuerParam())
              && !provider.getIssuer().equals(response.getIssuer())) {
            throw refused("The response is from another issuer.");
          }
          if (!response.indicatesSuccess()) {
            throw refused(response.toErrorResponse().getErrorObject());
          }
          AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
          if (code == null) {
            throw refused("The response has no code.");
          }
          return tokens(
              request(
                  provider,
                  new AuthorizationCodeGrant(
                      code, attempt.redirectUri, new CodeVerifier(attempt.codeVerifier))),
              new Nonce(attempt.nonce));
        });
  }

  /**
   * Begins a device flow. The device code that the client gets also carries the PKCE verifier, if
   * there is one.
   */
  public Device beginDevice() {
    return step(
        provider -> {
          URI endpoint = provider.getDeviceAuthorizationEndpointURI();
          if (endpoint == null || ProviderQuirks.of(provider) == ProviderQuirks.GOOGLE) {
            throw StoreErrors.of(ErrorCode.NOT_FOUND, "The provider offers no device flow.");
          }
          var request =
              new DeviceAuthorizationRequest.Builder(clientId)
                  .endpointURI(issuer.checked("device_authorization_endpoint", endpoint))
                  .scope(scope(provider));
          String suffix = "";
          if (ProviderQuirks.of(provider) == ProviderQuirks.KEYCLOAK) {
            var verifier = new CodeVerifier();
            suffix = VERIFIER + verifier.getValue();
            request
                .customParameter("code_challenge", CodeChallenge.compute(S256, verifier).getValue())
                .customParameter("code_challenge_method", S256.getValue());
          }
          var response = DeviceAuthorizationResponse.parse(send(request.build()));
          if (!response.indicatesSuccess()) {
            throw refused(response.toErrorResponse().getErrorObject());
          }
          var device = response.toSuccessResponse();
          return new Device(
              Objects.requireNonNullElse(
                  device.getVerificationURIComplete(), device.getVerificationURI()),
              device.getUserCode().getValue(),
              device.getDeviceCode().getValue() + suffix,
              device.getInterval(),
              device.getLifetime());
        });
  }

  /** Asks once whether the person has confirmed a device flow. */
  public Result pollDevice(String deviceCode) {
    String[] parts = deviceCode.split(VERIFIER, 2);
    return step(
        provider ->
            tokens(
                request(provider, new DeviceCodeGrant(new DeviceCode(parts[0])))
                    .customParameter("code_verifier", Arrays.copyOfRange(parts, 1, parts.length)),
                null));
  }

  /** Returns a new token, which has the person's present groups. */
  public Result renew(String refreshToken) {
    // A stalled provider would use up the refresh token after the timeout, so it must respond to a
    // discovery first.
    discovered = null;
    return step(
        provider ->
            tokens(
                request(provider, new RefreshTokenGrant(new RefreshToken(refreshToken)))
                    .scope(
                        ProviderQuirks.of(provider) == ProviderQuirks.OKTA
                            ? scope(provider)
                            : null),
                null));
  }

  /**
   * Revokes a refresh token, and returns the page that ends the person's session at the provider,
   * as far as the provider offers these. A browser, which names its {@code redirectUri}, gets the
   * page even if the revocation is refused, because the next person could otherwise use the
   * session.
   */
  public Optional<URI> end(
      @Nullable String refreshToken, @Nullable String idToken, @Nullable String redirectUri) {
    return step(
        provider -> {
          if (refreshToken != null && provider.getRevocationEndpointURI() != null) {
            URI endpoint =
                issuer.checked("revocation_endpoint", provider.getRevocationEndpointURI());
            HTTPResponse response =
                send(
                    new TokenRevocationRequest(endpoint, clientId, new RefreshToken(refreshToken)));
            ErrorObject error = ErrorObject.parse(response);
            // Google reports a token that has already ended as an error.
            if (!response.indicatesSuccess() && !"invalid_token".equals(error.getCode())) {
              if (redirectUri == null) {
                throw refused(error);
              } else if (!reason(error).equals(lastWarning.getAndSet(reason(error)))) {
                log.warn("The provider has refused to revoke a token ({}).", reason(error));
              }
            }
          }
          URI page = provider.getEndSessionEndpointURI();
          if (page == null) {
            return Optional.empty();
          }
          // Only Cognito reads logout_uri. Others refuse an unregistered post_logout_redirect_uri.
          Map<String, List<String>> query = new TreeMap<>();
          query.put("client_id", List.of(clientId.getValue()));
          if (idToken != null && ProviderQuirks.of(provider) != ProviderQuirks.ENTRA_ID) {
            query.put("id_token_hint", List.of(idToken));
          }
          query.put("logout_uri", Stream.ofNullable(redirectUri).toList());
          return Optional.of(
              URI.create(
                  issuer.checked("end_session_endpoint", page)
                      + (page.getRawQuery() == null ? "?" : "&")
                      + URLUtils.serializeParameters(query)));
        });
  }

  private TokenRequest.Builder request(OIDCProviderMetadata provider, AuthorizationGrant grant)
      throws IOException {
    return new TokenRequest.Builder(
        issuer.checked("token_endpoint", provider.getTokenEndpointURI()), clientId, grant);
  }

  private Result tokens(TokenRequest.Builder request, @Nullable Nonce nonce)
      throws IOException, ParseException {
    TokenResponse response = OIDCTokenResponseParser.parse(send(request.build()));
    if (!response.indicatesSuccess()) {
      ErrorObject error = response.toErrorResponse().getErrorObject();
      boolean slowDown = DeviceAuthorizationGrantError.SLOW_DOWN.equals(error);
      if (slowDown || DeviceAuthorizationGrantError.AUTHORIZATION_PENDING.equals(error)) {
        return new Pending(slowDown);
      }
      throw refused(error);
    }
    OIDCTokens tokens = response.toSuccessResponse().getTokens().toOIDCTokens();
    if (tokens.getIDToken() == null) {
      throw refused("The provider has sent no ID token.");
    }
    try {
      IDTokenClaimsSet claims = validator.validate(tokens.getIDToken(), nonce);
      RefreshToken next = tokens.getRefreshToken();
      return new Tokens(
          tokens.getIDTokenString(),
          // Not since its "iat", which Entra ID sets five minutes back.
          Duration.between(clock.instant(), claims.getExpirationTime().toInstant()).toSeconds(),
          next == null ? null : next.getValue());
    } catch (BadJOSEException e) {
      // After its colon, the message quotes claims.
      throw refused(
          "The ID token is invalid: " + String.valueOf(e.getMessage()).split(":", 2)[0] + ".");
    } catch (JOSEException e) {
      throw new IOException("its keys cannot be fetched", e);
    }
  }

  /** Tells an outage from a refusal, after which a client would give up its refresh token. */
  private HTTPResponse send(Request request) throws IOException, ParseException {
    HTTPRequest sent = request.toHTTPRequest();
    if (secret != null) {
      Map<String, List<String>> form = new TreeMap<>(sent.getBodyAsFormParameters());
      form.remove("client_id"); // Okta refuses a client that names itself twice
      sent.setBody(URLUtils.serializeParameters(form));
      secret.applyTo(sent);
    }
    HTTPResponse response = IssuerClient.send(sent);
    String error = response.indicatesSuccess() ? "" : ErrorObject.parse(response).getCode();
    if (response.getStatusCode() > HTTPResponse.SC_FORBIDDEN
        || error == null // from a proxy or a firewall
        || error.matches("server_error|temporarily_unavailable")) {
      throw new IOException(
          "status " + response.getStatusCode() + " from " + request.getEndpointURI());
    }
    return response;
  }

  private static Scope scope(OIDCProviderMetadata provider) {
    Scope offered = Objects.requireNonNullElse(provider.getScopes(), new Scope("email", "profile"));
    var scope = new Scope("openid");
    SCOPES.stream().filter(offered::contains).forEach(scope::add);
    if (ProviderQuirks.of(provider) == ProviderQuirks.KEYCLOAK) {
      scope.remove(new Scope.Value("offline_access"));
    }
    return scope;
  }

  private interface Step<T> {
    T run(OIDCProviderMetadata provider) throws IOException, ParseException;
  }

  private <T> T step(Step<T> step) {
    if (!steps.tryAcquire()) {
      throw LimitErrors.tooManyRequests(
          "The service runs " + MAX_STEPS + " sign-ins at a time. Try again later.",
          MAX_STEPS,
          RETRY_AFTER_MS);
    }
    try {
      return step.run(provider());
    } catch (IOException | ParseException e) {
      throw StoreErrors.unavailable(
          "Cannot use the provider %s: %s. Try again later, or use a token."
              .formatted(
                  issuer(),
                  e instanceof IOException
                      ? e.getMessage()
                      : "its response does not follow OpenID Connect"));
    } finally {
      steps.release();
    }
  }

  private OIDCProviderMetadata provider() throws IOException, ParseException {
    Discovered known = discovered;
    if (known == null
        || Duration.between(known.at, clock.instant()).abs().compareTo(METADATA_TIME_TO_LIVE) > 0) {
      known = new Discovered(OIDCProviderMetadata.parse(issuer.discover()), clock.instant());
      discovered = known;
    }
    return known.metadata;
  }

  private static StoreException refused(ErrorObject error) {
    return refused("The provider has refused the sign-in (" + reason(error) + ").");
  }

  /**
   * Returns the provider's words, without those that are long enough to be a token. Nimbus has
   * removed all characters but printable ASCII.
   */
  private static String reason(ErrorObject error) {
    String text =
        (error.getCode() + (error.getDescription() == null ? "" : ": " + error.getDescription()))
            .replaceAll("\\S{28,}", "...");
    return text.substring(0, Math.min(text.length(), MAX_REASON_LENGTH));
  }

  private static StoreException refused(String reason) {
    return StoreErrors.of(ErrorCode.UNAUTHENTICATED, reason + " Sign in again.");
  }
}

package io.varve.security.oidc;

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
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationGrantError;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCode;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.Issuer;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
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
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Runs OpenID Connect for the console and the command line, as a public client: the code flow with
 * PKCE (RFC 7636), the device flow (RFC 8628), renewal and revocation. The client keeps all state
 * of a sign-in, so any node can take any step. Thread-safe.
 *
 * <p>Each step throws {@code UNAUTHENTICATED} if it is refused, {@code STORE_UNAVAILABLE} if the
 * provider cannot be used, and {@code TOO_MANY_REQUESTS}. No message contains a token or a code.
 */
public final class SignIn {
  /** The scopes that are requested, as far as the provider offers them. */
  private static final List<String> SCOPES =
      List.of("email", "profile", "groups", "offline_access");

  /** The callers are not authenticated yet, so they must not be able to pile up requests. */
  private static final int MAX_STEPS = 16;

  private static final long RETRY_AFTER_MS = 1_000;
  private static final Duration METADATA_TIME_TO_LIVE = Duration.ofMinutes(1);

  private final IssuerClient issuer;
  private final ClientID clientId;
  private final IDTokenValidator validator;
  private final InstantSource clock;
  private final Semaphore steps = new Semaphore(MAX_STEPS);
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
      JWSKeySelector<SecurityContext> keys,
      InstantSource clock) {
    this.issuer = issuer;
    this.clientId = new ClientID(clientId);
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
          AuthenticationRequest request =
              new AuthenticationRequest.Builder(ResponseType.CODE, scope, clientId, redirectUri)
                  .endpointURI(
                      issuer.checked(
                          "authorization_endpoint", provider.getAuthorizationEndpointURI()))
                  .state(new State())
                  .nonce(new Nonce())
                  .codeChallenge(verifier, CodeChallengeMethod.S256)
                  // OpenID Connect Core 1.0, section 11.
                  .prompt(scope.contains("offline_access") ? new Prompt(Prompt.Type.CONSENT) : null)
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
              provider,
              new AuthorizationCodeGrant(
                  code, attempt.redirectUri, new CodeVerifier(attempt.codeVerifier)),
              new Nonce(attempt.nonce));
        });
  }

  /** Begins a device flow. */
  public Device beginDevice() {
    return step(
        provider -> {
          URI endpoint =
              issuer.checked(
                  "device_authorization_endpoint", provider.getDeviceAuthorizationEndpointURI());
          var response =
              DeviceAuthorizationResponse.parse(
                  send(new DeviceAuthorizationRequest(endpoint, clientId, scope(provider))));
          if (!response.indicatesSuccess()) {
            throw refused(response.toErrorResponse().getErrorObject());
          }
          var device = response.toSuccessResponse();
          return new Device(
              Objects.requireNonNullElse(
                  device.getVerificationURIComplete(), device.getVerificationURI()),
              device.getUserCode().getValue(),
              device.getDeviceCode().getValue(),
              device.getInterval(),
              device.getLifetime());
        });
  }

  /** Asks once whether the person has confirmed a device flow. */
  public Result pollDevice(String deviceCode) {
    return step(
        provider -> tokens(provider, new DeviceCodeGrant(new DeviceCode(deviceCode)), null));
  }

  /** Returns a new token, which has the person's present groups. */
  public Result renew(String refreshToken) {
    // A stalled provider would use up the refresh token after the timeout, so it must respond to a
    // discovery first.
    discovered = null;
    return step(
        provider -> tokens(provider, new RefreshTokenGrant(new RefreshToken(refreshToken)), null));
  }

  /**
   * Revokes a refresh token, and returns the page that ends the person's session at the provider,
   * as far as the provider offers these.
   */
  public Optional<URI> end(@Nullable String refreshToken) {
    return step(
        provider -> {
          if (refreshToken != null && provider.getRevocationEndpointURI() != null) {
            URI endpoint =
                issuer.checked("revocation_endpoint", provider.getRevocationEndpointURI());
            HTTPResponse response =
                send(
                    new TokenRevocationRequest(endpoint, clientId, new RefreshToken(refreshToken)));
            if (!response.indicatesSuccess()) {
              throw refused(ErrorObject.parse(response));
            }
          }
          URI page = provider.getEndSessionEndpointURI();
          return page == null
              ? Optional.empty()
              : Optional.of(issuer.checked("end_session_endpoint", page));
        });
  }

  private Result tokens(
      OIDCProviderMetadata provider, AuthorizationGrant grant, @Nullable Nonce nonce)
      throws IOException, ParseException {
    URI endpoint = issuer.checked("token_endpoint", provider.getTokenEndpointURI());
    TokenResponse response =
        OIDCTokenResponseParser.parse(
            send(new TokenRequest.Builder(endpoint, clientId, grant).build()));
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
          Duration.between(
                  claims.getIssueTime().toInstant(), claims.getExpirationTime().toInstant())
              .toSeconds(),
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
  private static HTTPResponse send(Request request) throws IOException {
    HTTPResponse response = IssuerClient.send(request.toHTTPRequest());
    if (response.getStatusCode() > HTTPResponse.SC_FORBIDDEN) {
      throw new IOException(
          "status " + response.getStatusCode() + " from " + request.getEndpointURI());
    }
    return response;
  }

  private static Scope scope(OIDCProviderMetadata provider) {
    Scope offered = Objects.requireNonNullElse(provider.getScopes(), new Scope("email", "profile"));
    var scope = new Scope("openid");
    SCOPES.stream().filter(offered::contains).forEach(scope::add);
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
    String code = String.valueOf(error.getCode());
    return refused(
        "The provider has refused the sign-in"
            + (code.matches("[a-z_]{1,40}") ? " (" + code + ")." : "."));
  }

  private static StoreException refused(String reason) {
    return StoreErrors.of(ErrorCode.UNAUTHENTICATED, reason + " Sign in again.");
  }
}

package io.varve.security;

import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for who may use the service. {@link #check} verifies that they are safe for the
 * addresses on which it listens; no port and no store is opened before that check.
 *
 * @param security the settings as the operator wrote them
 * @param tokens the tokens of these settings
 * @param mayHaveNoCallers whether the settings have an empty list of tokens or grants, and so have
 *     not merely forgotten them
 * @param listeners the addresses on which the service will listen
 * @param clock the clock by which tokens expire
 */
public record AccessRules(
    SecurityProperties security,
    TokenTable tokens,
    boolean mayHaveNoCallers,
    List<Listener> listeners,
    InstantSource clock) {
  private static final Logger log = LoggerFactory.getLogger(AccessRules.class);

  static final String NO_CALLERS =
      "Access: the settings have no token and no grant, so all requests are refused. Create a token"
          + " with the command new-token, and add it to the settings.";

  public AccessRules {
    listeners = List.copyOf(listeners);
  }

  /**
   * An address on which a server listens.
   *
   * @param setting the name of the setting
   * @param address null for all addresses of the machine
   * @param encrypted whether it uses TLS
   */
  public record Listener(String setting, @Nullable InetAddress address, boolean encrypted) {
    boolean isLoopback() {
      return address != null && address.isLoopbackAddress();
    }

    private String risk() {
      return setting.startsWith("management.")
          ? "read the Actuator endpoints"
          : "read, change and delete all data";
    }

    private String where() {
      return address == null
          ? setting + " is not set, which means all addresses of the machine"
          : setting + " is " + address.getHostAddress() + ", which is not loopback";
    }
  }

  /**
   * Throws {@link SecuritySettingsException} unless these rules are safe, and logs who has access.
   */
  public void check() {
    if (security.mode() == SecurityProperties.Mode.NONE) {
      checkAnonymous();
    } else {
      checkIssuers();
      checkTokens();
    }
  }

  private void logIssuer(JwtSettings jwt) {
    log.info(
        "Access: requests may have a JSON Web Token of {} for {}. Health checks need"
            + " no token.{}",
        jwt.describe(),
        jwt.acceptedAudiences(),
        plainTextWarning());
    if (jwt.issuerUri() == null) {
      log.warn(
          "Access: varve.security.jwt.issuer-uri is not set, so tokens of any"
              + " issuer are accepted if they are signed with one of the configured keys."
              + " Set issuer-uri to the issuer of your tokens.");
    }
    if (jwt.hasKeysInPlainText()) {
      log.warn(
          "Access: the keys of the issuer come over plain HTTP. An attacker on that network can"
              + " forge tokens with full access. Use an https URL.");
    }
  }

  /**
   * Throws {@link SecuritySettingsException} if callers that have a certificate could not use their
   * certificate.
   *
   * @param isRequested whether a server asks its clients for certificates
   * @param isInCluster whether other nodes forward requests to this one
   */
  public void checkCertificates(boolean isRequested, boolean isInCluster) {
    if (security.tokens().values().stream().allMatch(each -> each.certificateSubject() == null)) {
      return;
    }
    if (!isRequested) {
      throw new SecuritySettingsException(
          "A caller has a certificate-subject, but the server asks for no client certificates.",
          "Turn on TLS with a truststore, and set server.ssl.client-auth to want or need.");
    }
    if (isInCluster && security.forwarders().isEmpty()) {
      throw new SecuritySettingsException(
          "A caller has a certificate-subject, but no node may forward requests of such callers.",
          "Set varve.security.forwarders.<name> to the subject of each node's certificate.");
    }
  }

  private void checkIssuers() {
    if (security.mode() == SecurityProperties.Mode.JWT && !security.hasIssuer()) {
      throw new SecuritySettingsException(
          "varve.security.mode is jwt, but no issuer is configured.",
          "Set varve.security.jwt.issuer-uri and varve.security.jwt.audiences.");
    }
    if (security.hasIssuer()
        && tokens.isEmpty()
        && security.grants().isEmpty()
        && !mayHaveNoCallers) {
      throw new SecuritySettingsException(
          "There is an issuer, but no grant: all requests would be refused. The claims of a JWT"
              + " give no rights.",
          "Give groups or subjects their roles below varve.security.grants; see"
              + " docs/start/running.md.");
    }
    Stream.concat(Stream.ofNullable(security.jwt()), security.issuers().values().stream())
        .forEach(this::logIssuer);
  }

  private void checkTokens() {
    if (!tokens.isEmpty()) {
      log.info(
          "Access: requests need a token; the tokens are {}. Health checks need no token.{}",
          tokens.description(),
          plainTextWarning());
      tokens.warnOfExpired(clock.instant());
    } else if (security.grants().isEmpty() && mayHaveNoCallers) {
      log.warn(NO_CALLERS);
    } else if (!security.hasIssuer()) {
      throw new SecuritySettingsException(
          "varve.security.mode is token, but there is no token: all requests would be refused.",
          "Create one with the command new-token, and add what it prints to the settings. To start"
              + " without a token, set varve.security.tokens to {}.");
    }
  }

  private String plainTextWarning() {
    boolean isPlain =
        listeners.stream().anyMatch(listener -> !listener.isLoopback() && !listener.encrypted());
    return isPlain
        ? " Tokens cross the network in plain text, unless a proxy encrypts them; turn on TLS with"
            + " server.ssl."
        : "";
  }

  private void checkAnonymous() {
    if (!tokens.isEmpty()) {
      throw withoutEffect("tokens below varve.security.tokens", "the tokens");
    } else if (security.hasIssuer()) {
      String prefix = security.jwt() == null ? TrustedIssuers.PREFIX : JwtSettings.PREFIX;
      throw withoutEffect("settings below " + prefix, "them");
    }
    List<Listener> open = listeners.stream().filter(listener -> !listener.isLoopback()).toList();
    if (open.isEmpty()) {
      log.info(
          "Access: open to all users of this machine, and closed to other machines"
              + " (varve.security.mode is none, and the service listens on loopback only).");
    } else if (security.allowAnonymous()) {
      log.warn(
          "Access: OPEN to all clients that can reach {}, since varve.security.allow-anonymous is"
              + " true. Each of them may read, change and delete all data.",
          open.stream().map(Listener::setting).toList());
    } else {
      throw refusal(open.getFirst());
    }
  }

  private static SecuritySettingsException withoutEffect(String found, String removed) {
    return new SecuritySettingsException(
        "There are " + found + ", but varve.security.mode is none: they would have no effect.",
        "Set varve.security.mode to token, or remove " + removed + ".");
  }

  private static SecuritySettingsException refusal(Listener listener) {
    return new SecuritySettingsException(
        "varve.security.mode is none, and %s: all clients that can reach it could %s."
            .formatted(listener.where(), listener.risk()),
        ("Set varve.security.mode (VARVE_SECURITY_MODE) to token and give it tokens or grants, or"
                + " set %s to 127.0.0.1. If something else decides who can reach the service, such"
                + " as a proxy or a network policy, set varve.security.allow-anonymous"
                + " (VARVE_SECURITY_ALLOWANONYMOUS) to true.")
            .formatted(listener.setting()));
  }
}

package io.varve.security;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import io.varve.security.oidc.IssuerClient;
import io.varve.security.oidc.IssuerKeys;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The issuer whose JSON Web Tokens are accepted, and the claims that they must have.
 *
 * @param issuerUri URI of the issuer, exactly as it appears in the "iss" claim of tokens. The URI
 *     is also used to discover the issuer's keys
 * @param jwkSetUri URL of the issuer's key set. If it is set, the keys are not discovered through
 *     issuer-uri
 * @param publicKeyLocation PEM file with the issuer's public key, used instead of a key set
 * @param audiences accepted audiences. A token must name at least one of these audiences
 * @param algorithms accepted signature algorithms: RS256 to RS512, PS256 to PS512, ES256 to ES512
 * @param groupsClaim claim that contains the caller's groups. Use dots to name a nested claim
 * @param clientId id of the OpenID Connect client with which people sign in to the console and the
 *     command line. The id is also an accepted audience
 * @param clientSecret secret of the OpenID Connect client, if it has one
 */
public record JwtSettings(
    @Nullable String issuerUri,
    @Nullable String jwkSetUri,
    @Nullable String publicKeyLocation,
    @DefaultValue List<String> audiences,
    @DefaultValue({"RS256", "ES256"}) List<String> algorithms,
    @DefaultValue("groups") String groupsClaim,
    @Nullable String clientId,
    @Nullable String clientSecret) {
  static final String PREFIX = SecurityProperties.PREFIX + ".jwt";

  private static final String ALGORITHMS =
      "RS256, RS384, RS512, PS256, PS384, PS512, ES256, ES384 and ES512";
  private static final Set<String> KNOWN_ALGORITHMS =
      Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

  /** How far the clock of an issuer may differ, as in Spring Security's default. */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(60);

  /**
   * Throws {@link SecuritySettingsException} if tokens cannot be verified with these settings,
   * which are below {@code prefix}.
   */
  void check(String prefix) {
    checkKeys(prefix);
    if (acceptedAudiences().isEmpty() || acceptedAudiences().stream().anyMatch(String::isBlank)) {
      throw new SecuritySettingsException(
          "The setting "
              + prefix
              + ".audiences is empty or has an empty value, so tokens that the issuer created"
              + " for other services would be accepted.",
          "Set it to the name that the issuer has for this service.");
    }
    if (algorithms.isEmpty() || !KNOWN_ALGORITHMS.containsAll(algorithms)) {
      throw new SecuritySettingsException(
          "The setting "
              + prefix
              + ".algorithms is empty or names an algorithm that is not supported. Without a"
              + " signature, or with a shared secret, the origin of a token cannot be proved.",
          "Use one or more of " + ALGORITHMS + ".");
    }
    if (clientId != null && issuerUri == null) {
      throw new SecuritySettingsException(
          "The setting " + prefix + ".client-id needs issuer-uri.",
          "Set issuer-uri to the URL of your OpenID provider.");
    }
    if (clientSecret != null && (clientId == null || clientSecret.isBlank())) {
      throw new SecuritySettingsException(
          "The setting " + prefix + ".client-secret is blank, or client-id is missing.",
          "Set both, or remove client-secret for a public client.");
    }
    if (groupsClaim.isBlank()) {
      throw new SecuritySettingsException(
          "The setting " + prefix + ".groups-claim is blank.",
          "Set it to the name of a claim, or remove it for the default.");
    }
  }

  private void checkKeys(String prefix) {
    checkAddress(prefix + ".issuer-uri", issuerUri);
    checkAddress(prefix + ".jwk-set-uri", jwkSetUri);
    if (issuerUri == null && jwkSetUri == null && publicKeyLocation == null) {
      throw new SecuritySettingsException(
          "There are settings below " + prefix + ", but no issuer is configured.",
          "Set " + prefix + ".issuer-uri, or jwk-set-uri, or public-key-location.");
    }
    if (jwkSetUri != null && publicKeyLocation != null) {
      throw new SecuritySettingsException(
          "Both " + prefix + ".jwk-set-uri and public-key-location are set.",
          "Remove one of them: the keys come from one place.");
    }
    if (jwkSetUri != null && issuerUri == null) {
      throw new SecuritySettingsException(
          "The setting "
              + prefix
              + ".issuer-uri is missing. Several issuers may share a key set, and the tokens of all"
              + " of them would be accepted.",
          "Set it to the claim iss of your tokens.");
    }
    if (publicKeyLocation != null) {
      var _ = PublicKeyFile.read(publicKeyLocation, prefix);
    }
  }

  private static void checkAddress(String property, @Nullable String text) {
    if (text != null && !isHttpUrl(text)) {
      throw new SecuritySettingsException(
          "The setting " + property + " is not an HTTP or HTTPS URL.",
          "Set it to a URL such as https://issuer.example.com/realm.");
    }
  }

  private static boolean isHttpUrl(String text) {
    try {
      URI address = URI.create(text);
      boolean isHttp = "https".equals(address.getScheme()) || "http".equals(address.getScheme());
      return isHttp
          && address.getHost() != null
          && address.getRawUserInfo() == null
          && address.getRawFragment() == null;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /** Whether an attacker on the network could substitute the keys of the issuer. */
  boolean hasKeysInPlainText() {
    String source = jwkSetUri == null ? issuerUri : jwkSetUri;
    if (publicKeyLocation != null || source == null || !source.startsWith("http:")) {
      return false;
    }
    String host = URI.create(source).getHost();
    try {
      return !host.equals("localhost")
          && (!host.matches("[0-9.]+|\\[.*]") || !InetAddress.getByName(host).isLoopbackAddress());
    } catch (UnknownHostException _) {
      return true;
    }
  }

  /** Returns the issuer, or else the source of its keys, for the log. */
  String describe() {
    return Stream.of(issuerUri, jwkSetUri, publicKeyLocation)
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow();
  }

  List<String> acceptedAudiences() {
    return Stream.concat(audiences.stream(), Stream.ofNullable(clientId)).distinct().toList();
  }

  JwtClaimsValidator validator(InstantSource clock) {
    return new JwtClaimsValidator(issuerUri, Set.copyOf(acceptedAudiences()), CLOCK_SKEW, clock);
  }

  /**
   * Returns the keys of the issuer, and hands their cache, if they have one, to {@code monitor}.
   * Call after {@link #check}; does not contact the issuer yet.
   */
  JWSKeySelector<SecurityContext> keys(String prefix, Consumer<IssuerKeys> monitor) {
    Set<JWSAlgorithm> accepted = new HashSet<>();
    algorithms.forEach(name -> accepted.add(JWSAlgorithm.parse(name)));
    if (publicKeyLocation != null) {
      return onlyKey(PublicKeyFile.read(publicKeyLocation, prefix), accepted);
    }
    var issuer = new IssuerClient(Objects.requireNonNull(issuerUri));
    URI url = jwkSetUri == null ? null : URI.create(jwkSetUri);
    var cache = new IssuerKeys(() -> issuer.fetchKeys(url), System::nanoTime);
    monitor.accept(cache);
    return new JWSVerificationKeySelector<>(accepted, cache);
  }

  /**
   * Selects {@code key} for all tokens, whatever key they name. The key is used only with
   * algorithms of its own type, so the bytes of a public key cannot be passed off as a shared
   * secret.
   */
  private static JWSKeySelector<SecurityContext> onlyKey(
      PublicKey key, Set<JWSAlgorithm> accepted) {
    JWSAlgorithm.Family kind =
        key instanceof RSAPublicKey ? JWSAlgorithm.Family.RSA : JWSAlgorithm.Family.EC;
    accepted.retainAll(kind);
    return (header, _) -> accepted.contains(header.getAlgorithm()) ? List.of(key) : List.of();
  }

  /** Omits the secret, which may also differ between nodes while it is rotated. */
  @Override
  public String toString() {
    return "JwtSettings[issuerUri=%s, jwkSetUri=%s, publicKeyLocation=%s, audiences=%s, algorithms=%s, groupsClaim=%s, clientId=%s]"
        .formatted(
            issuerUri, jwkSetUri, publicKeyLocation, audiences, algorithms, groupsClaim, clientId);
  }

  /**
   * Returns these settings as a text with the public key in place of its file, to compare nodes.
   */
  public String effect() {
    if (publicKeyLocation == null) {
      return toString();
    }
    byte[] key = PublicKeyFile.read(publicKeyLocation, PREFIX).getEncoded();
    return toString()
        .replace("=" + publicKeyLocation + ",", "=" + HexFormat.of().formatHex(key) + ",");
  }
}

package io.varve.config;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.model.NodeProfile;
import io.varve.model.KeyRanges;
import io.varve.security.HashedToken;
import io.varve.security.TokenAuthenticator;
import io.varve.security.access.Action;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/** The profile of this node, which follows reloaded tokens and certificates. Thread-safe. */
final class LocalNodeProfile implements Supplier<NodeProfile> {
  private final TokenAuthenticator tokens;

  @GuardedBy("this")
  private final Map<String, String> digests = new HashMap<>();

  @GuardedBy("this")
  private Set<String> fingerprints = Set.of();

  @GuardedBy("this")
  private @Nullable List<HashedToken> digestedTokens;

  /**
   * Creates a profile without certificates. {@code settings} are those of {@link SharedSettings}.
   */
  LocalNodeProfile(Map<String, String> settings, TokenAuthenticator tokens) {
    this.tokens = tokens;
    settings.forEach(this::set);
  }

  private synchronized void set(String name, String value) {
    digests.put(name, NodeProfile.digest(value.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * Sets the certificates of the HTTP API. Throws {@link IllegalStateException} if they cannot be
   * read.
   */
  synchronized void setApiBundle(SslBundle bundle) {
    Set<String> found = new HashSet<>();
    Set<String> authorities = new TreeSet<>();
    try {
      KeyStore keys =
          Objects.requireNonNull(
              bundle.getStores().getKeyStore(), "The SSL bundle of the API has no keystore.");
      for (String alias : Collections.list(keys.aliases())) {
        Certificate[] chain = keys.getCertificateChain(alias);
        if (chain != null) {
          found.add(NodeProfile.digest(chain[0].getEncoded()));
          authorities.add(authorityOf(chain));
        }
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "Cannot read the certificate of the API. Check server.ssl.", e);
    }
    fingerprints = found;
    set("the authority of the API's certificate", authorities.toString());
  }

  /**
   * Returns the name of the authority that clients must trust; empty for a self-signed certificate.
   */
  private static String authorityOf(Certificate[] chain) {
    var issuer = ((X509Certificate) chain[chain.length - 1]).getIssuerX500Principal();
    return issuer.equals(((X509Certificate) chain[0]).getSubjectX500Principal())
        ? ""
        : issuer.getName();
  }

  @Override
  public synchronized NodeProfile get() {
    List<HashedToken> current = tokens.tokens();
    if (!current.equals(digestedTokens)) {
      digestedTokens = current;
      set(
          "varve.security.tokens",
          current.stream().map(LocalNodeProfile::describe).sorted().toList().toString());
    }
    return new NodeProfile(digests, fingerprints);
  }

  private static String describe(HashedToken token) {
    List<KeyRanges> rights = Arrays.stream(Action.values()).map(token.owner()::of).toList();
    return "%s %s %s %s"
        .formatted(
            token.owner().id(),
            HexFormat.of().formatHex(token.sha256()),
            token.expiresAt(),
            rights);
  }
}

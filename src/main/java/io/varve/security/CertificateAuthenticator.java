package io.varve.security;

import io.varve.security.access.Principal;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Identifies callers and forwarding nodes by their client certificates. Thread-safe. */
public final class CertificateAuthenticator {
  private final TokenAuthenticator known;
  private final Set<String> forwarders = new HashSet<>();
  private final InstantSource clock;

  /** Throws {@link SecuritySettingsException} if the subject of a forwarder is invalid. */
  public CertificateAuthenticator(TokenAuthenticator known, AccessRules rules) {
    this.known = known;
    this.clock = rules.clock();
    for (String text : rules.security().forwarders().values()) {
      forwarders.add(ClientCertificate.parseSubject("varve.security.forwarders", text));
    }
  }

  /** Returns the caller that has this certificate now, or null. */
  public @Nullable Principal owner(ClientCertificate certificate) {
    return isValid(certificate)
        ? known.owner(TokenAuthenticator.hashOfSubject(certificate.subject()))
        : null;
  }

  /** Whether the peer with this certificate may name the certificate of another caller. */
  public boolean mayForward(ClientCertificate peer) {
    return isValid(peer) && forwarders.contains(peer.subject());
  }

  private boolean isValid(ClientCertificate certificate) {
    return !clock.instant().isAfter(certificate.expiresAt());
  }
}

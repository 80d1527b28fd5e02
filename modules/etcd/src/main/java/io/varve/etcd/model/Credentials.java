package io.varve.etcd.model;

import java.security.cert.X509Certificate;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a client has presented. A token takes precedence over a certificate.
 *
 * @param token a token without the word "Bearer", or null
 * @param certificate the verified certificate of the client's connection, or null
 * @param address the address from which the client connects, for the audit log
 */
public record Credentials(
    @Nullable String token, @Nullable Certificate certificate, String address) {
  private static final String BEARER = "Bearer ";

  /**
   * A verified client certificate.
   *
   * @param subject the distinguished name in the form of RFC 2253
   */
  public record Certificate(String subject, Instant expiresAt) {
    public static Certificate of(X509Certificate verified) {
      return new Certificate(
          verified.getSubjectX500Principal().getName(), verified.getNotAfter().toInstant());
    }
  }

  /** Returns the token in the value of a header, which may begin with "Bearer"; null if none. */
  public static @Nullable String tokenOf(@Nullable String header) {
    if (header == null || header.isEmpty()) {
      return null;
    }
    boolean hasScheme = header.regionMatches(true, 0, BEARER, 0, BEARER.length());
    return hasScheme ? header.substring(BEARER.length()).strip() : header;
  }

  /** Describes the credentials without revealing the token. */
  @Override
  public String toString() {
    return "Credentials[" + address + "]";
  }
}

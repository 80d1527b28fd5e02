package io.varve.security;

import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.security.auth.x500.X500Principal;

/**
 * The facts of a verified client certificate by which a caller is identified.
 *
 * @param subject the distinguished name in the form of RFC 2253; its values are compared exactly
 * @param expiresAt the end of its validity, which a connection or a TLS session may outlast
 */
public record ClientCertificate(String subject, Instant expiresAt) {
  public static ClientCertificate of(X509Certificate verified) {
    return new ClientCertificate(
        verified.getSubjectX500Principal().getName(), verified.getNotAfter().toInstant());
  }

  /**
   * Returns the subject that a setting names. Throws a {@link SecuritySettingsException} that does
   * not quote the text.
   */
  static String parseSubject(String setting, String text) {
    String subject;
    try {
      subject = new X500Principal(text).getName();
    } catch (IllegalArgumentException _) {
      subject = "";
    }
    if (subject.isEmpty()) {
      throw new SecuritySettingsException(
          "The setting " + setting + " is not a subject such as CN=billing,O=Example.",
          "Copy it from: openssl x509 -noout -subject -nameopt RFC2253 -in client.crt");
    }
    return subject;
  }
}

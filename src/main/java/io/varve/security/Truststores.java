package io.varve.security;

import org.springframework.boot.ssl.SslBundle;

/** Checks the TLS of the ports that admit clients by their certificates. */
public final class Truststores {
  private Truststores() {}

  /**
   * Throws {@link SecuritySettingsException} unless {@code bundle} has a truststore. Without a
   * truststore, Java trusts the public authorities, which give certificates to any applicant.
   *
   * @param setting the setting that makes the port ask for certificates
   */
  public static void require(SslBundle bundle, String setting) {
    if (bundle.getStores().getTrustStore() == null) {
      throw new SecuritySettingsException(
          setting
              + " makes a port admit clients by their certificates, but its TLS has no truststore:"
              + " the certificates of all public authorities would be trusted.",
          "Give the SSL bundle a truststore with your own authority.");
    }
  }
}

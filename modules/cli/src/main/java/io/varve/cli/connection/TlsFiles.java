package io.varve.cli.connection;

import static java.util.Objects.requireNonNull;

import io.varve.cli.output.CommandException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.pem.PemContent;

/**
 * The PEM files for a TLS connection. They are read by the same parser as the files of the server,
 * which accepts keys in PKCS#8, PKCS#1 and SEC 1.
 *
 * @param authorities the certificates to trust; null for those of the JDK
 * @param certificate the client certificate, followed by its chain; null for none
 * @param key the private key of the client certificate; null if it is in the same file
 */
public record TlsFiles(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
  /** Returns a copy of these files in which each missing file is taken from {@code defaults}. */
  TlsFiles or(TlsFiles defaults) {
    Path trusted = authorities == null ? defaults.authorities : authorities;
    return certificate == null
        ? new TlsFiles(trusted, defaults.certificate, key == null ? defaults.key : key)
        : new TlsFiles(trusted, certificate, key); // another certificate's key would not fit
  }

  boolean isEmpty() {
    return authorities == null && certificate == null && key == null;
  }

  /** Reads the files. Throws a {@link CommandException} if one is missing or invalid. */
  public SSLContext read() {
    if (certificate == null && key != null) {
      throw CommandException.usage(
          "The key " + key + " needs its certificate. Name the certificate file with --cert.");
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          certificate == null ? null : identity(certificate, key == null ? certificate : key),
          authorities == null ? null : trust(authorities),
          null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw CommandException.usage(
          "Cannot set up TLS: " + e.getMessage() + ". Check --cacert, --cert and --key.");
    }
  }

  private static TrustManager[] trust(Path file) throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (Certificate authority : certificates(file)) {
      store.setCertificateEntry("authority " + store.size(), authority);
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static KeyManager[] identity(Path certificate, Path key)
      throws GeneralSecurityException, IOException {
    List<X509Certificate> chain = certificates(certificate);
    KeyStore store = emptyStore();
    char[] noPassword = {};
    PrivateKey secret = privateKey(key, chain.getFirst().getPublicKey());
    store.setKeyEntry("client", secret, noPassword, chain.toArray(Certificate[]::new));
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, noPassword);
    return factory.getKeyManagers();
  }

  /**
   * Returns an empty key store. The type is JKS, because the store exists only in memory and PKCS12
   * would waste time on deriving keys.
   */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private static List<X509Certificate> certificates(Path file) {
    String text = text(file);
    if (!text.contains("BEGIN CERTIFICATE-")) {
      throw CommandException.usage(
          file + " has no certificate. Name a PEM file with BEGIN CERTIFICATE.");
    }
    try {
      return pem(text).getCertificates();
    } catch (IllegalStateException | IllegalArgumentException _) {
      throw CommandException.usage(file + " has an invalid certificate. Copy the file again.");
    }
  }

  private static PrivateKey privateKey(Path file, PublicKey publicKey) {
    String text = text(file);
    if (text.contains("ENCRYPTED PRIVATE KEY") || text.contains("4,ENCRYPTED")) {
      throw CommandException.usage(
          "The key in " + file + " is encrypted. Decrypt it with 'openssl pkey'.");
    }
    if (!text.contains("PRIVATE KEY-")) {
      throw CommandException.usage(
          file + " has no private key. Name the PEM file of the private key with --key.");
    }
    try {
      return forCertificate(requireNonNull(pem(text).getPrivateKey()), publicKey);
    } catch (GeneralSecurityException
        | IllegalStateException _) { // their messages may quote the key
      throw CommandException.usage(
          "%s has no valid %s key, which the certificate needs. Check --cert and --key."
              .formatted(file, publicKey.getAlgorithm()));
    }
  }

  /**
   * Returns the key for the algorithm of a certificate, or throws if the key has another algorithm.
   * An EC key gets the curve of the certificate, because the parser assumes P-384 if a key in SEC 1
   * names no curve.
   */
  private static PrivateKey forCertificate(PrivateKey key, PublicKey publicKey)
      throws GeneralSecurityException {
    return KeyFactory.getInstance(publicKey.getAlgorithm())
        .generatePrivate(
            key instanceof ECPrivateKey secret && publicKey instanceof ECPublicKey certified
                ? new ECPrivateKeySpec(secret.getS(), certified.getParams())
                : new PKCS8EncodedKeySpec(key.getEncoded()));
  }

  /** Restores the line breaks that PEM loses in an unquoted shell variable, and parses the text. */
  private static PemContent pem(String text) {
    return PemContent.of(text.replaceAll("[ \t]|(?<=KEY-----|CERTIFICATE-----)", "\n"));
  }

  private static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      throw CommandException.usage("Cannot read " + file + ". Check its path and permissions.");
    }
  }
}

package io.varve.cli.connection;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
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
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files for a TLS connection.
 *
 * @param authorities the certificates to trust; null for those of the JDK
 * @param certificate the client certificate, followed by its chain; null for none
 * @param key the private key of the client certificate; null if it is in the same file
 */
public record TlsFiles(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
  private static final int DER_OCTET_STRING = 0x04;
  private static final int DER_SEQUENCE = 0x30;
  private static final int DER_LONG_LENGTH = 0x80;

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
      throw usage(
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
      throw usage("Cannot set up TLS: " + e.getMessage() + ". Check --cacert, --cert and --key.");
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
    List<Certificate> chain = certificates(certificate);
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

  private static List<Certificate> certificates(Path file) {
    List<Certificate> all = new ArrayList<>();
    Matcher block = blocks("CERTIFICATE", text(file));
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      while (block.find()) {
        all.add(factory.generateCertificate(new ByteArrayInputStream(content(block))));
      }
    } catch (CertificateException | IllegalArgumentException _) {
      throw usage(file + " has an invalid certificate. Copy the file again.");
    }
    if (all.isEmpty()) {
      throw usage(file + " has no certificate. Name a PEM file with BEGIN CERTIFICATE.");
    }
    return all;
  }

  private static PrivateKey privateKey(Path file, PublicKey publicKey) {
    String text = text(file);
    if (text.contains("ENCRYPTED PRIVATE KEY") || text.contains("4,ENCRYPTED")) {
      throw usage("The key in " + file + " is encrypted. Decrypt it with 'openssl pkey'.");
    }
    Matcher block = blocks("(?:RSA |EC )?PRIVATE KEY", text);
    if (!block.find()) {
      throw usage(file + " has no private key. Name the PEM file of the private key with --key.");
    }
    try {
      byte[] encoded =
          block.group(1).equals("PRIVATE KEY") ? content(block) : pkcs8(content(block), publicKey);
      return KeyFactory.getInstance(publicKey.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(encoded));
    } catch (GeneralSecurityException
        | IllegalArgumentException _) { // their messages may quote the key
      throw usage(
          "%s has no valid %s key, which the certificate needs. Check --cert and --key."
              .formatted(file, publicKey.getAlgorithm()));
    }
  }

  /**
   * Converts a key from PKCS#1 or SEC 1, which cert-manager and cfssl write, to PKCS#8. PKCS#8 is a
   * sequence of the version 0, the algorithm identifier, and the key. The algorithm identifier is
   * copied from the start of the public key.
   */
  private static byte[] pkcs8(byte[] key, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = 2 + ((info[1] & DER_LONG_LENGTH) == 0 ? 0 : (info[1] & 0x7f));
    var sequence = new ByteArrayOutputStream();
    sequence.writeBytes(new byte[] {2, 1, 0});
    sequence.writeBytes(Arrays.copyOfRange(info, start, start + 2 + info[start + 1]));
    sequence.writeBytes(der(DER_OCTET_STRING, key));
    return der(DER_SEQUENCE, sequence.toByteArray());
  }

  private static byte[] der(int tag, byte[] content) {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (content.length > 0xff) {
      out.write(DER_LONG_LENGTH | 2);
      out.write(content.length >> 8);
    } else if (content.length >= DER_LONG_LENGTH) {
      out.write(DER_LONG_LENGTH | 1);
    }
    out.write(content.length);
    out.writeBytes(content);
    return out.toByteArray();
  }

  private static Matcher blocks(String label, String text) {
    return Pattern.compile("-----BEGIN (" + label + ")-----([^-]*)-----END ").matcher(text);
  }

  private static byte[] content(Matcher block) {
    return Base64.getMimeDecoder().decode(block.group(2));
  }

  private static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      throw usage("Cannot read " + file + ". Check its path and permissions.");
    }
  }

  private static CommandException usage(String message) {
    return new CommandException(ExitCode.USAGE, message);
  }
}

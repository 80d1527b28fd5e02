package io.varve.security;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.autoconfigure.ssl.SslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Reports when the certificates of the SSL bundles expire, and whether their files can be reloaded.
 * One thread calls {@link #read}; any thread may ask for the results.
 */
public final class CertificateMonitor {
  /*
   * Spring Boot only logs a reload that fails, and accepts a key that does not belong to its
   * certificate. So this class reads the files of each reloaded bundle itself. The expiry comes from
   * the bundle in use: a renewed file does not help a service that has not loaded it.
   */

  private static final Logger log = LoggerFactory.getLogger(CertificateMonitor.class);
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA");

  private final SslBundles inUse;
  private final Map<String, Supplier<SslBundle>> files = new HashMap<>();
  private final Map<String, Long> expirySeconds = new ConcurrentHashMap<>();
  private final Map<String, String> failures = new ConcurrentHashMap<>();

  /** Monitors the bundles {@code inUse}, and the files of the bundles that are reloaded. */
  public CertificateMonitor(SslBundles inUse, SslProperties.Bundles settings) {
    this.inUse = inUse;
    settings.getPem().forEach((name, pem) -> watch(name, pem, () -> PropertiesSslBundle.get(pem)));
    settings.getJks().forEach((name, jks) -> watch(name, jks, () -> PropertiesSslBundle.get(jks)));
  }

  private void watch(String name, SslBundleProperties bundle, Supplier<SslBundle> source) {
    if (bundle.isReloadOnUpdate()) {
      files.put(name, source);
    }
  }

  /** The earliest expiry in the chains of all keys, in seconds since 1970; 0 without a key. */
  public long firstExpirySeconds() {
    return expirySeconds.values().stream().mapToLong(Long::longValue).min().orElse(0);
  }

  /** Whether the files of a reloaded bundle were unusable when they were last read. */
  public boolean isFailing() {
    return !failures.isEmpty();
  }

  /** Reads the expiry of each bundle, and checks the files of the bundles that are reloaded. */
  public void read() {
    inUse.getBundleNames().forEach(this::readExpiry);
    files.forEach(this::readFiles);
  }

  private void readExpiry(String name) {
    try {
      KeyStore keys = inUse.getBundle(name).getStores().getKeyStore();
      if (keys == null) {
        return;
      }
      long first = Long.MAX_VALUE;
      for (String alias : aliasesOfKeys(keys)) {
        for (Certificate each : keys.getCertificateChain(alias)) {
          long end = ((X509Certificate) each).getNotAfter().toInstant().getEpochSecond();
          first = Math.min(first, end);
        }
      }
      if (first != Long.MAX_VALUE) {
        expirySeconds.put(name, first);
      }
    } catch (GeneralSecurityException | RuntimeException _) {
      // The servers could not load this update either, and keep the previous certificate.
    }
  }

  private void readFiles(String name, Supplier<SslBundle> source) {
    try {
      check(source.get());
      if (failures.remove(name) != null) {
        log.info("The files of the SSL bundle {} are usable again.", name);
      }
    } catch (GeneralSecurityException | RuntimeException e) {
      String reason = e.toString();
      if (!reason.equals(failures.put(name, reason))) {
        log.warn(
            "The files of the SSL bundle {} are not usable: {}. Replace them with a valid"
                + " certificate and its key.",
            name,
            reason);
      }
    }
  }

  private static void check(SslBundle bundle) throws GeneralSecurityException {
    var _ = bundle.createSslContext(); // loads the key store and the trust store
    KeyStore keys = bundle.getStores().getKeyStore();
    if (keys == null) {
      return;
    }
    String password = bundle.getKey().getPassword();
    password = password == null ? bundle.getStores().getKeyStorePassword() : password;
    for (String alias : aliasesOfKeys(keys)) {
      Key key = keys.getKey(alias, password == null ? null : password.toCharArray());
      checkPair((PrivateKey) key, keys.getCertificate(alias));
    }
  }

  private static void checkPair(PrivateKey key, Certificate certificate)
      throws GeneralSecurityException {
    String algorithm = SIGNATURES.get(key.getAlgorithm());
    if (algorithm == null) {
      return;
    }
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(certificate.getEncoded());
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    signature.update(certificate.getEncoded());
    if (!signature.verify(signed)) {
      throw new SignatureException("The key does not belong to the certificate.");
    }
  }

  private static List<String> aliasesOfKeys(KeyStore keys) throws GeneralSecurityException {
    List<String> aliases = new ArrayList<>();
    for (String alias : Collections.list(keys.aliases())) {
      if (keys.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        aliases.add(alias);
      }
    }
    return aliases;
  }
}

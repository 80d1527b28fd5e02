import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;

/**
 * Adds all certificates of a PEM file to a trust store that has no password. {@code packaging/jdk}
 * runs this program, because {@code keytool} imports only one certificate for each start of a JVM.
 */
final class ImportCertificates {
  private ImportCertificates() {}

  /** Takes the path of the PEM file, and then the path of the trust store. */
  public static void main(String[] args) throws IOException, GeneralSecurityException {
    Path file = Path.of(args[1]);
    KeyStore store = KeyStore.getInstance(file.toFile(), (char[]) null);
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    try (var pem = Files.newInputStream(Path.of(args[0]))) {
      for (Certificate certificate : factory.generateCertificates(pem)) {
        if (store.getCertificateAlias(certificate) == null) {
          store.setCertificateEntry("system-" + store.size(), certificate);
        }
      }
    }
    try (var out = Files.newOutputStream(file)) {
      store.store(out, null);
    }
  }
}

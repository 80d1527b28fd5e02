package io.varve.faults.cluster;

import static java.util.stream.Collectors.joining;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A key store with one self-signed certificate, which all nodes of a run present and trust.
 *
 * @param clientContext of a client that trusts the certificate
 * @param grpcCredentials of a gRPC client that trusts it
 */
record NodeKeyStore(Path file, SSLContext clientContext, ChannelCredentials grpcCredentials) {
  private static final String ALIAS = "node";
  private static final String PASSWORD = "cluster-faults";

  /** Generates a key and a certificate for the loopback address and the given host names. */
  static NodeKeyStore generate(Path file, List<String> hosts) throws IOException {
    String names = hosts.stream().map(host -> ",dns:" + host).collect(joining());
    Subprocesses.run(
        Subprocesses.ofJdk("keytool"),
        "-genkeypair",
        "-alias",
        ALIAS,
        "-keyalg",
        "EC",
        "-dname",
        "CN=node",
        "-ext",
        "san=ip:127.0.0.1" + names,
        "-keystore",
        file,
        "-storepass",
        PASSWORD);
    try {
      KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
      store.setCertificateEntry("trusted", store.getCertificate(ALIAS));
      try (OutputStream bytes = Files.newOutputStream(file)) {
        store.store(bytes, PASSWORD.toCharArray());
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return new NodeKeyStore(
          file,
          context,
          TlsChannelCredentials.newBuilder().trustManager(trust.getTrustManagers()).build());
    } catch (GeneralSecurityException e) {
      throw new IOException("The key store " + file + " cannot be used.", e);
    }
  }

  /** Returns the settings with which a node uses TLS, both to other nodes and for its HTTP API. */
  List<String> settings() {
    String bundle = "--spring.ssl.bundle.jks.nodes.";
    return List.of(
        bundle + "key.alias=" + ALIAS,
        bundle + "keystore.location=file:" + file,
        bundle + "keystore.password=" + PASSWORD,
        bundle + "truststore.location=file:" + file,
        bundle + "truststore.password=" + PASSWORD,
        "--server.ssl.bundle=nodes",
        "--varve.cluster.ssl-bundle=nodes");
  }
}

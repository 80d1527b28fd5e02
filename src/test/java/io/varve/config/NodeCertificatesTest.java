package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.peer.NodeCertificates;
import io.varve.config.settings.ClusterProperties;
import io.varve.security.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;

/** Tests for {@link NodeCertificates} that follow an SSL bundle. */
final class NodeCertificatesTest {
  private static final String NAME = "nodes";

  @TempDir private Path temp;

  private static SslBundle trusting(TestCertificate certificate) throws Exception {
    return SslBundle.of(SslStoreBundle.of(null, null, certificate.trustStore()));
  }

  /** Otherwise the client could resume its session, and would not see the certificate again. */
  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void update_endsSessions(String protocol) throws Exception {
    TestCertificate first = TestCertificate.make(temp, "first");
    TestCertificate second = TestCertificate.make(temp, "second");
    var bundles = new DefaultSslBundleRegistry(NAME, trusting(first));
    SSLContext client = ClusterProperties.certificates(bundles, NAME).forHttp(_ -> false);
    try (SSLServerSocket server =
        (SSLServerSocket)
            TestCertificate.client(first, first).getServerSocketFactory().createServerSocket(0)) {
      assertThat(accepts(client, server, protocol)).isTrue();
      bundles.updateBundle(NAME, trusting(second));
      await().until(() -> !accepts(client, server, protocol));
      bundles.updateBundle(NAME, trusting(first));
      assertThat(accepts(client, server, protocol)).isTrue();
    }
  }

  @Test
  void certificateOfAnotherAuthority_isTrusted_onlyIfAMemberReportsIt() throws Exception {
    TestCertificate api = TestCertificate.make(temp, "api");
    NodeCertificates nodes =
        ClusterProperties.certificates(trusting(TestCertificate.make(temp, "nodes")));
    String fingerprint = NodeProfile.digest(api.certificate().getEncoded());

    try (var server =
        (SSLServerSocket)
            TestCertificate.client(api, api)
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(accepts(nodes.forHttp("other"::equals), server, "TLSv1.3")).isFalse();
      assertThat(accepts(nodes.forHttp(fingerprint::equals), server, "TLSv1.3")).isTrue();
    }
  }

  /** Returns whether the client accepts the certificate of the server, or resumes a session. */
  private static boolean accepts(SSLContext client, SSLServerSocket server, String protocol)
      throws IOException {
    CompletableFuture<Void> responded =
        CompletableFuture.runAsync(
            () -> {
              try (SSLSocket accepted = (SSLSocket) server.accept()) {
                accepted.getOutputStream().write(1);
              } catch (IOException _) {
                // The client sees it.
              }
            });
    try (SSLSocket socket =
        (SSLSocket) client.getSocketFactory().createSocket("localhost", server.getLocalPort())) {
      socket.setEnabledProtocols(new String[] {protocol});
      return socket.getInputStream().read() == 1;
    } catch (SSLHandshakeException _) {
      return false;
    } finally {
      responded.join();
    }
  }
}

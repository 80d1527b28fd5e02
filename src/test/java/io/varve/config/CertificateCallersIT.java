package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.VarveApplication;
import io.varve.client.ForbiddenException;
import io.varve.client.VarveClient;
import io.varve.client.history.KeyVersion;
import io.varve.cluster.ClusterNode;
import io.varve.security.AccessRules;
import io.varve.security.TestCertificate;
import io.varve.security.TokenAuthenticator;
import io.varve.testing.FreePorts;
import io.varve.web.TokenFixture;
import io.varve.web.frames.RequestLog;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Callers with client certificates get the same responses from each node of a cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("system")
final class CertificateCallersIT {
  private static final int SIZE = 3;
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String SITE = "https://app.example";
  private static final String FORWARDED = "Varve-Forwarded-Certificate";
  private static final String OF_ADMIN = "2999-01-01T00:00:00Z CN%3Dnode";

  private final List<Integer> ports = FreePorts.find(2 * SIZE);
  private final List<ConfigurableApplicationContext> nodes = new ArrayList<>();
  private HttpClient billing;
  private HttpClient stranger;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    TestCertificate node = TestCertificate.make(temp, "node");
    TestCertificate known = TestCertificate.make(temp, "billing,O=Example");
    TestCertificate unknown = TestCertificate.make(temp, "billing");
    node.writeKey(temp.resolve("node.key"));
    node.writeCertificate(temp.resolve("node.crt"));
    TestCertificate.writeCertificates(temp.resolve("trusted.crt"), node, known, unknown);
    billing = HttpClient.newBuilder().sslContext(TestCertificate.client(node, known)).build();
    stranger = HttpClient.newBuilder().sslContext(TestCertificate.client(node, unknown)).build();
    for (int i = 0; i < SIZE; i++) {
      nodes.add(startNode(temp, i));
    }
    await()
        .atMost(PATIENCE)
        .until(() -> nodes.stream().allMatch(each -> each.getBean(ClusterNode.class).isReady()));
  }

  /** The certificate of the nodes is a caller too, whose rights no forwarded request may get. */
  private ConfigurableApplicationContext startNode(Path temp, int node) {
    String bundle = "--spring.ssl.bundle.pem.all.";
    String tokens = "--varve.security.tokens.";
    String members =
        IntStream.range(0, SIZE)
            .mapToObj(i -> "n" + i + "=localhost:" + ports.get(SIZE + i) + "/" + ports.get(i))
            .collect(Collectors.joining(","));
    return SpringApplication.run(
        VarveApplication.class,
        "--varve.data-dir=" + temp.resolve("n" + node),
        "--server.port=" + ports.get(node),
        "--server.ssl.bundle=all",
        "--server.ssl.client-auth=want",
        bundle + "keystore.certificate=file:" + temp.resolve("node.crt"),
        bundle + "keystore.private-key=file:" + temp.resolve("node.key"),
        bundle + "truststore.certificate=file:" + temp.resolve("trusted.crt"),
        "--varve.cluster.enabled=true",
        "--varve.cluster.node-id=n" + node,
        "--varve.cluster.members=" + members,
        "--varve.cluster.ssl-bundle=all",
        "--varve.security.mode=token",
        "--varve.security.allowed-origins=" + SITE,
        "--varve.security.forwarders.all=CN=node",
        tokens + "billing.certificate-subject=CN=billing,O=Example",
        tokens + "billing.roles=writer",
        tokens + "billing.prefixes=orders/",
        tokens + "node.certificate-subject=CN=node",
        tokens + "node.roles=writer,admin",
        tokens + "app.sha256=" + TokenFixture.sha256("of-app"),
        tokens + "app.roles=writer");
  }

  @AfterAll
  void stop() {
    billing.shutdownNow();
    stranger.shutdownNow();
    nodes.reversed().forEach(ConfigurableApplicationContext::close);
  }

  private HttpRequest.Builder to(int node, String path) {
    return HttpRequest.newBuilder(URI.create("https://localhost:" + ports.get(node) + path))
        .timeout(PATIENCE);
  }

  private void assertStatus(
      int status, HttpClient client, String method, String key, String... headers) {
    for (int node = 0; node < SIZE; node++) {
      HttpRequest.Builder request =
          to(node, "/v1/kv/" + key + node).method(method, BodyPublishers.noBody());
      if (headers.length > 0) {
        request.headers(headers);
      }
      // The cluster may choose a leader at this moment.
      HttpResponse<String> response =
          await()
              .pollDelay(Duration.ZERO)
              .atMost(PATIENCE)
              .until(
                  () -> client.send(request.build(), BodyHandlers.ofString()),
                  got -> got.statusCode() != 503);
      assertThat(response.statusCode()).as("node %s: %s", node, response.body()).isEqualTo(status);
    }
  }

  @Test
  void certificate_givesTheRightsOfItsSubject() {
    assertStatus(404, billing, "GET", "orders/");
    assertStatus(200, billing, "DELETE", "orders/");
    assertStatus(403, billing, "GET", "users/");
    assertStatus(401, stranger, "GET", "orders/");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void frames_haveTheRightsOfTheCertificateOrTheToken(int node) {
    URI uri = URI.create("https://localhost:" + ports.get(node));
    try (RequestLog requests = RequestLog.of(nodes.get(node));
        VarveClient byCertificate =
            VarveClient.builder(uri).discoverNodes(false).sslContext(billing.sslContext()).build();
        VarveClient byToken =
            VarveClient.builder(uri)
                .discoverNodes(false)
                .sslContext(stranger.sslContext())
                .token("of-app")
                .build()) {
      requests.awaitFrames(byCertificate);
      requests.awaitFrames(byToken);

      byCertificate.put("orders/framed", "by the certificate");
      byToken.put("orders/framed", "by the token");
      assertThat(byToken.get("users/framed")).isEmpty();
      assertThatThrownBy(() -> byCertificate.get("users/framed"))
          .isInstanceOf(ForbiddenException.class);
      assertThatThrownBy(() -> byCertificate.put("users/framed", ""))
          .isInstanceOf(ForbiddenException.class);

      assertThat(requests.calls()).isEmpty();
      assertThat(byToken.history("orders/framed").versions())
          .map(KeyVersion::author)
          .startsWith("token:app", "cert:billing");
    }
  }

  @Test
  void token_takesPrecedence() {
    assertStatus(404, billing, "GET", "users/", "Authorization", "Bearer of-app");
    assertStatus(401, billing, "GET", "orders/", "Authorization", "Bearer wrong");
    assertStatus(401, billing, "GET", "orders/", "Authorization", "Basic eA==");
  }

  @Test
  void client_cannotNameAnotherCertificate() {
    assertStatus(403, billing, "GET", "users/", FORWARDED, OF_ADMIN);
    assertStatus(401, billing, "GET", "users/", FORWARDED, OF_ADMIN, "Varve-Forwarded-By", "n1");
  }

  @Test
  void pageOfAnotherSite_cannotUseTheCertificate() {
    assertStatus(404, billing, "GET", "orders/", "Sec-Fetch-Site", "same-origin");
    assertStatus(401, billing, "GET", "orders/", "Sec-Fetch-Site", "same-site");
    assertStatus(401, billing, "GET", "orders/", "Origin", "null");
    assertStatus(401, billing, "DELETE", "orders/", "Origin", SITE, "Sec-Fetch-Site", "cross-site");
  }

  @Test
  void pageOfAnAllowedSite_writesWithItsToken() {
    assertStatus(
        200,
        stranger,
        "DELETE",
        "users/",
        "Origin",
        SITE,
        "Sec-Fetch-Site",
        "cross-site",
        "Authorization",
        "Bearer of-app");
  }

  @Test
  @Timeout(120)
  void watch_endsWhenItsSubjectIsRemoved() throws Exception {
    TokenAuthenticator known = nodes.getFirst().getBean(TokenAuthenticator.class);
    HttpRequest watch = to(0, "/v1/watch?prefix=orders/&progress=PT1S").build();
    try (Stream<String> lines = billing.send(watch, BodyHandlers.ofLines()).body()) {
      known.replace(List.of());
      assertThat(lines.limit(30).toList().getLast()).contains("ACCESS_CHANGED");
    } finally {
      known.replace(nodes.getFirst().getBean(AccessRules.class).tokens().all());
    }
  }
}

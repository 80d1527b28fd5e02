package io.varve.web.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.varve.etcd.api.ClusterGrpc;
import io.varve.etcd.api.MaintenanceGrpc;
import io.varve.etcd.api.MemberListRequest;
import io.varve.etcd.api.StatusRequest;
import io.varve.etcd.server.EtcdClient;
import io.varve.security.TestCertificate;
import io.varve.security.TestIssuer;
import io.varve.testing.FreePorts;
import io.varve.web.TokenFixture;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes each call of {@code ports-and-rights.md}, with each role. */
@Tag("system")
final class PortsAndRightsIT {
  private static final Path TABLE = Path.of("src/test/resources/ports-and-rights.md");
  private static final Pattern ROW =
      Pattern.compile("\\| (.+?) \\| `(\\S+) (\\S+)` .*?\\|((?: (?:yes|no) \\|)+)");
  private static final List<String> CALLERS =
      List.of("", "metrics", "reader", "writer", "operator", "admin");

  /** A call with one of these words in its row has that body. */
  private static final Map<String, String> BODIES =
      Map.of(
          "eth_chainId",
          "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_chainId\"}",
          "evm_mine",
          "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"evm_mine\"}",
          "/locks/acquire",
          "{\"lock\":\"a\",\"requestId\":\"r\",\"lease\":\"PT1S\"}",
          "/queues/claim",
          "{\"queue\":\"a\",\"requestId\":\"r\",\"lease\":\"PT1S\"}",
          "POST /v1/tags",
          "{\"name\":\"t\",\"prefix\":\"a\",\"move\":true}",
          "/v3/kv/",
          "{\"key\":\"YQ==\"}");

  private final List<Integer> ports = FreePorts.find(4);

  private final Map<String, TestCertificate> certificates = new HashMap<>();

  private enum Kind {
    TOKEN,
    JWT,
    CERTIFICATE
  }

  private List<String> settings(Path directory, TestIssuer issuer) throws Exception {
    List<String> settings = new ArrayList<>();
    for (String name : CALLERS) {
      certificates.put(name, TestCertificate.make(directory, name.isEmpty() ? "server" : name));
    }
    certificate("").writeCertificate(directory.resolve("crt"));
    certificate("").writeKey(directory.resolve("key"));
    TestCertificate.writeCertificates(
        directory.resolve("trusted"), certificates.values().toArray(TestCertificate[]::new));
    String bundle = "--spring.ssl.bundle.pem.server.";
    settings.add(bundle + "keystore.certificate=file:" + directory.resolve("crt"));
    settings.add(bundle + "keystore.private-key=file:" + directory.resolve("key"));
    settings.add(bundle + "truststore.certificate=file:" + directory.resolve("trusted"));
    settings.add("--server.ssl.bundle=server");
    settings.add("--server.ssl.client-auth=want");
    settings.add("--varve.security.jwt.issuer-uri=" + issuer.uri());
    settings.add("--varve.security.jwt.audiences=" + TestIssuer.AUDIENCE);
    settings.add("--spring.profiles.active=wal-on,evm-dev");
    settings.add("--management.server.port=" + ports.get(2));
    settings.add("--varve.evm.port=" + ports.get(3));
    settings.add("--varve.security.mode=token");
    for (String role : CALLERS.subList(1, CALLERS.size())) {
      settings.add("--varve.security.tokens.%s.roles=%1$s".formatted(role));
      settings.add(
          "--varve.security.tokens.%s.sha256=%s".formatted(role, TokenFixture.sha256(role)));
      for (String setting :
          List.of(
              "tokens.%s.certificate-subject=CN=%1$s",
              "grants.%s.groups=%1$s", "grants.%s.roles=%1$s")) {
        settings.add("--varve.security." + setting.formatted(role));
      }
    }
    return settings;
  }

  private TestCertificate certificate(String name) {
    return Objects.requireNonNull(certificates.get(name));
  }

  /**
   * Without a role, a caller has no token, a JWT without a grant, or a certificate without an
   * entry.
   */
  @Test
  void expectedAccess_eachKindOfIdentity_matchesTheServer(@TempDir Path directory)
      throws Exception {
    List<String> rows =
        Files.readAllLines(TABLE).stream()
            .filter(line -> line.endsWith(" yes |") || line.endsWith(" no |"))
            .toList();
    assertThat(rows).hasSizeGreaterThan(20);

    try (TestIssuer issuer = TestIssuer.start();
        var _ = new EtcdNode(directory.resolve("data"), ports, settings(directory, issuer))) {
      for (Kind kind : Kind.values()) {
        for (String role : CALLERS) {
          String token =
              switch (kind) {
                case TOKEN -> role;
                case JWT ->
                    issuer.sign(issuer.claims("person-" + role).claim("groups", role).build());
                case CERTIFICATE -> "";
              };
          checkColumn(rows, kind, role, token);
        }
      }
    }
  }

  private void checkColumn(List<String> rows, Kind kind, String role, String token)
      throws Exception {
    SSLContext tls =
        TestCertificate.client(
            certificate(""), kind == Kind.CERTIFICATE ? certificate(role) : null);
    var http2 =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    var grpcTls =
        new JdkSslContext(
            tls,
            true,
            null,
            IdentityCipherSuiteFilter.INSTANCE,
            http2,
            ClientAuth.NONE,
            null,
            false);
    try (HttpClient http = HttpClient.newBuilder().sslContext(tls).build();
        var etcd =
            new EtcdClient(
                NettyChannelBuilder.forAddress("127.0.0.1", ports.get(1)).sslContext(grpcTls))) {
      for (String line : rows) {
        Matcher row = ROW.matcher(line);
        assertThat(row.matches()).as(line).isTrue();
        boolean isAllowed =
            row.group(2).equals("gRPC")
                ? allowsGrpc(etcd, row.group(3), token)
                : allowsHttp(http, row, token);
        assertThat(isAllowed ? " yes " : " no ")
            .as("%s as %s: %s", kind, role, line)
            .isEqualTo(row.group(4).split("\\|", -1)[CALLERS.indexOf(role)]);
      }
    }
  }

  private boolean allowsHttp(HttpClient http, Matcher row, String token) throws Exception {
    int port =
        switch (row.group(1)) {
          case "HTTP API" -> ports.get(0);
          case "Management" -> ports.get(2);
          case "JSON-RPC" -> ports.get(3);
          default -> throw new AssertionError("unknown port: " + row.group(1));
        };
    String body =
        BODIES.entrySet().stream()
            .filter(each -> row.group().contains(each.getKey()))
            .map(Map.Entry::getValue)
            .findAny()
            .orElse(row.group(2).equals("GET") ? "" : "{}");
    var request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + row.group(3)))
            .method(row.group(2), HttpRequest.BodyPublishers.ofString(body));
    if (!body.isEmpty()) {
      request.header("Content-Type", "application/json");
    }
    if (!token.isEmpty()) {
      request.header("Authorization", "Bearer " + token);
    }
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    boolean isRefused =
        response.statusCode() == 401
            || response.statusCode() == 403
            || response.body().contains("user name is empty");
    assertThat(isRefused || response.statusCode() < 300 || response.statusCode() == 404)
        .as("%s as %s: %s", row.group(), token, response.body())
        .isTrue();
    return !isRefused;
  }

  private static boolean allowsGrpc(EtcdClient anonymous, String method, String token) {
    EtcdClient etcd = token.isEmpty() ? anonymous : anonymous.with("token", token);
    Runnable call =
        switch (method) {
          case "Range" -> () -> etcd.get("a");
          case "Put" -> () -> etcd.put("a", "v");
          case "LeaseGrant" -> () -> etcd.grant(60);
          case "Compact" -> () -> etcd.compact(anonymous.with("token", "writer").put("a", "v"));
          case "Status" ->
              () ->
                  MaintenanceGrpc.newBlockingStub(etcd.channel())
                      .status(StatusRequest.getDefaultInstance());
          case "MemberList" ->
              () ->
                  ClusterGrpc.newBlockingStub(etcd.channel())
                      .memberList(MemberListRequest.getDefaultInstance());
          default -> throw new AssertionError("unknown method: " + method);
        };
    String outcome = EtcdClient.errorOf(call);
    assertThat(outcome).as(method).containsAnyOf("OK", "permission denied", "user name is empty");
    return outcome.startsWith("OK");
  }
}

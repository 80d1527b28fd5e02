package io.varve.web.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.etcd.api.ClusterGrpc;
import io.varve.etcd.api.MaintenanceGrpc;
import io.varve.etcd.api.MemberListRequest;
import io.varve.etcd.api.StatusRequest;
import io.varve.testing.FreePorts;
import io.varve.web.TokenFixture;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes each call in the table of ports and rights of the security guide, with each role. */
@Tag("system")
final class SecurityDocumentIT {
  private static final Path DOCUMENT = Path.of("docs/operate/security.md");
  private static final Pattern ROW =
      Pattern.compile("\\| (.+?) \\| `(\\S+) (\\S+)` .*?\\|((?: (?:yes|no) \\|)+)");
  private static final List<String> CALLERS =
      List.of("", "metrics", "reader", "writer", "operator", "admin");

  /** A call with one of these words in its row has that body. */
  private static final Map<String, String> BODIES =
      Map.of(
          "eth_chainId", "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"eth_chainId\"}",
          "evm_mine", "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"evm_mine\"}",
          "/v3/kv/", "{\"key\":\"YQ==\"}");

  private final List<Integer> ports = FreePorts.find(4);

  @Test
  void everyRow_holds(@TempDir Path directory) throws Exception {
    List<String> settings = new ArrayList<>();
    settings.add("--spring.profiles.active=wal-on,evm-dev");
    settings.add("--management.server.port=" + ports.get(2));
    settings.add("--varve.evm.port=" + ports.get(3));
    settings.add("--varve.security.mode=token");
    for (String role : CALLERS.subList(1, CALLERS.size())) {
      settings.add("--varve.security.tokens.%s.roles=%1$s".formatted(role));
      settings.add(
          "--varve.security.tokens.%s.sha256=%s".formatted(role, TokenFixture.sha256(role)));
    }
    List<String> rows =
        Files.readAllLines(DOCUMENT).stream()
            .filter(line -> line.endsWith(" yes |") || line.endsWith(" no |"))
            .toList();
    assertThat(rows).hasSizeGreaterThan(20);

    try (var node = new EtcdNode(directory, ports, settings);
        HttpClient http = HttpClient.newHttpClient()) {
      for (String line : rows) {
        Matcher row = ROW.matcher(line);
        assertThat(row.matches()).as(line).isTrue();
        StringBuilder seen = new StringBuilder();
        for (String token : CALLERS) {
          boolean isAllowed =
              row.group(2).equals("gRPC")
                  ? allowsGrpc(node.client(), row.group(3), token)
                  : allowsHttp(http, row, token);
          seen.append(isAllowed ? " yes |" : " no |");
        }
        assertThat(seen).as(line).hasToString(row.group(4));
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
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + row.group(3)))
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

package io.varve.faults.cluster;

import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Starts and calls the nodes of a Varve cluster.
 *
 * @param etcdPorts empty unless the nodes serve etcd's API, whose gateway then gets the probes
 */
public record VarveDatabase(
    List<String> server,
    List<Node> nodes,
    Http http,
    @Nullable NodeKeyStore keyStore,
    Map<Node, Integer> etcdPorts)
    implements Database {
  private static final String WRITE =
      "{\"success\":[{\"put\":{\"key\":\"probe\",\"value\":\"" + PROBE_VALUE + "\"}}]}";

  /** Returns the command that starts a node as a single store. */
  public static List<String> singleCommand(List<String> server, Node node) {
    List<String> command = new ArrayList<>(server);
    command.addAll(1, List.of("-Djava.io.tmpdir=" + node.temporaryDirectory(), "-XX:-UsePerfData"));
    command.add("--server.port=" + node.httpPort());
    command.add("--varve.data-dir=" + node.dataDirectory());
    return command;
  }

  @Override
  public List<String> command(Node node) {
    String members =
        nodes.stream()
            .map(each -> each.id() + "=" + each.peerAddress() + "/" + each.httpPort())
            .collect(joining(","));
    List<String> command = singleCommand(server, node);
    command.add("--varve.cluster.enabled=true");
    command.add("--varve.cluster.node-id=" + node.id());
    command.add("--varve.cluster.members=" + members);
    if (!etcdPorts.isEmpty()) {
      command.add("--varve.etcd.enabled=true");
      command.add("--varve.etcd.port=" + etcdPort(node));
      command.add("--varve.etcd.progress-notify-interval=1s");
    }
    if (Sandbox.isInside()) {
      command.add("--server.address=0.0.0.0");
      command.add("--varve.security.allow-anonymous=true");
    }
    command.addAll(
        keyStore == null ? List.of("--varve.cluster.allow-unencrypted=true") : keyStore.settings());
    return command;
  }

  @Override
  public int etcdPort(Node node) {
    return Objects.requireNonNull(etcdPorts.get(node), "the nodes do not serve etcd's API");
  }

  @Override
  public Optional<JsonNode> status(Node node) {
    return http.get(node, "/v1/cluster", STATUS_TIMEOUT).map(Http::parse);
  }

  @Override
  public OptionalLong termAsLeader(Node node) {
    return status(node).stream()
        .filter(status -> status.path("leader").asString("").equals(node.id()))
        .mapToLong(status -> status.required("term").asLong())
        .findFirst();
  }

  @Override
  public boolean isReady(Node node) {
    return http.get(node, "/readyz", STATUS_TIMEOUT).isPresent()
        && status(node).filter(status -> status.path("members").size() == nodes.size()).isPresent();
  }

  @Override
  public boolean write(Node node, Duration timeout) {
    return etcdPorts.isEmpty()
        ? http.post(node, "/v1/txn", WRITE, timeout).isPresent()
        : http.post(node, "/v3/kv/put", EtcdDatabase.WRITE, timeout).isPresent();
  }

  @Override
  public boolean read(Node node, Duration timeout) {
    return etcdPorts.isEmpty()
        ? http.get(node, "/v1/kv/probe", timeout).isPresent()
        : http.post(node, "/v3/kv/range", "{" + EtcdDatabase.KEY + "}", timeout).isPresent();
  }

  @Override
  public void transfer(Node leader, Node successor) {
    String body = "{\"to\":\"" + successor.id() + "\"}";
    var _ = http.post(leader, "/v1/admin/cluster/transfer", body, ADMIN_TIMEOUT);
  }

  @Override
  public void beforeEmptyStart(Node empty, Node member) {}

  @Override
  public void afterEmptyStart(Node empty, Node member) {
    String body =
        "{\"id\":\"%s\",\"address\":\"%s\",\"http\":\"%s\"}"
            .formatted(empty.id(), empty.peerAddress(), empty.uri("/").getAuthority());
    Waits.await(
        "the addition of node " + empty.id(),
        () -> http.post(member, "/v1/admin/cluster/members", body, ADMIN_TIMEOUT).isPresent());
  }
}

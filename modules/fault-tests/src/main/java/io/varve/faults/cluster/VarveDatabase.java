package io.varve.faults.cluster;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Starts and calls the nodes of a Varve cluster. A single node is a standalone server. */
record VarveDatabase(ClusterSetup setup, List<Node> nodes, @Nullable NodeKeyStore keyStore)
    implements Database {

  @Override
  public List<String> command(Node node) {
    List<String> command = new ArrayList<>(setup.server());
    command.addAll(1, List.of("-Djava.io.tmpdir=" + node.temporaryDirectory(), "-XX:-UsePerfData"));
    command.add("--server.port=" + node.httpPort());
    command.add("--varve.data-dir=" + node.dataDirectory());
    if (nodes.size() == 1) {
      return command;
    }
    String members =
        nodes.stream()
            .map(each -> each.id() + "=" + each.peerAddress() + "/" + each.httpPort())
            .collect(joining(","));

    command.add("--varve.cluster.enabled=true");
    command.add("--varve.cluster.node-id=" + node.id());
    command.add("--varve.cluster.members=" + members);
    if (setup.usesEtcdApi()) {
      command.add("--varve.etcd.enabled=true");
      command.add("--varve.etcd.port=" + node.etcdPort);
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
  public Optional<JsonNode> status(Node node) {
    return node.api(STATUS_TIMEOUT).tryGet("/v1/cluster").map(Api::parse);
  }

  @Override
  public OptionalLong termAsLeader(Node node) {
    if (nodes.size() == 1) {
      return OptionalLong.of(0);
    }
    return status(node).stream()
        .filter(status -> status.path("leader").asString("").equals(node.id()))
        .mapToLong(status -> status.required("term").asLong())
        .findFirst();
  }

  @Override
  public boolean isReady(Node node) {
    return node.api(STATUS_TIMEOUT).tryGet("/readyz").isPresent()
        && (nodes.size() == 1
            || status(node)
                .filter(status -> status.path("members").size() == nodes.size())
                .isPresent());
  }

  @Override
  public void transfer(Node leader, Node successor) {
    String body = "{\"to\":\"" + successor.id() + "\"}";
    var _ = leader.api(ADMIN_TIMEOUT).tryPost("/v1/admin/cluster/transfer", body);
  }

  @Override
  public void afterEmptyStart(Node empty, Node member) {
    String body =
        "{\"id\":\"%s\",\"address\":\"%s\",\"http\":\"%s\"}"
            .formatted(empty.id(), empty.peerAddress(), empty.api().node().getAuthority());
    Waits.await(
        "the addition of node " + empty.id(),
        () -> member.api(ADMIN_TIMEOUT).tryPost("/v1/admin/cluster/members", body).isPresent());
  }
}

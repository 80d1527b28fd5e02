package io.varve.faults.cluster;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;

/** Starts the nodes of an etcd cluster with default settings, and calls their JSON gateway. */
final class EtcdDatabase implements Database {

  private final List<String> server;
  private final List<Node> nodes;

  private final Set<Node> replaced = ConcurrentHashMap.newKeySet();

  EtcdDatabase(List<String> server, List<Node> nodes) {
    this.server = server;
    this.nodes = nodes;
  }

  private static String peerUrl(Node node) {
    return "http://" + node.peerAddress();
  }

  @Override
  public List<String> command(Node node) {
    String listen = Sandbox.isInside() ? "http://0.0.0.0:" : "http://127.0.0.1:";
    String members =
        nodes.stream().map(each -> each.id() + "=" + peerUrl(each)).collect(joining(","));
    List<String> command = new ArrayList<>(server);
    command.add("--name=" + node.id());
    command.add("--data-dir=" + node.dataDirectory());
    command.add("--listen-client-urls=" + listen + node.httpPort());
    command.add("--advertise-client-urls=http://" + node.api().node().getAuthority());
    command.add("--listen-peer-urls=" + listen + node.peerPort);
    command.add("--initial-advertise-peer-urls=" + peerUrl(node));
    command.add("--initial-cluster=" + members);
    command.add("--initial-cluster-state=" + (replaced.contains(node) ? "existing" : "new"));
    return command;
  }

  @Override
  public Optional<JsonNode> status(Node node) {
    return node.api(STATUS_TIMEOUT).tryPost("/v3/maintenance/status", "{}");
  }

  @Override
  public OptionalLong termAsLeader(Node node) {
    return status(node).stream()
        .filter(status -> status.path("leader").equals(status.requiredAt("/header/member_id")))
        .mapToLong(status -> Long.parseLong(status.required("raftTerm").asString()))
        .findFirst();
  }

  @Override
  public boolean isReady(Node node) {
    return node.api(STATUS_TIMEOUT).tryGet("/health").isPresent();
  }

  @Override
  public void transfer(Node leader, Node successor) {
    String path = "/v3/maintenance/transfer-leadership";
    var _ =
        memberId(successor, leader)
            .flatMap(id -> leader.api(STATUS_TIMEOUT).tryPost(path, "{\"targetID\":" + id + "}"));
  }

  /** Returns the id of a node in the list of members that another node has. */
  private Optional<JsonNode> memberId(Node node, Node asked) {
    return asked.api(STATUS_TIMEOUT).tryPost("/v3/cluster/member/list", "{}").stream()
        .flatMap(list -> list.path("members").valueStream())
        .filter(member -> member.requiredAt("/peerURLs/0").asString().equals(peerUrl(node)))
        .map(member -> member.required("ID"))
        .findFirst();
  }

  @Override
  public void beforeEmptyStart(Node empty, Node member) {
    Waits.await(
        "the removal of node " + empty.id(),
        () ->
            memberId(empty, member)
                .filter(id -> changeMembers(member, "remove", "{\"ID\":" + id + "}"))
                .isPresent());
    Waits.await(
        "the addition of node " + empty.id(),
        () -> changeMembers(member, "add", "{\"peerURLs\":[\"" + peerUrl(empty) + "\"]}"));
    replaced.add(empty);
  }

  private boolean changeMembers(Node asked, String change, String json) {
    return asked.api(ADMIN_TIMEOUT).tryPost("/v3/cluster/member/" + change, json).isPresent();
  }
}

package io.varve.bench.faults;

import io.varve.FreePorts;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Three nodes and the network between them. */
final class Group implements AutoCloseable {
  private static final int SIZE = 3;
  private static final Pattern LEADER = Pattern.compile("\"leader\":\"n([0-9])\"");
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final List<Node> nodes = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();
  private final String members;
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT).build();

  /** Starts three nodes below {@code directory}; see {@link Node} for {@code server}. */
  Group(Path directory, List<String> server) throws IOException {
    List<Integer> ports = FreePorts.find(2 * SIZE);
    StringBuilder told = new StringBuilder();
    for (int i = 1; i <= SIZE; i++) {
      int http = ports.get(i - 1);
      int raft = ports.get(SIZE + i - 1);
      nodes.add(new Node(i, http, raft, directory.resolve("n" + i), server));
      Link link = new Link(i, raft, this::nodeOfConnection);
      links.add(link);
      told.append(i == 1 ? "" : ",").append("n" + i + "=127.0.0.1:" + link.port() + "/" + http);
    }
    members = told.toString();
    for (Node node : nodes) {
      node.start(members);
    }
  }

  private int nodeOfConnection(int fromPort, int toPort) {
    String socket = Sockets.name(fromPort, toPort);
    for (Node node : nodes) {
      if (socket != null && node.isAlive() && Sockets.has(node.pid(), socket)) {
        return node.number();
      }
    }
    return 0;
  }

  List<Node> nodes() {
    return nodes;
  }

  HttpClient client() {
    return client;
  }

  /** What a node answers to a GET; empty if it does not, or refuses. */
  String get(Node node, String path) {
    try {
      HttpResponse<String> answer =
          client.send(
              HttpRequest.newBuilder(node.uri(path)).timeout(TIMEOUT).build(),
              HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() == 200 ? answer.body() : "";
    } catch (IOException _) {
      return "";
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return "";
    }
  }

  /** No file of a node can grow beyond it while its disk is said to be full. */
  private static final Long FULL_AT_BYTES = 4096L;

  /** Who leads by the word of the leader itself; 0 if nobody does. */
  int leader() {
    for (Node node : nodes) {
      Matcher leader = LEADER.matcher(node.isAlive() ? get(node, "/v1/cluster") : "");
      if (leader.find() && Integer.parseInt(leader.group(1)) == node.number()) {
        return node.number();
      }
    }
    return 0;
  }

  /** Whether all nodes are ready, and members. */
  boolean isWhole() {
    return leader() != 0
        && nodes.stream()
            .allMatch(
                node ->
                    !get(node, "/readyz").isEmpty()
                        && get(node, "/v1/cluster").split("\"id\"", -1).length == SIZE + 1);
  }

  /** Lets {@code fault} happen; {@code leader} leads. */
  void cause(Fault fault, int leader) throws IOException {
    Node victim = nodes.get(fault.isAboutLeader() ? leader - 1 : leader % SIZE);
    switch (fault) {
      case KILL_LEADER, KILL_FOLLOWER -> victim.kill();
      case KILL_ALL -> nodes.parallelStream().forEach(Node::kill);
      case SUSPEND_LEADER, SUSPEND_FOLLOWER -> victim.suspend();
      case CUT_LEADER, CUT_FOLLOWER -> {
        mute(victim.number());
        deafen(victim.number());
      }
      case MUTE_LEADER -> mute(victim.number());
      case FILL_DISK_OF_LEADER, FILL_DISK_OF_FOLLOWER -> victim.limitFiles(FULL_AT_BYTES);
      case STOP_LEADER -> victim.stop();
    }
  }

  /** Nobody hears this node. */
  private void mute(int victim) {
    for (int other = 1; other <= SIZE; other++) {
      if (other != victim) {
        links.get(other - 1).cutFrom(victim);
        links.get(victim - 1).cutTo(other);
      }
    }
  }

  /** This node hears nobody. */
  private void deafen(int victim) {
    for (int other = 1; other <= SIZE; other++) {
      if (other != victim) {
        links.get(victim - 1).cutFrom(other);
        links.get(other - 1).cutTo(victim);
      }
    }
  }

  /** Starts what is dead, wakes what stands still, and mends the network. */
  void mend() throws IOException {
    links.forEach(Link::mend);
    for (Node node : nodes) {
      if (node.isAlive()) {
        node.resume();
        node.limitFiles(null);
      } else {
        node.start(members);
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (Node node : nodes) {
      node.close();
    }
    for (Link link : links) {
      link.close();
    }
  }
}

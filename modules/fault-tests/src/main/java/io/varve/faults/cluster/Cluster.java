package io.varve.faults.cluster;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a cluster. In a {@link Sandbox} each node is a host of a {@link Network}, and may
 * have a {@link Disk}; elsewhere they share the loopback interface.
 */
final class Cluster implements AutoCloseable {
  private static final int HTTP_PORT = 8080;
  private static final int PEER_PORT = 9600;
  private static final int ETCD_PORT = 2379;
  private static final int LOG_LINES = 8;

  private final List<Node> nodes;
  private final @Nullable Network network;
  private final Map<Node, Disk> disks = new HashMap<>();
  private final Http http;
  private final Database database;
  private final ChannelCredentials grpcCredentials;

  /** A node that considers itself the leader of a term. */
  record Leader(Node node, long term) {}

  /** Starts the nodes in a directory, with what these faults need, and does not wait for them. */
  Cluster(Path directory, ClusterSetup setup, List<Fault> faults) throws IOException {
    Path home = Files.createDirectories(directory).toAbsolutePath();
    List<String> ids = IntStream.rangeClosed(1, setup.size()).mapToObj(i -> "n" + i).toList();
    network = Sandbox.isInside() ? new Network(ids) : null;
    List<Integer> ports = new ArrayList<>(FreePorts.find(Sandbox.isInside() ? 0 : 3 * ids.size()));
    nodes = createNodes(home, ids, setup.usesTls() ? "https://" : "http://", ports);
    Map<Node, Integer> etcdPorts = new HashMap<>();
    if (setup.usesEtcdApi()) {
      nodes.forEach(
          node -> etcdPorts.put(node, Sandbox.isInside() ? ETCD_PORT : ports.removeLast()));
    }
    NodeKeyStore keyStore =
        setup.usesTls() ? NodeKeyStore.generate(home.resolve("nodes.p12"), ids) : null;
    http = new Http(keyStore == null ? null : keyStore.clientContext());
    grpcCredentials =
        keyStore == null ? InsecureChannelCredentials.create() : keyStore.grpcCredentials();
    database =
        switch (setup.product()) {
          case VARVE -> new VarveDatabase(setup.server(), nodes, http, keyStore, etcdPorts);
          case ETCD -> new EtcdDatabase(setup.server(), nodes, http);
        };
    for (Node node : nodes) {
      if (faults.stream().anyMatch(Fault::needsDisk)) {
        disks.put(node, new Disk(node.volume()));
      }
      start(node);
    }
  }

  private static List<Node> createNodes(
      Path home, List<String> ids, String scheme, List<Integer> ports) {
    List<Node> nodes = new ArrayList<>();
    for (String id : ids) {
      String authority =
          Sandbox.isInside() ? id + ":" + HTTP_PORT : "127.0.0.1:" + ports.removeLast();
      int peerPort = Sandbox.isInside() ? PEER_PORT : ports.removeLast();
      nodes.add(new Node(id, URI.create(scheme + authority), peerPort, home.resolve(id)));
    }
    return List.copyOf(nodes);
  }

  private void start(Node node) throws IOException {
    List<String> command = new ArrayList<>(database.command(node));
    if (network != null) {
      command.addAll(0, Network.launcher(node.id()));
    }
    node.start(command);
  }

  /** Starts the nodes that have ended, and returns how long it took until all of them listened. */
  Duration restartEnded() throws IOException {
    long beganNanos = System.nanoTime();
    List<Node> ended = nodes.stream().filter(node -> !node.isAlive()).toList();
    for (Node node : ended) {
      start(node);
    }
    ended.forEach(Node::awaitListening);
    return ended.isEmpty() ? Duration.ZERO : Waits.since(beganNanos);
  }

  List<Node> nodes() {
    return nodes;
  }

  List<Node> allBut(Node node) {
    return nodes.stream().filter(other -> !other.equals(node)).toList();
  }

  Http http() {
    return http;
  }

  ChannelCredentials grpcCredentials() {
    return grpcCredentials;
  }

  Database database() {
    return database;
  }

  Network network() {
    return Objects.requireNonNull(network, "the nodes share the loopback interface");
  }

  Disk disk(Node node) {
    return Objects.requireNonNull(disks.get(node), "the nodes have no disks of their own");
  }

  /** Returns the leader of the highest term among these nodes, if they have one now. */
  Optional<Leader> leaderAmong(List<Node> candidates) {
    return candidates.stream()
        .filter(Node::isRunning)
        .flatMap(
            node -> database.termAsLeader(node).stream().mapToObj(term -> new Leader(node, term)))
        .max(Comparator.comparingLong(Leader::term));
  }

  Leader awaitLeader() {
    List<Leader> found = new ArrayList<>();
    Waits.await("a leader", () -> leaderAmong(nodes).map(found::add).isPresent());
    return found.getFirst();
  }

  /** Returns whether every node is ready, and serves a write and a read. */
  boolean isWhole() {
    return nodes.stream().allMatch(database::isReady)
        && nodes.stream()
            .allMatch(
                node ->
                    database.write(node, Database.STATUS_TIMEOUT)
                        && database.read(node, Database.STATUS_TIMEOUT));
  }

  /** Waits until {@link #isWhole}; throws {@link IllegalStateException} if a node ends instead. */
  void awaitWhole() {
    Waits.await("all nodes to serve", () -> !nodes.stream().allMatch(Node::isAlive) || isWhole());
    nodes.forEach(Node::requireAlive);
  }

  /** Returns the status of each node and the end of its log, in several lines. */
  String describe() {
    List<String> lines = new ArrayList<>();
    for (Node node : nodes) {
      lines.add(node.id() + ": " + database.status(node).map(Object::toString).orElse("no status"));
      node.lastLogLines(LOG_LINES).forEach(line -> lines.add("  " + line));
    }
    return String.join("\n", lines);
  }

  /** Ends the faults of the network and the disks, and continues paused nodes. */
  void heal() throws IOException {
    if (network != null) {
      network.heal();
    }
    for (Disk disk : disks.values()) {
      disk.repair();
    }
    for (Node node : nodes) {
      node.resume();
    }
  }

  @Override
  public void close() throws IOException {
    http.close();
    for (Disk disk : disks.values()) {
      disk.repair(); // a process that waits for a frozen disk cannot be killed
    }
    for (Node node : nodes) {
      node.close();
    }
  }
}

package io.varve.faults.cluster;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The server processes of a run. In a {@link Sandbox} with faults, each node is a host of a {@link
 * Network}, and may have a {@link Disk}. Otherwise the nodes share the loopback interface.
 */
public final class Cluster implements AutoCloseable {

  private static final int LOG_LINES = 8;

  /** The value of a probe. It needs a packet that {@link Fault#MTU_LEADER} drops. */
  private static final String PROBE_VALUE = "x".repeat(2000);

  private final List<Node> nodes = new ArrayList<>();
  private final @Nullable Network network;
  private final Map<Node, Disk> disks = new HashMap<>();
  private final HttpClient http;
  private final Database database;
  private final ChannelCredentials grpcCredentials;

  /** Whether the probes use the JSON gateway of etcd's API. */
  private final boolean usesGateway;

  /** A node that considers itself the leader of a term. */
  record Leader(Node node, long term) {}

  /** Prepares the nodes in a directory, with what these faults need, and does not start them. */
  public Cluster(Path directory, ClusterSetup setup, List<Fault> faults) throws IOException {
    Path home = Files.createDirectories(directory).toAbsolutePath();
    List<String> ids = IntStream.rangeClosed(1, setup.size()).mapToObj(i -> "n" + i).toList();
    network = Sandbox.isInside() && ids.size() > 1 && !faults.isEmpty() ? new Network(ids) : null;
    NodeKeyStore keyStore =
        setup.usesTls() ? NodeKeyStore.generate(home.resolve("nodes.p12"), ids) : null;
    http = Api.newClient(keyStore == null ? null : keyStore.clientContext());
    grpcCredentials =
        keyStore == null ? InsecureChannelCredentials.create() : keyStore.grpcCredentials();
    usesGateway = setup.isEtcd() || setup.usesEtcdApi();
    for (String id : ids) {
      List<Integer> ports = FreePorts.find(3);
      String host = network == null ? "127.0.0.1" : id;
      URI uri = URI.create((keyStore == null ? "http://" : "https://") + host + ":" + ports.get(0));
      int etcdPort = ports.get(setup.isEtcd() ? 0 : 2);
      Node node = new Node(id, new Api(http, uri, ""), ports.get(1), etcdPort, home.resolve(id));
      nodes.add(node);
      if (faults.stream().anyMatch(Fault::needsDisk)) {
        disks.put(node, new Disk(node.volume()));
      }
    }
    database =
        setup.isEtcd()
            ? new EtcdDatabase(setup.server(), nodes)
            : new VarveDatabase(setup, nodes, keyStore);
  }

  /** Starts the nodes that have no process, and returns them without waiting. */
  public List<Node> launch() throws IOException {
    List<Node> ended = nodes.stream().filter(node -> !node.isAlive()).toList();
    for (Node node : ended) {
      List<String> command = new ArrayList<>(database.command(node));
      if (network != null) {
        command.addAll(0, Network.launcher(node.id()));
      }
      node.start(command);
    }
    return ended;
  }

  /** Starts the nodes that have no process, and waits until all nodes serve. */
  public void start() throws IOException {
    var _ = launch();
    awaitWhole();
  }

  /** Starts the nodes that have ended, and returns how long it took until all of them listened. */
  Duration restartEnded() throws IOException {
    long beganNanos = System.nanoTime();
    List<Node> ended = launch();
    ended.forEach(Node::awaitListening);
    return ended.isEmpty() ? Duration.ZERO : Waits.since(beganNanos);
  }

  public List<Node> nodes() {
    return List.copyOf(nodes);
  }

  public List<Api> apis() {
    return nodes.stream().map(Node::api).toList();
  }

  List<Node> allBut(Node node) {
    return nodes.stream().filter(other -> !other.equals(node)).toList();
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
    return Waits.awaitResult("a leader", () -> leaderAmong(nodes));
  }

  /** Writes the key of the probes through a node, and returns whether that was acknowledged. */
  boolean write(Api node) {
    String json =
        usesGateway
            ? "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64("probe"), base64(PROBE_VALUE))
            : "{\"success\":[" + Api.putJson("probe", PROBE_VALUE, false) + "]}";
    return node.tryPost(usesGateway ? "/v3/kv/put" : "/v1/txn", json).isPresent();
  }

  /** Reads that key linearizably, and returns whether the node responded well. */
  boolean read(Api node) {
    return usesGateway
        ? node.tryPost("/v3/kv/range", "{\"key\":\"" + base64("probe") + "\"}").isPresent()
        : node.tryGet("/v1/kv/probe").isPresent();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns whether every node is ready, and serves a write and a read. */
  private boolean isWhole() {
    return nodes.stream().allMatch(database::isReady)
        && nodes.stream()
            .map(node -> node.api(Database.STATUS_TIMEOUT))
            .allMatch(api -> write(api) && read(api));
  }

  /** Waits until {@link #isWhole}; throws {@link IllegalStateException} if a node ends instead. */
  void awaitWhole() {
    Waits.await("all nodes to serve", () -> !nodes.stream().allMatch(Node::isAlive) || isWhole());
    nodes.forEach(Node::requireAlive);
  }

  /** Returns the status of each node and the end of its log, in several lines. */
  public String describe() {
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
    http.shutdownNow();
    for (Disk disk : disks.values()) {
      disk.repair(); // a process that waits for a frozen disk cannot be killed
    }
    for (Node node : nodes) {
      node.close();
    }
  }
}

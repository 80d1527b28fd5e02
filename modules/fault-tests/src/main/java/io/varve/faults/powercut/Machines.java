package io.varve.faults.powercut;

import io.varve.faults.cluster.Http;
import io.varve.faults.cluster.Node;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.cluster.Subprocesses;
import io.varve.faults.cluster.VarveDatabase;
import io.varve.faults.cluster.Waits;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The nodes of a {@link PowerCutRun}, each with a {@link VolatileDisk}, on one {@link PowerSupply}.
 * Not thread-safe.
 */
final class Machines implements AutoCloseable {
  private static final int HTTP_PORT = 8080;
  private static final int PEER_PORT = 9600;

  private final PowerCutPlan plan;
  private final Http http;
  private final List<Node> nodes = new ArrayList<>();
  private final List<VolatileDisk> disks = new ArrayList<>();
  private final VarveDatabase cluster;
  private final PowerSupply power;

  /** Creates and formats the disks, and starts nothing. */
  Machines(PowerCutPlan plan, Path directory, Http http, SplittableRandom random)
      throws IOException {
    if (!Sandbox.isInside()) {
      throw new IllegalStateException("Power is only cut in a sandbox.");
    }
    this.plan = plan;
    this.http = http;
    Subprocesses.run("ip", "link", "set", "lo", "up");
    for (int i = 1; i <= plan.nodes(); i++) {
      URI uri = URI.create("http://127.0.0.1:" + (HTTP_PORT + i));
      nodes.add(new Node("n" + i, uri, PEER_PORT + i, directory.resolve("n" + i)));
    }
    cluster = new VarveDatabase(plan.server(), nodes, http, null, Map.of());
    power = new PowerSupply(nodes);
    for (Node node : nodes) {
      disks.add(new VolatileDisk(plan.fileSystem(), node.volume(), power, random.split()));
      disks.getLast().format();
    }
  }

  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  List<VolatileDisk> disks() {
    return List.copyOf(disks);
  }

  PowerSupply power() {
    return power;
  }

  /** Starts the processes, and does not wait for them. */
  void start() throws IOException {
    for (Node node : nodes) {
      List<String> command =
          new ArrayList<>(
              nodes.size() == 1
                  ? VarveDatabase.singleCommand(plan.server(), node)
                  : cluster.command(node));
      command.addAll(plan.settings());
      node.start(command);
    }
  }

  /** Waits until all nodes are ready or the power is off; throws if a node fails to start. */
  void awaitReady() {
    for (Node node : nodes) {
      boolean isDecided =
          Waits.holdsWithin(Waits.PATIENCE, () -> endedNode().isPresent() || isReady(node));
      Optional<Node> ended = endedNode();
      if ((!isDecided || ended.isPresent()) && !power.isOff()) {
        throw new GuaranteeViolation(
            "Node " + ended.orElse(node).id() + " does not start; see its log.");
      }
    }
  }

  /** A node whose process has ended, which can keep the other nodes from becoming ready. */
  private Optional<Node> endedNode() {
    return nodes.stream().filter(node -> !node.isAlive()).findFirst();
  }

  private boolean isReady(Node node) {
    return node.isListening() && http.get(node, "/readyz", Waits.PATIENCE).isPresent();
  }

  /** Mounts the disks again after a cut. */
  void powerOn() throws IOException {
    unmount();
    power.switchOn();
    for (VolatileDisk disk : disks) {
      disk.mount();
    }
  }

  /** Ends the processes, and replaces the file systems with empty ones. */
  void format() throws IOException {
    unmount();
    for (VolatileDisk disk : disks) {
      disk.format();
    }
  }

  private void unmount() throws IOException {
    nodes.forEach(Node::kill);
    for (VolatileDisk disk : disks) {
      disk.unmount();
    }
  }

  @Override
  public void close() throws IOException {
    for (Node node : nodes) {
      node.close();
    }
  }
}

package io.varve.faults.powercut;

import io.varve.faults.cluster.Cluster;
import io.varve.faults.cluster.ClusterSetup;
import io.varve.faults.cluster.Node;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.cluster.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The nodes of a {@link PowerCutRun}, each with a {@link VolatileDisk}, on one {@link PowerSupply}.
 * Not thread-safe.
 */
final class Machines implements AutoCloseable {
  private final Cluster cluster;
  private final List<Node> nodes;
  private final List<VolatileDisk> disks = new ArrayList<>();

  private final PowerSupply power;

  /** Creates and formats the disks, and starts nothing. */
  Machines(PowerCutPlan plan, Path directory, SplittableRandom random) throws IOException {
    if (!Sandbox.isInside()) {
      throw new IllegalStateException("Power is only cut in a sandbox.");
    }
    List<String> server = Stream.concat(plan.server().stream(), plan.settings().stream()).toList();
    cluster = new Cluster(directory, ClusterSetup.varve(server, plan.nodes()), List.of());
    nodes = cluster.nodes();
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
    var _ = cluster.launch();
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
    return node.isListening() && node.api(Waits.PATIENCE).tryGet("/readyz").isPresent();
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
    cluster.close();
  }
}

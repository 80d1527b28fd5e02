package io.varve.faults.powercut;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.faults.cluster.Cluster;
import io.varve.faults.cluster.ClusterSetup;
import io.varve.faults.cluster.Node;
import io.varve.faults.cluster.Sandbox;
import io.varve.faults.cluster.Waits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * The nodes of a {@link PowerCutRun}, each with a {@link VolatileDisk}, and their power. A cut
 * usually comes at a flush of a disk, just before the flush takes effect: that is when most is at
 * risk, and a timer would rarely hit it. Any thread may call the synchronized methods, whose lock
 * comes before that of a device.
 */
final class Machines implements AutoCloseable {
  final List<Node> nodes;
  final List<VolatileDisk> disks = new CopyOnWriteArrayList<>();

  private final Cluster cluster;

  @GuardedBy("this")
  private long flushes;

  @GuardedBy("this")
  private long fatalFlush;

  @GuardedBy("this")
  private boolean isOff;

  @GuardedBy("this")
  private Cut lastCut = new Cut(0, false);

  /**
   * A cut that has happened.
   *
   * @param lostWrites whether a device lost writes that it had accepted
   */
  record Cut(long nanoTime, boolean lostWrites) {}

  /** Creates and formats the disks, and starts nothing. */
  Machines(PowerCutPlan plan, Path directory, SplittableRandom random) throws IOException {
    if (!Sandbox.isInside()) {
      throw new IllegalStateException("Power is only cut in a sandbox.");
    }
    List<String> server = Stream.concat(plan.server().stream(), plan.settings().stream()).toList();
    cluster = new Cluster(directory, ClusterSetup.varve(server, plan.nodes()), List.of());
    nodes = cluster.nodes();
    for (Node node : nodes) {
      disks.add(
          new VolatileDisk(plan.fileSystem(), node.volume(), this::beforeFlush, random.split()));
      disks.getLast().format();
    }
  }

  /** Counts a flush of a device, and cuts the power if that is due. */
  private synchronized void beforeFlush() {
    if (++flushes == fatalFlush) {
      cut();
    }
  }

  synchronized long flushes() {
    return flushes;
  }

  /** Schedules a cut; 1 means the next flush of any device. */
  synchronized void cutAtFlush(long count) {
    fatalFlush = flushes + count;
  }

  /** Cuts the power now, unless it is off. */
  synchronized void cut() {
    if (isOff) {
      return;
    }
    long nanoTime = System.nanoTime();
    // The processes go first: after a real cut, none of them sees an I/O error or responds.
    nodes.forEach(Node::killWithoutWaiting);
    boolean lostWrites = false;
    for (VolatileDisk disk : disks) {
      lostWrites |= disk.device.powerOff();
    }
    lastCut = new Cut(nanoTime, lostWrites);
    fatalFlush = 0;
    isOff = true;
  }

  synchronized boolean isOff() {
    return isOff;
  }

  synchronized Cut lastCut() {
    return lastCut;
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
      if ((!isDecided || ended.isPresent()) && !isOff()) {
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
    synchronized (this) {
      disks.forEach(disk -> disk.device.powerOn());
      isOff = false;
    }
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

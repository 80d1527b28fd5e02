package io.varve.faults.cluster;

import io.varve.testing.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Servers that clients call, and the faults that can happen to their processes and network. */
public interface FaultTarget extends Closeable {
  /** Starts one node below {@code directory}; {@code server} is its command without settings. */
  static FaultTarget single(Path directory, List<String> server) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + FreePorts.find(1).getFirst());
    Node node = new Node("n1", uri, 0, directory.toAbsolutePath());
    return new Single(node, VarveDatabase.singleCommand(server, node));
  }

  /** Starts three nodes below {@code directory}. Only in a {@link Sandbox} they have all faults. */
  static FaultTarget cluster(Path directory, List<String> server) throws IOException {
    return new Three(directory, server);
  }

  List<URI> uris();

  /** Returns the names that {@link #cause} accepts. */
  List<String> faults();

  /** Causes a fault, which lasts until {@link #mend}. */
  void cause(String fault) throws IOException;

  void mend() throws IOException;

  /** Whether all nodes have recovered, as far as the target can tell without a transaction. */
  boolean isWhole();

  /** One node of its own. */
  final class Single implements FaultTarget {
    private final Node node;
    private final List<String> command;

    private Single(Node node, List<String> command) throws IOException {
      this.node = node;
      this.command = command;
      node.start(command);
    }

    @Override
    public List<URI> uris() {
      return List.of(node.uri("/"));
    }

    @Override
    public List<String> faults() {
      return List.of("kill", "pause");
    }

    @Override
    public void cause(String fault) throws IOException {
      if (fault.equals("kill")) {
        node.kill();
      } else {
        node.pause();
      }
    }

    @Override
    public void mend() throws IOException {
      if (node.isAlive()) {
        node.resume();
      } else {
        node.start(command);
      }
    }

    @Override
    public boolean isWhole() {
      return node.isAlive();
    }

    @Override
    public void close() throws IOException {
      node.close();
    }
  }

  /** A cluster of three nodes. */
  final class Three implements FaultTarget {
    private final Cluster cluster;
    private final List<Fault> faults;
    private final SplittableRandom random = new SplittableRandom(0);
    private @Nullable Nemesis nemesis;

    private Three(Path directory, List<String> server) throws IOException {
      faults = Fault.available().stream().filter(fault -> !fault.isQuiet()).toList();
      cluster = new Cluster(directory, ClusterSetup.threeNodes(server), faults);
    }

    @Override
    public List<URI> uris() {
      return cluster.nodes().stream().map(node -> node.uri("/")).toList();
    }

    @Override
    public List<String> faults() {
      return faults.stream().map(Fault::label).toList();
    }

    @Override
    public void cause(String fault) throws IOException {
      nemesis = new Nemesis(cluster, Fault.of(fault), cluster.awaitLeader().node(), random.split());
      nemesis.inject();
    }

    @Override
    public void mend() throws IOException {
      var _ = Objects.requireNonNull(nemesis, "no fault was caused").repair();
    }

    @Override
    public boolean isWhole() {
      return cluster.isWhole();
    }

    @Override
    public void close() throws IOException {
      cluster.close();
    }
  }

  /** A service that was started elsewhere. */
  record Running(List<URI> uris) implements FaultTarget {
    @Override
    public List<String> faults() {
      return List.of();
    }

    @Override
    public void cause(String fault) {
      throw new IllegalArgumentException("A running service has no fault " + fault + ".");
    }

    @Override
    public void mend() {}

    @Override
    public boolean isWhole() {
      return true;
    }

    @Override
    public void close() {}
  }
}

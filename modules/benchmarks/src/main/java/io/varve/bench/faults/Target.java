package io.varve.bench.faults;

import io.varve.FreePorts;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Servers that clients call, and the faults that can happen to their processes and network. */
public interface Target extends Closeable {
  /** Starts one node below {@code directory}; {@code server} is its command without settings. */
  static Target single(Path directory, List<String> server) throws IOException {
    Node node = new Node(1, FreePorts.find(1).getFirst(), 0, directory, server);
    node.startAlone();
    return new Single(node);
  }

  /** Starts a group of three below {@code directory}. */
  static Target group(Path directory, List<String> server) throws IOException {
    return new Three(new Group(directory, server));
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
  final class Single implements Target {
    private final Node node;

    private Single(Node node) {
      this.node = node;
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
        node.suspend();
      }
    }

    @Override
    public void mend() throws IOException {
      if (node.isAlive()) {
        node.resume();
      } else {
        node.startAlone();
      }
    }

    @Override
    public boolean isWhole() {
      return node.isAlive();
    }

    @Override
    public void close() {
      node.close();
    }
  }

  /** A group of three. */
  final class Three implements Target {
    private final Group group;
    private int leader = 1;

    private Three(Group group) {
      this.group = group;
    }

    @Override
    public List<URI> uris() {
      return group.nodes().stream().map(node -> node.uri("/")).toList();
    }

    @Override
    public List<String> faults() {
      return Stream.of(Fault.values())
          .map(fault -> fault.name().toLowerCase(Locale.ROOT).replace('_', '-'))
          .toList();
    }

    @Override
    public void cause(String fault) throws IOException {
      group.cause(Fault.valueOf(fault.toUpperCase(Locale.ROOT).replace('-', '_')), leader);
    }

    @Override
    public void mend() throws IOException {
      group.mend();
    }

    /** Also notes the leader, for the next fault. */
    @Override
    public boolean isWhole() {
      int found = group.isWhole() ? group.leader() : 0;
      if (found != 0) {
        leader = found;
      }
      return found != 0;
    }

    @Override
    public void close() throws IOException {
      group.close();
    }
  }

  /** A service that was started elsewhere. */
  record Running(List<URI> uris) implements Target {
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

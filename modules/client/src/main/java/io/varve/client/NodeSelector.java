package io.varve.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The nodes that a request can be sent to, as base URIs. Thread-safe. */
final class NodeSelector {
  /*
   * Every node accepts every request, and forwards to the leader what only the leader can do. So,
   * except for requests about a single node, the choice of a node affects how fast a response comes,
   * never what it is. No request waits for a
   * better choice: the nodes are asked in the background who leads. That happens at first, after a
   * node has failed, and at intervals in a cluster, whose leader can change without a failure. A
   * store that is in no cluster is not asked again. For the same reason nothing is locked: threads
   * that overwrite each other's findings cost an extra hop or attempt.
   *
   * Only nodes that responded are used. So members whose addresses cannot be reached from here, for
   * instance behind a load balancer, cost nothing. A leader is recognized by the id in its own
   * response, since its address here may differ from the one that the cluster knows.
   */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

  /** The reason in the {@code goaway} of a node that may miss commits. */
  private static final String NOT_READY = "NOT_READY";

  /** Codes of problems after which another node may succeed. */
  private static final Set<String> FAILURES =
      Set.of(Problem.NO_RESPONSE, Problem.STORE_UNAVAILABLE, Problem.SHUTTING_DOWN, NOT_READY);

  private final List<String> given;
  private final String scheme;
  private final ClientRuntime runtime;
  private final AtomicInteger roundRobin = new AtomicInteger();
  private final AtomicBoolean isAsking = new AtomicBoolean();

  /** The given nodes and the members that were found. */
  private volatile List<String> known;

  /** The nodes to use, the leader first; never empty. */
  private volatile List<String> usable;

  private volatile boolean isStale = true;
  private volatile boolean isStandalone;
  private volatile long askedNanos;

  NodeSelector(List<String> given, ClientRuntime runtime) {
    this.given = given;
    this.scheme = given.get(0).substring(0, given.get(0).indexOf("://") + 3);
    this.runtime = runtime;
    this.known = given;
    this.usable = given;
  }

  /**
   * Returns the node to send a request to: the leader, each in turn if any node can serve it, and
   * the first given one if the request is about a single node.
   */
  String choose(Call call) {
    if (call.isForOneNode()) {
      return given.get(0);
    }
    List<String> nodes = usable;
    return nodes.get(
        call.isForAnyNode() ? Math.floorMod(roundRobin.getAndIncrement(), nodes.size()) : 0);
  }

  /** Avoids a node after a failure that another node may not have, until it responds again. */
  void failed(String node, VarveException reason) {
    if (FAILURES.contains(reason.code())) {
      usable =
          Stream.of(usable, known)
              .map(nodes -> nodes.stream().filter(other -> !other.equals(node)).toList())
              .filter(others -> !others.isEmpty())
              .findFirst()
              .orElse(known);
      isStale = true;
    }
  }

  /**
   * Finds the members and the leader in the background, if that is due.
   *
   * @param ask returns a node's view of the cluster; null if it gave none
   */
  void refresh(Function<String, @Nullable ClusterView> ask) {
    long now = runtime.nanoTime().getAsLong();
    boolean isDue = isStale || (!isStandalone && now - askedNanos >= REFRESH_INTERVAL.toNanos());
    if (isDue && isAsking.compareAndSet(false, true)) {
      isStale = false;
      askedNanos = now;
      runtime
          .background()
          .execute(
              () -> {
                try {
                  askAll(ask);
                } finally {
                  isAsking.set(false);
                }
              });
    }
  }

  private void askAll(Function<String, @Nullable ClusterView> ask) {
    List<String> nodes = new ArrayList<>(known);
    List<String> alone = new ArrayList<>();
    Map<String, String> members = new LinkedHashMap<>();
    ClusterView newest = ClusterView.STANDALONE;
    for (int i = 0; i < nodes.size(); i++) { // the list grows by the members that are found
      String node = nodes.get(i);
      ClusterView view = ask.apply(node);
      if (view != null && view.members().isEmpty()) {
        alone.add(node);
      } else if (view != null) {
        members.put(view.node(), node);
        newest = view.isNewerThan(newest) ? view : newest;
        addAddresses(view, nodes);
      }
    }
    members.keySet().retainAll(newest.members().keySet());
    isStandalone = members.isEmpty() && !alone.isEmpty();
    if (isStandalone) {
      usable = alone;
    } else if (!members.isEmpty()) {
      List<String> all = new ArrayList<>(given);
      addAddresses(newest, all);
      known = all;
      usable = leaderFirst(newest.leader(), members);
    }
  }

  private void addAddresses(ClusterView view, List<String> nodes) {
    view.members().values().stream()
        .map(address -> scheme + address)
        .filter(node -> !nodes.contains(node))
        .forEach(nodes::add);
  }

  private static List<String> leaderFirst(@Nullable String leader, Map<String, String> members) {
    List<String> nodes = new ArrayList<>(members.values());
    String first = leader == null ? null : members.get(leader);
    if (first != null) {
      nodes.remove(first);
      nodes.add(0, first);
    }
    return nodes;
  }
}

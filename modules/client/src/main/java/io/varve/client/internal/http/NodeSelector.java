package io.varve.client.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.internal.ClientRuntime;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node to which a request is sent. Nodes are identified by their base URIs.
 * Thread-safe.
 */
final class NodeSelector {
  /*
   * Every node accepts every request, and forwards a request to the leader if only the leader can
   * serve it. Except for requests about a single node, the choice of a node therefore affects the
   * latency of a response, but never its content.
   *
   * No request waits for a better choice, because the client asks for the leader in the background.
   * The client asks at its first request, after a node has failed, and periodically in a cluster,
   * where the leader can change without a failure. A standalone server is not asked periodically.
   * Choosing a node takes no lock.
   *
   * Only the given URIs and the members that have responded are used, so members whose addresses
   * are unreachable from here, for example behind a load balancer, do no harm. The leader is
   * recognized by the id in its own response, because its address as seen by this client may differ
   * from the address that the cluster knows.
   */
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

  /**
   * The reason that a node gives in the {@code goaway} event of a watch when the node may be
   * missing commits.
   */
  private static final String NOT_READY = "NOT_READY";

  /** The problem codes after which the request may succeed on another node. */
  private static final Set<String> FAILURES =
      Set.of(
          VarveProblem.NO_RESPONSE,
          VarveProblem.STORE_UNAVAILABLE,
          VarveProblem.SHUTTING_DOWN,
          VarveProblem.TLS_FAILED,
          NOT_READY);

  private final List<String> given;
  private final String scheme;
  private final ClientRuntime runtime;
  private final AtomicInteger roundRobin = new AtomicInteger();
  private final AtomicBoolean isAsking = new AtomicBoolean();

  /** The nodes that the application has configured, plus the members that were discovered. */
  private volatile List<String> known;

  /** The given URIs, and the members that have responded. A failed node moves to the end. */
  private volatile List<String> candidates;

  /** The nodes that the leader has reported as silent since the last discovery ended. */
  @GuardedBy("this")
  private List<String> silent = List.of();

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
    this.candidates = given;
    this.usable = given;
  }

  /**
   * Returns the node to send a request to, which is usually the leader. Requests that any node can
   * serve are distributed round-robin. A request that concerns a single node is sent to the first
   * configured node.
   */
  String choose(Call call) {
    if (call.isForOneNode()) {
      return given.get(0);
    }
    List<String> nodes = usable;
    return nodes.get(
        call.isForAnyNode() ? Math.floorMod(roundRobin.getAndIncrement(), nodes.size()) : 0);
  }

  /** Chooses like {@link #choose(Call)}, but a node in {@code refused} only if all nodes are. */
  String choose(Call call, Collection<String> refused) {
    String node = choose(call);
    return call.isForOneNode() || !refused.contains(node)
        ? node
        : without(candidates, refused).stream().findFirst().orElse(node);
  }

  /** Returns all nodes that may be chosen. */
  List<String> candidates() {
    return candidates;
  }

  /** Stops using a node until it responds again, if the failure may be specific to that node. */
  void failed(String node, VarveException reason) {
    boolean isFromProxy =
        reason.code().equals(VarveProblem.UNEXPECTED_RESPONSE)
            && reason.status() >= HttpURLConnection.HTTP_BAD_GATEWAY;
    if (isFromProxy || FAILURES.contains(reason.code())) {
      avoid(List.of(node));
      isStale = true;
    }
  }

  private synchronized void avoid(List<String> failed) {
    candidates = candidates.stream().sorted(Comparator.comparing(failed::contains)).toList();
    usable =
        Stream.of(usable, candidates)
            .map(nodes -> without(nodes, failed))
            .filter(others -> !others.isEmpty())
            .findFirst()
            .orElse(candidates);
  }

  private static List<String> without(List<String> nodes, Collection<String> excluded) {
    return nodes.stream().filter(node -> !excluded.contains(node)).toList();
  }

  /**
   * Avoids the silent nodes of a report, and prefers its leader.
   *
   * @param ids returns the id of the node at a base URI, or null if it is unknown
   */
  synchronized void reported(LeaderReport report, Function<String, @Nullable String> ids) {
    silent = candidates.stream().filter(node -> report.isSilent(ids.apply(node))).toList();
    avoid(silent);
    usable =
        usable.stream()
            .sorted(Comparator.comparing(node -> !report.isLeader(ids.apply(node))))
            .toList();
  }

  /**
   * Discovers the members and the leader in the background, if the current information is out of
   * date.
   *
   * @param ask returns a node's view of the cluster, or null if the node provides no view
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
    Map<String, ClusterView> views = new HashMap<>();
    ClusterView newest = ClusterView.STANDALONE;
    for (int i = 0; i < nodes.size(); i++) { // the list grows by the members that are found
      String node = nodes.get(i);
      ClusterView view = ask.apply(node);
      if (view != null && view.members().isEmpty()) {
        alone.add(node);
      } else if (view != null) {
        members.put(view.node(), node);
        views.put(node, view);
        admit(node);
        newest = view.isNewerThan(newest) ? view : newest;
        addAddresses(view, nodes);
      }
    }
    members.keySet().retainAll(newest.members().keySet());
    isStandalone = members.isEmpty() && !alone.isEmpty();
    if (isStandalone) {
      usable = alone;
    } else if (!members.isEmpty()) {
      String leader = members.get(newest.leader());
      Comparator<String> leaderFirst = Comparator.comparing(node -> !node.equals(leader));
      adopt(newest, members.values().stream().sorted(leaderFirst).toList(), views);
    }
  }

  /** Makes a member a candidate at once, because the discovery may yet wait for a silent member. */
  private synchronized void admit(String node) {
    candidates = Stream.concat(candidates.stream(), Stream.of(node)).distinct().toList();
  }

  /** Uses the members that have responded, except for those that have lost their cluster. */
  private synchronized void adopt(
      ClusterView newest, List<String> members, Map<String, ClusterView> views) {
    List<String> all = new ArrayList<>(given);
    addAddresses(newest, all);
    known = all;
    candidates = candidates.stream().filter(all::contains).toList();
    List<String> serving =
        without(members, silent).stream()
            .filter(
                node -> Objects.equals(views.getOrDefault(node, newest).leader(), newest.leader()))
            .toList();
    usable = serving.isEmpty() ? members : serving;
    silent = List.of();
  }

  private void addAddresses(ClusterView view, List<String> nodes) {
    view.members().values().stream()
        .map(address -> scheme + address)
        .filter(node -> !nodes.contains(node))
        .forEach(nodes::add);
  }
}

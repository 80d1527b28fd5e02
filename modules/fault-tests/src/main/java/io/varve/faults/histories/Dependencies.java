package io.varve.faults.histories;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.graph.Traverser;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The graph of which transaction must precede which. A cycle proves that no serial order exists;
 * the kinds of its edges give it its name, as in Adya's generalized isolation levels.
 */
final class Dependencies {
  /** Why a transaction precedes another. */
  enum Reason {
    /** The second overwrote a write of the first. */
    WW,
    /** The second read a write of the first. */
    WR,
    /** The second overwrote a value that the first read. */
    RW,
    /** The second was invoked after the first was acknowledged. */
    REALTIME
  }

  private record Edge(long from, long to, Reason reason) {}

  private final Map<Long, Set<Edge>> outgoing = new LinkedHashMap<>();
  private final Map<Long, Set<Edge>> incoming = new HashMap<>();

  void add(Txn from, Txn to, Reason reason) {
    if (from.invoked() != to.invoked()) {
      Edge edge = new Edge(from.invoked(), to.invoked(), reason);
      outgoing.computeIfAbsent(edge.from, _ -> new LinkedHashSet<>()).add(edge);
      incoming.computeIfAbsent(edge.to, _ -> new LinkedHashSet<>()).add(edge);
    }
  }

  /** Adds the order in real time, without the edges that follow from others. */
  void addRealTime(List<Txn> inOrderOfInvocation) {
    Deque<Txn> completions =
        new ArrayDeque<>(
            inOrderOfInvocation.stream()
                .filter(Txn::isOk)
                .sorted(Comparator.comparingLong(Txn::completed))
                .toList());
    List<Txn> latest = new ArrayList<>();
    for (Txn txn : inOrderOfInvocation) {
      while (!completions.isEmpty() && completions.getFirst().precedes(txn)) {
        Txn completed = completions.removeFirst();
        latest.removeIf(earlier -> earlier.precedes(completed));
        latest.add(completed);
      }
      latest.forEach(earlier -> add(earlier, txn, Reason.REALTIME));
    }
  }

  /**
   * Returns cycles that share no transaction. Those that snapshot isolation allows are looked for
   * last, so they hide none of the others.
   */
  List<Anomaly> cycles() {
    List<Anomaly> found = new ArrayList<>();
    Set<Long> reported = new HashSet<>();
    for (String name : List.of("G0", "G1c", "G-single", "G2-item")) {
      Reason first =
          switch (name) {
            case "G0" -> Reason.WW;
            case "G1c" -> Reason.WR;
            default -> Reason.RW;
          };
      Set<Reason> rest = EnumSet.range(Reason.WW, name.equals("G-single") ? Reason.WR : first);
      found.addAll(cycles(name, first, rest, reported));
      rest.add(Reason.REALTIME);
      found.addAll(cycles(name + "-realtime", first, rest, reported));
    }
    return found;
  }

  /** Finds cycles of one {@code first} edge and any of {@code rest}, at most one per component. */
  private List<Anomaly> cycles(String name, Reason first, Set<Reason> rest, Set<Long> reported) {
    Set<Reason> all = EnumSet.of(first);
    all.addAll(rest);
    List<Anomaly> found = new ArrayList<>();
    for (Set<Long> component : components(all)) {
      if (component.stream().noneMatch(reported::contains)) {
        component.stream()
            .flatMap(txn -> edges(outgoing, txn, EnumSet.of(first)))
            .filter(edge -> component.contains(edge.to))
            .map(edge -> shortestCycle(edge, rest, component))
            .filter(cycle -> !cycle.isEmpty())
            .findFirst()
            .ifPresent(
                cycle -> {
                  cycle.forEach(edge -> reported.add(edge.from));
                  found.add(new Anomaly(name, describe(cycle)));
                });
      }
    }
    return found;
  }

  private List<Edge> shortestCycle(Edge first, Set<Reason> rest, Set<Long> component) {
    Map<Long, Edge> reachedBy = new HashMap<>(Map.of(first.to, first));
    Deque<Long> queue = new ArrayDeque<>(List.of(first.to));
    while (!queue.isEmpty() && !reachedBy.containsKey(first.from)) {
      for (Edge edge : edges(outgoing, queue.removeFirst(), rest).toList()) {
        if (component.contains(edge.to) && reachedBy.putIfAbsent(edge.to, edge) == null) {
          queue.addLast(edge.to);
        }
      }
    }
    List<Edge> backwards = new ArrayList<>();
    for (Edge edge = reachedBy.get(first.from); edge != null; edge = reachedBy.get(edge.from)) {
      backwards.add(edge);
      if (edge.equals(first)) {
        break;
      }
    }
    return backwards.reversed();
  }

  /** Returns the strongly connected components of several transactions, by Kosaraju's method. */
  private List<Set<Long>> components(Set<Reason> reasons) {
    Set<Long> assigned = new HashSet<>();
    // A path is as long as the history, and these traversers do not recurse.
    Traverser<Long> forward =
        Traverser.forGraph(txn -> edges(outgoing, txn, reasons).map(Edge::to).toList());
    Traverser<Long> backward =
        Traverser.forGraph(
            txn ->
                edges(incoming, txn, reasons)
                    .map(Edge::from)
                    .filter(from -> !assigned.contains(from))
                    .toList());
    List<Set<Long>> components = new ArrayList<>();
    for (long root :
        Lists.newArrayList(forward.depthFirstPostOrder(outgoing.keySet())).reversed()) {
      if (!assigned.contains(root)) {
        components.add(Sets.newLinkedHashSet(backward.breadthFirst(root)));
        assigned.addAll(components.getLast());
      }
    }
    return components.stream().filter(component -> component.size() > 1).toList();
  }

  private static Stream<Edge> edges(Map<Long, Set<Edge>> side, long txn, Set<Reason> reasons) {
    return side.getOrDefault(txn, Set.of()).stream().filter(edge -> reasons.contains(edge.reason));
  }

  private static String describe(List<Edge> cycle) {
    StringBuilder text = new StringBuilder("T" + cycle.getFirst().from);
    for (Edge edge : cycle) {
      text.append(" -" + Edn.name(edge.reason) + "-> T" + edge.to);
    }
    return text.toString();
  }
}

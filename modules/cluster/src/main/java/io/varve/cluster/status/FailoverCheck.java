package io.varve.cluster.status;

import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.HttpProbe;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.Quorum;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.proto.HandshakeResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks in advance whether the nodes have what they will need after a failover. Thread-safe. */
public final class FailoverCheck {
  /*
   * A cluster in service uses only the links to its leader. After a failover it needs:
   *
   *  - a majority without the lost node, whose members keep up and could lead;
   *  - clocks that agree, because a node with a skewed clock does not lead;
   *  - the cluster port of each node from each other node, for votes, entries and the etcd API;
   *  - the HTTP address of each node from each other node, for forwarded requests;
   *  - the same tokens, limits and retention on each node.
   *
   * Each node checks its own links, and reports the broken ones in its handshake, so that any node
   * can show them all. A link to a node that is down is not listed: that node is missing from the
   * majority, which a cluster of five can afford.
   */
  private static final Logger log = LoggerFactory.getLogger(FailoverCheck.class);

  private final String nodeId;
  private final ClusterMonitor monitor;
  private final PeerRegistry peers;
  private final Supplier<NodeProfile> profile;

  /** Null until the web server has started. */
  private volatile @Nullable HttpProbe httpProbe;

  /** The broken links from this node, as in {@link Handshake#linkProblems}. */
  private volatile Map<String, String> linkProblems = Map.of();

  public FailoverCheck(
      String nodeId, ClusterMonitor monitor, PeerRegistry peers, Supplier<NodeProfile> profile) {
    this.nodeId = nodeId;
    this.monitor = monitor;
    this.peers = peers;
    this.profile = profile;
  }

  public void setProbe(HttpProbe probe) {
    httpProbe = probe;
  }

  /** Adds what the other nodes need for their checks to the handshake of this node. */
  public HandshakeResponse.Builder addTo(HandshakeResponse.Builder handshake) {
    NodeProfile own = profile.get();
    return handshake
        .setHttpPort(monitor.httpPort())
        .putAllLinkProblems(linkProblems)
        .putAllSettingDigests(own.settings())
        .addAllApiCertificates(own.apiCertificates());
  }

  /** Checks the links from this node, once it has a probe. Waits for the other nodes. */
  public void checkLinks() throws InterruptedException {
    HttpProbe probe = httpProbe;
    if (probe == null) {
      return;
    }
    Map<String, String> found = new HashMap<>();
    for (MemberStatus other : monitor.status().members()) {
      String id = other.member().id();
      String problem = linkProblem(other, handshakeOf(id, peers.handshakes()), probe);
      if (problem != null) {
        found.put(id, "Node " + nodeId + " " + problem + ".");
      }
    }
    linkProblems = Map.copyOf(found);
  }

  /** Returns what is wrong with the link to a member, as the predicate of a sentence, or null. */
  static @Nullable String linkProblem(
      MemberStatus other, @Nullable Handshake handshake, HttpProbe probe)
      throws InterruptedException {
    Member member = other.member();
    if (!other.isReachable()) {
      return "cannot reach the cluster port of node " + member.describe();
    }
    if (handshake == null) {
      return null; // it is this node, or its first probe is on the way
    }
    String api = "the HTTP API of node " + member.id() + " at " + member.http();
    try {
      return handshake.process().equals(probe.processAt(member))
          ? null
          : "finds another server in place of " + api;
    } catch (IOException e) {
      log.debug("Cannot reach {}", api, e);
      return "cannot reach " + api + (e instanceof SSLException ? " (TLS handshake failed)" : "");
    }
  }

  /** Returns the problems that would keep the cluster from serving after the loss of a node. */
  public List<String> problems() {
    List<String> problems =
        new ArrayList<>(problems(monitor.status(), peers.handshakes(), linkProblems));
    problems.addAll(differences(profiles()));
    return problems;
  }

  /**
   * Returns the problems of a cluster. A cluster of one node has no failover, and therefore no
   * problems.
   *
   * @param others the handshakes of the members that respond to this node
   * @param ownLinks the broken links from this node
   */
  static List<String> problems(
      ClusterStatus status, Collection<Handshake> others, Map<String, String> ownLinks) {
    List<String> problems = new ArrayList<>();
    List<String> unfit = new ArrayList<>();
    var links =
        Stream.concat(Stream.of(ownLinks), others.stream().map(Handshake::linkProblems)).toList();
    for (MemberStatus member : status.members()) {
      String id = member.member().id();
      String reason = unfitness(member, handshakeOf(id, others));
      if (reason != null) {
        unfit.add(id + " " + reason);
      }
      if (member.isReachable()) {
        for (Map<String, String> each : links) {
          if (each.containsKey(id)) {
            problems.add(each.get(id));
          }
        }
      }
    }
    problems.sort(null);
    int size = status.members().size();
    int needed = Quorum.majorityOf(size) + 1;
    if (size > 1 && size - unfit.size() < needed) {
      problems.addFirst(
          "Only %s of %s members could lead, and %s are needed to survive the loss of one%s."
              .formatted(
                  size - unfit.size(),
                  size,
                  needed,
                  unfit.isEmpty() ? "" : ": " + String.join(", ", unfit)));
    }
    return List.copyOf(problems);
  }

  /** The profiles of this node and of the members that respond, by id. */
  public Map<String, NodeProfile> profiles() {
    Map<String, NodeProfile> profiles = new HashMap<>(Map.of(nodeId, profile.get()));
    peers.handshakes().forEach(other -> profiles.put(other.nodeId(), other.profile()));
    return profiles;
  }

  /** Whether all members respond, and have the same retention settings. */
  public boolean membersAgreeOnRetention() {
    Map<String, NodeProfile> profiles = profiles();
    return monitor.status().members().stream()
            .allMatch(each -> profiles.containsKey(each.member().id()))
        && profiles.values().stream()
                .map(each -> each.settings().get(NodeProfile.RETENTION))
                .distinct()
                .count()
            == 1;
  }

  /** Returns a sentence for each setting that differs among the nodes that report it. */
  public static List<String> differences(Map<String, NodeProfile> profiles) {
    Map<String, Map<String, List<String>>> idsBySettingAndValue = new TreeMap<>();
    for (var node : new TreeMap<>(profiles).entrySet()) {
      for (var setting : node.getValue().settings().entrySet()) {
        idsBySettingAndValue
            .computeIfAbsent(setting.getKey(), _ -> new LinkedHashMap<>())
            .computeIfAbsent(setting.getValue(), _ -> new ArrayList<>())
            .add(node.getKey());
      }
    }
    return idsBySettingAndValue.entrySet().stream()
        .filter(
            setting -> setting.getValue().size() > 1 && !setting.getKey().equals(NodeProfile.HEAP))
        .map(setting -> difference(setting.getKey(), setting.getValue().values()))
        .toList();
  }

  private static String difference(String setting, Collection<List<String>> groups) {
    List<String> nodes = groups.stream().map(ids -> String.join(", ", ids)).toList();
    return "The nodes differ in %s (%s). Make it the same on all nodes."
        .formatted(setting, String.join(" versus ", nodes));
  }

  /** Returns why a member could not take over, or null if the member could take over. */
  private static @Nullable String unfitness(MemberStatus member, @Nullable Handshake handshake) {
    MemberState state = member.state();
    if (!member.isReachable()) {
      return "is unreachable";
    }
    if (state != null && state != MemberState.LEADER && state != MemberState.FOLLOWER) {
      return "is " + state;
    }
    if (handshake != null && handshake.shutdownPhase() != ShutdownPhase.RUNNING) {
      return "is shutting down";
    }
    return handshake != null && handshake.isClockSkewed()
        ? "has a clock that differs from this node's"
        : null;
  }

  private static @Nullable Handshake handshakeOf(String id, Collection<Handshake> handshakes) {
    return handshakes.stream().filter(each -> each.nodeId().equals(id)).findAny().orElse(null);
  }
}

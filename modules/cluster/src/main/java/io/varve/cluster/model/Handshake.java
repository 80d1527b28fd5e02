package io.varve.cluster.model;

import io.varve.cluster.proto.HandshakeResponse;
import io.varve.cluster.proto.HandshakeResponseOrBuilder;
import io.varve.mvcc.schema.StoreFormat;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;

/**
 * The description of itself that a node sends to others: identity, cluster, state and clock.
 *
 * @param format the format of its entries in the Raft log: {@link #FORMAT}
 * @param clusterName the name of its cluster, as in its settings
 * @param nodeId its id in that cluster
 * @param incarnation distinguishes it from a node that had the same id and another disk
 * @param process a unique id of its process
 * @param isInCluster whether it is in a cluster, or waits to be made a member
 * @param members the Ratis ids of the members of the cluster as it knows them; if it is in no
 *     cluster, the ids of the initial members in its settings. Addresses are left out, since nodes
 *     may reach each other in different ways
 * @param aheadMs how far its clock is ahead of the clock of the asking node, beyond what the delay
 *     of the request explains; negative if it is behind
 * @param state its state; null if it has no Raft server, or if it reports a state that this version
 *     does not know
 * @param oldestRead the oldest revision that it reads, or may start to read
 * @param storeFormat the newest version of the on-disk format that it reads
 * @param shutdownPhase whether it was told to stop
 * @param httpPort the port at which others reach its HTTP API; 0 if it does not know that yet
 * @param linkProblems a sentence for each member that it cannot reach, by the id of that member
 * @param profile its settings and certificates
 * @param httpAddresses the HTTP addresses with which the members have joined, by member id
 * @param removing the member that this leader is about to remove; empty if there is none
 */
public record Handshake(
    int format,
    String clusterName,
    String nodeId,
    String incarnation,
    String process,
    boolean isInCluster,
    List<String> members,
    long aheadMs,
    @Nullable MemberState state,
    long oldestRead,
    int storeFormat,
    ShutdownPhase shutdownPhase,
    int httpPort,
    Map<String, String> linkProblems,
    NodeProfile profile,
    Map<String, HttpAddress> httpAddresses,
    String removing) {
  /** Raised with every change that another version of Varve could not read. */
  static final int FORMAT = 1;

  /**
   * The most by which clocks may differ. With a larger difference, nodes would disagree on what has
   * expired.
   */
  public static final long MAX_CLOCK_SKEW_MS = 10_000;

  /** Returns the handshake of a node that has neither a cluster nor a Raft server. */
  public static Handshake outsideOfCluster(ClusterSettings settings) {
    return decode(describe(settings, "", "", null), 0, 0);
  }

  /**
   * Returns the message of this node, without its time and state. {@code members} has the Ratis ids
   * of the members; null if the node is in no cluster.
   */
  public static HandshakeResponse.Builder describe(
      ClusterSettings settings,
      String incarnation,
      String process,
      @Nullable List<String> members) {
    return HandshakeResponse.newBuilder()
        .setFormat(FORMAT)
        .setClusterName(settings.clusterName())
        .setNodeId(settings.nodeId())
        .setIncarnation(incarnation)
        .setProcess(process)
        .setInCluster(members != null)
        .addAllMembers(
            members != null ? members : settings.listed().stream().map(Member::id).toList())
        .setStoreFormat(StoreFormat.NEWEST)
        .setShutdownPhase(ShutdownPhase.RUNNING.name());
  }

  /** Decodes a handshake that was requested at {@code sentMs} and arrived at {@code receivedMs}. */
  public static Handshake decode(HandshakeResponseOrBuilder other, long sentMs, long receivedMs) {
    long timeMs = other.getTimeMs();
    return new Handshake(
        other.getFormat(),
        other.getClusterName(),
        other.getNodeId(),
        other.getIncarnation(),
        other.getProcess(),
        other.getInCluster(),
        List.copyOf(other.getMembersList()),
        timeMs < sentMs ? timeMs - sentMs : Math.max(0, timeMs - receivedMs),
        stateOf(other.getState()),
        other.getOldestRead(),
        other.getStoreFormat(),
        ShutdownPhase.valueOf(other.getShutdownPhase()),
        other.getHttpPort(),
        other.getLinkProblemsMap(),
        new NodeProfile(other.getSettingDigestsMap(), Set.copyOf(other.getApiCertificatesList())),
        HttpAddress.decode(other.getHttpAddresses()),
        other.getRemoving());
  }

  private static @Nullable MemberState stateOf(String name) {
    return Arrays.stream(MemberState.values())
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElse(null);
  }

  /** Returns the id of the node together with its disk, as text. */
  public String memberId() {
    return Member.memberId(nodeId, incarnation);
  }

  /** Returns the id by which Ratis knows the node. */
  public RaftPeerId peerId() {
    return RaftPeerId.valueOf(memberId());
  }

  /** Whether the clock of the responding node is too far from the clock of the asking node. */
  public boolean isClockSkewed() {
    return Math.abs(aheadMs) > MAX_CLOCK_SKEW_MS;
  }

  /**
   * Returns why the node that responded for {@code asked} cannot be in a cluster with {@code here},
   * or null.
   */
  public @Nullable String incompatibility(Member asked, Handshake here) {
    String who = "Node " + asked.describe();
    if (!nodeId.equals(asked.id())) {
      return ("Node %s responds in place of node %s. Make varve.cluster.members and"
              + " varve.cluster.node-id agree on all nodes")
          .formatted(nodeId, asked.describe());
    }
    if (!clusterName.equals(here.clusterName)) {
      return ("%s belongs to the cluster \"%s\", not \"%s\". Set varve.cluster.name to the same"
              + " value on all nodes")
          .formatted(who, clusterName, here.clusterName);
    }
    if (format != here.format) {
      return ("%s writes Raft entries in format %s, and this node in format %s. Install the same"
              + " version of Varve on both")
          .formatted(who, format, here.format);
    }
    if (isClockSkewed()) {
      return ("%s has a clock that is %s s %s the clock of this node; the limit is %s s."
              + " Synchronize the system clocks with NTP")
          .formatted(
              who,
              Math.abs(aheadMs) / 1000,
              aheadMs < 0 ? "behind" : "ahead of",
              MAX_CLOCK_SKEW_MS / 1000);
    }
    if (shutdownPhase != ShutdownPhase.RUNNING) {
      return who + " is shutting down. It can join after its next start";
    }
    if (isInCluster && here.isInCluster && !mayShareLogWith(here)) {
      return who + " has the data of another cluster. Start it with an empty data directory";
    }
    if (!isInCluster && !here.isInCluster && !members.equals(here.members)) {
      return ("%s lists the members %s, and this node lists %s. Set varve.cluster.members to the"
              + " same value on all nodes")
          .formatted(who, members, here.members);
    }
    return null;
  }

  /**
   * Whether the Raft logs of the two nodes may belong to the same cluster. A new cluster may have
   * the same name as an earlier cluster, but shares no member's incarnation with it. Ratis would
   * treat entries of the two clusters as equal if they had the same term and index.
   */
  private boolean mayShareLogWith(Handshake here) {
    // A node that waits for its first entry knows no members.
    return members.isEmpty() || !Collections.disjoint(members, here.members);
  }
}

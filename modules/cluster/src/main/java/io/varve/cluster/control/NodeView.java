package io.varve.cluster.control;

import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.RaftView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A sample of everything that a {@link NodeController} decides on. A sample is always a moment old.
 *
 * @param proposal the oldest write of this leader that is not complete
 * @param peers the other voters, by member id, in a stable order
 * @param listed the nodes that the settings or the members file list
 * @param clockOffsetMs how far the system clock is ahead of the store's clock
 */
public record NodeView(
    RaftView raft,
    Set<Fact> facts,
    long appliedIndex,
    @Nullable Pending proposal,
    Map<String, Peer> peers,
    List<Member> listed,
    long clockOffsetMs) {
  /** A fact about the store or the disk of the node. */
  public enum Fact {
    /** The node leads the current term, and has applied all entries of earlier terms. */
    ELECTED,
    WRITABLE,
    /** The store is the origin of a cluster that may not have formed yet. */
    FOUNDER,
    CAUGHT_UP,
    LAGGING,
    DISK_FULL,
    FLUSH_BLOCKED,
    /** A snapshot for a follower waits for a commit. */
    SNAPSHOT_WAITING,
    COMPARISON_DUE,
    NEEDS_REPAIR,
    QUARANTINED,
    /** The store in quarantine takes no more entries. */
    STORE_CLOSED,
    /** The node refuses members that are too old, and reaches no majority without them. */
    OUTNUMBERED,
    DIVERGED
  }

  /** Unfinished work of a leader; {@code position} tells it from the next work. */
  public record Pending(long term, long position, long bytes) {}

  /**
   * The result of the last probe of a member.
   *
   * @param handshake null if the probe has failed, or the first probe is on its way
   * @param refusingMs how long the port has refused connections; negative if it does not
   */
  public record Peer(
      Member member, boolean isReachable, @Nullable Handshake handshake, long refusingMs) {}

  @Nullable Handshake handshakeOf(String memberId) {
    Peer peer = peers.get(memberId);
    return peer == null ? null : peer.handshake;
  }

  /** False if the last probe of another member has failed. */
  boolean reaches(String memberId) {
    Peer peer = peers.get(memberId);
    return peer == null || peer.isReachable;
  }

  List<Member> reachable() {
    return peers.values().stream().filter(Peer::isReachable).map(Peer::member).toList();
  }

  boolean isListed(String memberId) {
    return listed.stream().anyMatch(each -> each.id().equals(Member.idOf(memberId)));
  }

  /** The listed nodes that are not members. */
  List<Member> missing() {
    return listed.stream().filter(each -> raft.memberIdOf(each.id()) == null).toList();
  }
}

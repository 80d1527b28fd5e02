package io.varve.cluster.model;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A sample of the Raft server of a node. Members have the ids of {@link Handshake#memberId}.
 *
 * @param leader the leader of the term, if it is known
 * @param leaderSilentMs how long ago this follower got the last request of its leader
 * @param followers the progress of the followers; empty unless this node leads
 */
public record RaftView(
    Health health,
    Role role,
    long term,
    @Nullable String leader,
    long leaderSilentMs,
    Configuration configuration,
    Log log,
    Map<String, Follower> followers) {
  /** Whether the server can take part in its cluster. */
  public enum Health {
    RUNNING,
    /** The server has failed, and still holds its directory. */
    CLOSING,
    /** The server has failed, and needs a restart. */
    FAILED,
    /** The server needs a restart, because a member has a new address. */
    OUTDATED
  }

  /** The role in Raft. */
  public enum Role {
    /** The node has no Raft log. */
    NONE,
    /** The server starts or stops, and cannot tell. */
    UNKNOWN,
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  /**
   * The newest members in the log.
   *
   * @param founder the member that has bootstrapped the cluster, until the cluster has formed
   * @param informed the members that have reported the commit of this configuration
   */
  public record Configuration(
      Quorum quorum, @Nullable String founder, boolean isCommitted, Set<String> informed) {}

  /** The indexes of the log. Only a leader reports {@code lastIndex}. */
  public record Log(long commitIndex, long flushIndex, long lastIndex) {
    /** Whether the next entry to be committed is on the local disk, but not on a majority. */
    public boolean waitsForFollowers() {
      return flushIndex > commitIndex;
    }
  }

  /** A follower, as its leader knows it. */
  public record Follower(long matchIndex, long missingEntries, long silentMs) {}

  /** Returns the view of a server whose role is {@code NONE} or {@code UNKNOWN}. */
  public static RaftView empty(Health health, Role role) {
    var noMembers = new Configuration(Quorum.of(List.of()), null, false, Set.of());
    return new RaftView(health, role, -1, null, 0, noMembers, new Log(-1, -1, -1), Map.of());
  }

  public Quorum quorum() {
    return configuration.quorum;
  }

  public List<String> members() {
    return quorum().current();
  }

  /** Returns the member id of the node with this node id, or null if that node is no member. */
  public @Nullable String memberIdOf(String nodeId) {
    return members().stream()
        .filter(each -> Member.idOf(each).equals(nodeId))
        .findAny()
        .orElse(null);
  }
}

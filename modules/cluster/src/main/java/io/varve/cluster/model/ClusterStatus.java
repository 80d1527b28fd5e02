package io.varve.cluster.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster as one of its nodes sees it.
 *
 * @param nodeId the id of the node that reports this
 * @param state the state of that node
 * @param term the current term, which each election raises; 0 before the first election
 * @param leader the id of the node that leads, or null if none is known
 * @param lagMs how far the state of this node may be behind the leader, in milliseconds; 0 on the
 *     leader
 * @param members the nodes of the cluster; empty if this node is in no cluster
 */
public record ClusterStatus(
    String clusterName,
    String nodeId,
    MemberState state,
    long term,
    @Nullable String leader,
    long lagMs,
    List<MemberStatus> members) {
  /**
   * One node of the cluster.
   *
   * @param member its id and addresses
   * @param missingEntries the Raft entries that it has not acknowledged; null if this node does not
   *     know, since it does not lead
   * @param silentMs how long ago it responded, in milliseconds; null if this node has no contact
   *     with it
   * @param state the state that it has last reported; null if it is unreachable or does not report
   *     one
   * @param isReachable false if it has not responded to the last probe, which is large enough to
   *     fill a network packet
   */
  public record MemberStatus(
      Member member,
      @Nullable Long missingEntries,
      @Nullable Long silentMs,
      @Nullable MemberState state,
      boolean isReachable) {}
}

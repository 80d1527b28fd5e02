package io.varve.cluster.read;

import static io.varve.cluster.peer.PeerStream.NONE;

import io.varve.cluster.model.Quorum;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.peer.PeerStream;
import io.varve.cluster.proto.PeerCall;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.QuorumCounter;
import io.varve.cluster.raft.RaftSampler;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Finds the index up to which a node must have applied the log for a linearizable read: section 6.4
 * of Ongaro, "Consensus: Bridging Theory and Practice". Varve does not rely on the linearizable
 * reads of Ratis; see docs/internals/cluster.md. Thread-safe.
 */
public final class ReadIndex {
  private static final CompletableFuture<Long> UNKNOWN = CompletableFuture.completedFuture(NONE);

  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final LongSupplier appliedTerm;
  private final LeaderLease lease;
  private final CallCoalescer<Long> fromLeader = new CallCoalescer<>(this::askLeader);

  /**
   * Creates the read index. {@code appliedTerm} returns the term of the last entry that this node
   * has applied.
   */
  public ReadIndex(
      LocalRaftServer node,
      PeerRegistry peers,
      LongSupplier appliedTerm,
      boolean usesLease,
      InstantSource wallClock) {
    this.node = node;
    this.peers = peers;
    this.appliedTerm = appliedTerm;
    this.lease = new LeaderLease(this::askMajority, usesLease, wallClock, System::nanoTime);
  }

  /**
   * Completes with an index that covers every entry that any node had applied before this call.
   * Fails or completes with {@link PeerStream#NONE} if no leader confirms an index.
   */
  public CompletableFuture<Long> next() {
    RaftServer.Division division = node.division();
    return division != null && division.getInfo().isLeader()
        ? asLeader(division)
        : fromLeader.next();
  }

  /**
   * Completes like {@link #next}, for a request from a follower. This node does not forward the
   * request to another node.
   */
  public CompletableFuture<Long> asLeader() {
    RaftServer.Division division = node.division();
    return division == null ? UNKNOWN : asLeader(division).thenApply(this::announce);
  }

  /**
   * Announces a commit to the followers, because a follower applies an entry only when Ratis tells
   * it that the entry is committed.
   */
  private long announce(long index) {
    node.announceCommit(index);
    return index;
  }

  private CompletableFuture<Long> asLeader(RaftServer.Division division) {
    // Only with an entry of its own term does the commit index of a leader cover earlier terms.
    long term = appliedTerm.getAsLong();
    if (!division.getInfo().isLeader() || division.getInfo().getCurrentTerm() != term) {
      return UNKNOWN;
    }
    // Not the applied index: a follower may apply an entry, and show it, before the leader does.
    long index = division.getRaftLog().getLastCommittedIndex();
    return lease.confirm(term).thenApply(isConfirmed -> isConfirmed ? index : NONE);
  }

  private CompletableFuture<Long> askLeader() {
    RaftPeerId leader = node.leaderId();
    return leader == null ? UNKNOWN : peers.call(leader, PeerCall.READ_INDEX, node.term());
  }

  /** Completes with the term of this node if a majority is still in that term. */
  private CompletableFuture<Long> askMajority() {
    RaftServer.Division division = node.division();
    long term = node.term();
    if (division == null || !division.getInfo().isLeader()) {
      return UNKNOWN;
    }
    Quorum members = RaftSampler.quorumOf(division.getRaftConf());
    QuorumCounter quorum = new QuorumCounter(members);
    for (String voter : members.voters()) {
      RaftPeerId id = RaftPeerId.valueOf(voter);
      if (id.equals(node.id())) {
        quorum.count(voter, true);
      } else {
        var _ =
            peers
                .call(id, PeerCall.TERM, term)
                .whenComplete((its, error) -> quorum.count(voter, error == null && its == term));
      }
    }
    return quorum.result().thenApply(agrees -> agrees ? term : NONE);
  }
}

package io.varve.cluster.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Counts the responses of the members to one question. While the members change, agreement requires
 * a majority of the old members and a majority of the new members, as in an election. Thread-safe.
 */
public final class QuorumCounter {
  private final Set<RaftPeerId> current;
  private final Set<RaftPeerId> previous;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  @GuardedBy("this")
  private final Set<RaftPeerId> agreed = new HashSet<>();

  /** The members that have agreed or may still agree. */
  @GuardedBy("this")
  private final Set<RaftPeerId> possible;

  /** Creates a counter. {@code previous} is empty unless the members are being changed. */
  public QuorumCounter(Collection<RaftPeerId> current, Collection<RaftPeerId> previous) {
    this.current = Set.copyOf(current);
    this.previous = Set.copyOf(previous);
    this.possible = voters();
  }

  /** The members that must be asked. */
  public Set<RaftPeerId> voters() {
    Set<RaftPeerId> all = new HashSet<>(current);
    all.addAll(previous);
    return all;
  }

  /** Completes as soon as it is certain whether a majority agrees. */
  public CompletableFuture<Boolean> result() {
    return result;
  }

  /** Counts the response of one member. */
  public void count(RaftPeerId voter, boolean agrees) {
    boolean isReached;
    boolean isPossible;
    synchronized (this) {
      var _ = agrees ? agreed.add(voter) : possible.remove(voter);
      isReached = isQuorum(agreed);
      isPossible = isQuorum(possible);
    }
    if (isReached || !isPossible) {
      result.complete(isReached);
    }
  }

  private boolean isQuorum(Set<RaftPeerId> voters) {
    return isMajority(voters, current) && (previous.isEmpty() || isMajority(voters, previous));
  }

  private static boolean isMajority(Set<RaftPeerId> voters, Set<RaftPeerId> members) {
    return members.stream().filter(voters::contains).count() > members.size() / 2;
  }
}

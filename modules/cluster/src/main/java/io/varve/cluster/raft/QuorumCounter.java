package io.varve.cluster.raft;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.model.Quorum;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Counts the responses of the members to one question. Thread-safe. */
public final class QuorumCounter {
  private final Quorum quorum;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  @GuardedBy("this")
  private final Set<String> agreed = new HashSet<>();

  /** The members that have agreed or may still agree. */
  @GuardedBy("this")
  private final Set<String> possible;

  /** Creates a counter without responses. */
  public QuorumCounter(Quorum quorum) {
    this.quorum = quorum;
    this.possible = new HashSet<>(quorum.voters());
  }

  /** Completes as soon as it is certain whether a majority agrees. */
  public CompletableFuture<Boolean> result() {
    return result;
  }

  /** Counts the response of one member. */
  public void count(String voter, boolean agrees) {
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

  private boolean isQuorum(Set<String> voters) {
    return quorum.isReached(voters::contains);
  }
}

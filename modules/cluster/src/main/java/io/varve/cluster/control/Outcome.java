package io.varve.cluster.control;

import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** How an {@link Action} has ended. */
public sealed interface Outcome {
  /** Returns the handshakes of the nodes that have responded to a survey. */
  default List<Handshake> handshakes() {
    return this instanceof Replies(var all)
        ? all.stream().map(Reply::handshake).filter(Objects::nonNull).toList()
        : List.of();
  }

  /** The outcome of an action that has succeeded, and has no result. */
  record Done() implements Outcome {}

  /** The outcome of an action that has thrown. */
  record Failed(RuntimeException cause) implements Outcome {}

  /** The outcome of a survey, in the order of its nodes. */
  record Replies(List<Reply> all) implements Outcome {}

  /** The response of one node. {@code problem} says why it is unreachable or incompatible. */
  record Reply(Member node, @Nullable Handshake handshake, @Nullable String problem) {}

  /**
   * A node that could join. {@code isMember} if it is a member with the same disk and addresses.
   */
  record Candidate(Member node, String memberId, boolean isMember) implements Outcome {}

  /** The results of {@link NodeStatus#preVote}, by member id. */
  record Ranks(Map<String, Long> byMember) implements Outcome {}

  /** A verified copy of another store, whose position is at most this Raft index. */
  record Copy(long index) implements Outcome {}

  /** Another process responds as this node. */
  record Duplicate() implements Outcome {}
}

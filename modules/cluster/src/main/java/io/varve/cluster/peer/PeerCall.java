package io.varve.cluster.peer;

/**
 * The calls that members make in addition to the calls of Raft, over a {@link PeerStream}. The
 * argument is the term of the caller unless the call says otherwise, and the response is a number.
 * The order of the constants is part of the protocol.
 */
public enum PeerCall {
  /** Returns the current term of the node. */
  TERM,
  /** Returns the commit index of the leader, which has confirmed that it still leads. */
  READ_INDEX,
  /**
   * Makes a follower start an election at once, if the follower is in the term of the caller.
   * Returns that term.
   */
  CAMPAIGN,

  /**
   * Returns the revision up to which the node has completed all erasures. This call is made only
   * after an erasure.
   */
  ERASED_TO,

  /** Returns whether the node has lost the leader of the term, and its rank as a successor. */
  PRE_VOTE,

  /** Returns the commit time of the revision that is the argument. */
  COMMIT_TIME;

  /** The response of a node that cannot do what it is asked for. */
  public static final long NONE = -1;
}

package io.varve.cluster.control;

import io.varve.cluster.model.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Work that a {@link NodeController} asks for. Each action except {@link Log} and {@link Respond}
 * may block, and ends with an {@link Event.Completed}. An action that names a term does nothing in
 * another term.
 */
public sealed interface Action {
  /** The actions without arguments. */
  enum Task implements Action {
    BOOTSTRAP("bootstrap the cluster"),
    DISCARD_RAFT_LOG("repeat the bootstrap"),
    COMPLETE_FORMATION("complete the cluster"),
    FORGET_BOOTSTRAP("record that the cluster has formed"),
    RESTART_SERVER("restart its Raft server"),
    LEAVE("stop its Raft server"),
    PAUSE_ELECTIONS("pause its elections"),
    RESUME_ELECTIONS("resume its elections"),
    CLOSE_STORE("close its store"),
    FETCH_COPY("fetch a copy of a store"),
    INSTALL_COPY("install a copy of a store"),
    DISCARD_COPY("delete a copy of a store"),
    COMPARE_STORES("compare the stores"),
    CHECK_STORE("check its store"),
    RAISE_SAFE_POINT("raise the safe point"),
    TRIM_LOG("trim its Raft log"),
    RELOAD_MEMBERS("read the members file"),
    LOCATE_MEMBERS("look for moved members"),
    FIND_DUPLICATE("look for a process with its id"),
    CHECK_LINKS("check its links");

    private final String description;

    Task(String description) {
      this.description = description;
    }

    String description() {
      return description;
    }
  }

  /** Writes a line to the log. */
  record Log(Level level, String message) implements Action {}

  /** Ends a request. */
  record Respond(long requestId, Outcome outcome) implements Action {}

  /**
   * Asks nodes for new handshakes, which later views have too; ends with {@link Outcome.Replies}.
   */
  record Survey(List<Member> nodes) implements Action {}

  /** Records on disk that these nodes have a cluster. */
  record RememberCluster(List<String> nodeIds) implements Action {}

  /** Checks that a node could join; ends with {@link Outcome.Candidate}. */
  record Inspect(Member node) implements Action {}

  /** Sends the store to a node, and then makes it a member. */
  record AddMember(long term, Outcome.Candidate candidate) implements Action {}

  /** Removes one member. Ratis cannot safely change more than one member at a time. */
  record RemoveMember(long term, String memberId) implements Action {}

  /** Lets the store take writes. */
  record Lead(long term) implements Action {}

  /** Sends the whole log to the successor, and lets it lead. Without a successor, steps down. */
  record Transfer(long term, @Nullable String successor) implements Action {}

  /** Tells the successor to start an election with the log that it has, and steps down. */
  record Abdicate(long term, String successor) implements Action {}

  /** Asks members, perhaps this node too, for a pre-vote; ends with {@link Outcome.Ranks}. */
  record PreVote(long term, List<String> members, long timeoutMs) implements Action {}

  /** Starts an election against the leader of the term. */
  record Campaign(long term) implements Action {}

  /** Steps the store's clock to the system clock. */
  record StepClock(long offsetMs) implements Action {}
}

package io.varve.cluster.corrections;

import static io.varve.cluster.corrections.Gap.APPENDED;
import static io.varve.cluster.corrections.Gap.ARRIVED;
import static io.varve.cluster.corrections.Gap.CHECKED;
import static io.varve.cluster.corrections.Gap.CLOSING;
import static io.varve.cluster.corrections.Gap.DECIDED;
import static io.varve.cluster.corrections.Gap.INSTALLED;
import static io.varve.cluster.corrections.Gap.REQUESTING_VOTES;
import static io.varve.cluster.corrections.Gap.SYNCING;
import static io.varve.cluster.corrections.ScriptedNode.LAST;
import static io.varve.cluster.corrections.ScriptedNode.entry;
import static io.varve.cluster.corrections.ScriptedNode.eventually;

import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Something that can happen to a {@link ScriptedNode}. The other nodes have the logs of figure 8 of
 * the Raft paper, in which each leader replaces entries of an earlier one:
 *
 * <pre>
 * index               0   1   2   3   4     (the term of each entry; m marks a change of members)
 * the node            1m  2
 * a, leading term 2   1m  2   2   2m
 * c, leading term 3   1m  3
 * b, leading term 4   1m  2   4m  4   4
 * </pre>
 */
enum RaftEvent {
  APPEND,
  MEMBER_CHANGE,
  HEARTBEAT,
  /** A chunk that {@code a} sent before it changed the members. */
  DELAYED_SNAPSHOT,
  REPLACING_APPEND,
  NEXT_APPEND,
  NEXT_HEARTBEAT,
  NEXT_SNAPSHOT,
  VOTE,
  RIVAL_VOTE,
  PRE_VOTE,
  START_ELECTION,
  CLOSE,
  /** The node leads, and appends an entry. */
  OWN_APPEND,
  /** The node leads, and removes a member. */
  OWN_MEMBER_CHANGE;

  /** What the node has promised another node in its reply. */
  sealed interface Promise {}

  /** The node has synced the log of the leader of {@code term}, up to {@code entry}. */
  record Acknowledged(long term, TermIndex entry) implements Promise {}

  /** The node has voted in {@code term}, for a candidate whose log ends with {@code last}. */
  record Voted(long term, String candidate, TermIndex last) implements Promise {}

  record Nothing() implements Promise {}

  /** The places at which this event can be held. */
  List<Gap> gaps() {
    return switch (this) {
      case APPEND, MEMBER_CHANGE, REPLACING_APPEND, NEXT_APPEND ->
          List.of(ARRIVED, CHECKED, APPENDED, SYNCING);
      case HEARTBEAT, DELAYED_SNAPSHOT -> List.of(ARRIVED);
      case NEXT_HEARTBEAT -> List.of(ARRIVED, APPENDED);
      case NEXT_SNAPSHOT -> List.of(ARRIVED, INSTALLED);
      case VOTE, RIVAL_VOTE, PRE_VOTE -> List.of(ARRIVED, DECIDED);
      case START_ELECTION -> List.of(ARRIVED, REQUESTING_VOTES);
      case CLOSE -> List.of(CLOSING);
      case OWN_APPEND, OWN_MEMBER_CHANGE -> List.of(ARRIVED, CHECKED, SYNCING);
    };
  }

  /** Whether the event can happen to the leader of term 2, or else to a follower in that term. */
  boolean happensTo(boolean isLeader) {
    return switch (this) {
      case APPEND, MEMBER_CHANGE, HEARTBEAT, DELAYED_SNAPSHOT, REPLACING_APPEND, START_ELECTION ->
          !isLeader;
      case OWN_APPEND, OWN_MEMBER_CHANGE -> isLeader;
      case NEXT_APPEND, NEXT_HEARTBEAT, NEXT_SNAPSHOT, VOTE, RIVAL_VOTE, PRE_VOTE, CLOSE -> true;
    };
  }

  Promise run(ScriptedNode node) throws IOException {
    TermIndex first = TermIndex.valueOf(1, 0);
    return switch (this) {
      case APPEND -> append(node, node.append("a", 2, LAST, 0, entry(2, 2)));
      case MEMBER_CHANGE ->
          append(node, node.append("a", 2, LAST, 0, entry(2, 2), node.members(2, 3, "d")));
      case HEARTBEAT -> append(node, node.append("a", 2, TermIndex.valueOf(2, 2), 0));
      case DELAYED_SNAPSHOT ->
          install(node, ScriptedNode.snapshot("a", 2, first, node.members(1, 0)));
      case REPLACING_APPEND -> append(node, node.append("c", 3, first, 0, entry(3, 1)));
      case NEXT_APPEND -> append(node, node.append("b", 4, LAST, 2, node.members(4, 2)));
      case NEXT_HEARTBEAT -> append(node, node.append("b", 4, LAST, 1));
      case NEXT_SNAPSHOT ->
          install(node, ScriptedNode.snapshot("b", 4, ScriptedNode.SNAPSHOT, node.members(4, 2)));
      case VOTE -> vote(node, ScriptedNode.vote("b", 4, LAST));
      case RIVAL_VOTE -> vote(node, ScriptedNode.vote("c", 4, TermIndex.valueOf(3, 1)));
      case PRE_VOTE ->
          vote(node, ScriptedNode.vote("b", 3, LAST).toBuilder().setPreVote(true).build());
      case START_ELECTION -> startElection(node);
      case CLOSE, OWN_APPEND, OWN_MEMBER_CHANGE -> runLocally(node);
    };
  }

  private Promise runLocally(ScriptedNode node) throws IOException {
    if (this == CLOSE) {
      node.server.close();
    } else if (this == OWN_APPEND) {
      var _ = node.propose();
    } else {
      // The server would pass the call to another thread, whose waits the test cannot see.
      var request = node.setMembers("self", "a", "b");
      PrivateMembers.invokeMethod(node.division, "setConfigurationAsync", request);
    }
    return new Nothing();
  }

  private static Promise append(ScriptedNode node, AppendEntriesRequestProto request)
      throws IOException {
    if (node.protocol().appendEntries(request).getMatchIndex() < 0) {
      return new Nothing();
    }
    return new Acknowledged(
        request.getLeaderTerm(),
        request.getEntriesCount() == 0
            ? TermIndex.valueOf(request.getPreviousLog())
            : TermIndex.valueOf(request.getEntriesList().getLast()));
  }

  private static Promise install(ScriptedNode node, InstallSnapshotRequestProto request)
      throws IOException {
    return node.protocol().installSnapshot(request).getResult() == InstallSnapshotResult.SUCCESS
        ? new Acknowledged(
            request.getLeaderTerm(), TermIndex.valueOf(request.getSnapshotChunk().getTermIndex()))
        : new Nothing();
  }

  private static Promise vote(ScriptedNode node, RequestVoteRequestProto request)
      throws IOException {
    boolean isGranted = node.protocol().requestVote(request).getServerReply().getSuccess();
    return isGranted && !request.getPreVote() ? voteOf(request) : new Nothing();
  }

  /** A candidate votes for itself, with the log that it names in its requests. */
  private static Promise startElection(ScriptedNode node) throws IOException {
    var reply = node.protocol().startLeaderElection(ScriptedNode.startElection("a", 2));
    if (!reply.getServerReply().getSuccess()) {
      return new Nothing();
    }
    var info = node.division.getInfo();
    eventually(() -> !node.peers.voteRequests.isEmpty() || !info.isCandidate() || !info.isAlive());
    return node.peers.voteRequests.isEmpty()
        ? new Nothing()
        : voteOf(node.peers.voteRequests.getFirst());
  }

  private static Voted voteOf(RequestVoteRequestProto request) {
    return new Voted(
        request.getCandidateTerm(),
        request.getServerRequest().getRequestorId().toStringUtf8(),
        TermIndex.valueOf(request.getCandidateLastEntry()));
  }
}

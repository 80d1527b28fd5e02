package io.varve.cluster;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.varve.cluster.consistency.StoreRepair;
import io.varve.cluster.control.Action;
import io.varve.cluster.control.NodeStatus;
import io.varve.cluster.control.Outcome;
import io.varve.cluster.migration.VersionCheck.OutdatedException;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.peer.PeerMethod;
import io.varve.cluster.peer.PeerStream;
import io.varve.cluster.proto.PeerCall;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.MemberLocator;
import io.varve.cluster.raft.RaftEntry;
import io.varve.cluster.raft.RaftSampler;
import io.varve.cluster.replica.AppliedIndex;
import io.varve.cluster.replica.DivergenceMarker;
import io.varve.cluster.replica.Proposal;
import io.varve.cluster.replica.RaftCommitLog;
import io.varve.cluster.replica.RaftLogTrimmer;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the actions of the controller, and decides nothing. Thread-safe. */
final class NodeWorker {
  private static final Logger log = LoggerFactory.getLogger(NodeWorker.class);

  private static final Outcome DONE = new Outcome.Done();

  private final NodeParts parts;
  private final LocalRaftServer node;
  private final ReplicatedStore store;
  private final NodeObserver observer;
  private final Supplier<NodeStatus> status;
  private final StoreRepair repair;
  private final MemberLocator locator;
  private final RaftLogTrimmer trimmer;

  NodeWorker(NodeParts parts, NodeObserver observer, Supplier<NodeStatus> status) {
    this.parts = parts;
    this.node = parts.node();
    this.store = parts.store();
    this.observer = observer;
    this.status = status;
    this.repair = new StoreRepair(store, parts.comparer(), parts.transfer(), node);
    this.locator = new MemberLocator(parts.settings(), node, parts.peers(), parts.peerClient());
    this.trimmer = new RaftLogTrimmer(node, parts.peers(), store);
  }

  Outcome perform(Action action) throws InterruptedException {
    return switch (action) {
      case Action.Task task -> run(task);
      case Action.Survey(var nodes) -> survey(nodes);
      case Action.RememberCluster(var nodeIds) -> done(() -> parts.files().setAwaited(nodeIds));
      case Action.Inspect(Member member) -> inspect(member);
      case Action.AddMember(long term, var candidate) ->
          inTerm(term, () -> parts.gate().whileAdding(() -> add(term, candidate)));
      case Action.RemoveMember(long term, String id) -> inTerm(term, () -> remove(id));
      case Action.Lead(long term) -> done(() -> lead(term));
      case Action.Transfer(long term, String id) -> inTerm(term, () -> node.transferLeadership(id));
      case Action.Abdicate(long term, String successor) -> abdicate(term, successor);
      case Action.PreVote request -> preVotes(request);
      case Action.Campaign(long term) -> done(() -> node.campaign(term));
      case Action.StepClock(long offsetMs) ->
          parts.clock().stepToSystem(offsetMs)
              ? DONE
              : new Outcome.Failed(StoreErrors.unavailable("The system clock has stepped again."));
      case Action.Log _, Action.Respond _ -> DONE;
    };
  }

  private Outcome run(Action.Task task) throws InterruptedException {
    return switch (task) {
      case BOOTSTRAP -> done(this::bootstrap);
      case DISCARD_RAFT_LOG -> done(node::removeRaftGroup);
      case COMPLETE_FORMATION -> done(this::completeFormation);
      case FORGET_BOOTSTRAP -> done(this::forgetBootstrap);
      case RESTART_SERVER -> done(() -> node.restart(store.position()::rewind));
      case LEAVE -> done(this::leave);
      case PAUSE_ELECTIONS -> done(node::pauseElections);
      case RESUME_ELECTIONS -> done(node::resumeElections);
      case CLOSE_STORE -> done(store.replacer()::closeIfQuarantined);
      case FETCH_COPY -> new Outcome.Copy(repair.fetch());
      case INSTALL_COPY -> done(repair::install);
      case DISCARD_COPY -> done(repair::discard);
      case CHECK_STORE -> done(repair::checkStore);
      case COMPARE_STORES -> done(parts.comparer()::compare);
      case RAISE_SAFE_POINT ->
          done(() -> store.raiseSafePoint(parts.monitor().oldestReadOfFollowers()));
      case TRIM_LOG -> done(trimmer::runOnce);
      case RELOAD_MEMBERS -> done(requireNonNull(parts.settings().membersFile())::reload);
      case LOCATE_MEMBERS -> done(locator::runOnce);
      case FIND_DUPLICATE -> findDuplicate();
      case CHECK_LINKS -> checkLinks();
    };
  }

  private static Outcome done(Runnable work) {
    work.run();
    return DONE;
  }

  private Outcome inTerm(long term, Runnable work) {
    requireTerm(term);
    return done(work);
  }

  private void requireTerm(long term) {
    if (node.term() != term) {
      throw StoreErrors.unavailable("This node is no longer the leader. Try again.");
    }
  }

  private Outcome survey(List<Member> nodes) {
    var replies =
        nodes.stream()
            .map(each -> CompletableFuture.supplyAsync(() -> ask(each), PeerMethod.BLOCKING))
            .toList();
    return new Outcome.Replies(replies.stream().map(CompletableFuture::join).toList());
  }

  private Outcome.Reply ask(Member other) {
    try {
      return greet(other);
    } catch (IOException e) {
      return new Outcome.Reply(other, null, String.valueOf(e.getMessage()));
    }
  }

  private Outcome.Reply greet(Member other) throws IOException {
    Handshake handshake = parts.peerClient().handshake(other);
    parts.peers().refresh(handshake);
    Handshake own = Handshake.decode(node.describe(), 0, 0);
    return new Outcome.Reply(other, handshake, handshake.incompatibility(other, own));
  }

  private void bootstrap() {
    if (node.division() == null) { // else a leader has started to add this node
      parts.files().setFounder(true);
      observer.setFounder(true);
      store.position().resetForBootstrap();
      node.bootstrap();
      log.info(
          "Node {} has bootstrapped the cluster {}",
          parts.settings().nodeId(),
          parts.settings().clusterName());
    }
  }

  private void completeFormation() {
    node.resetPriorities();
    log.info(
        "The bootstrap of the cluster is complete; its members are {}",
        node.members().stream().map(each -> Member.idOf(each.getId())).toList());
  }

  private void forgetBootstrap() {
    var _ = store.position().flushAndPersist(); // now the store is known to belong to a cluster
    parts.files().setFounder(false);
    observer.setFounder(false);
  }

  private Outcome inspect(Member member) {
    Handshake handshake = handshakeToJoin(member);
    RaftPeer peer = member.toPeer(handshake.memberId());
    if (!peer.getId().equals(node.id()) && node.addresses().update(peer)) {
      throw cannotJoin(
          member,
          "it has a new address, for which the leader restarts its Raft server. Try again in a few"
              + " seconds");
    }
    Member joining = Member.of(peer, member.joiningWith(handshake.httpPort()).httpAddress());
    boolean isMember =
        node.members().stream()
            .anyMatch(
                each ->
                    each.getId().equals(peer.getId())
                        && node.addresses().asJoined(each).equals(joining));
    return new Outcome.Candidate(joining, handshake.memberId(), isMember);
  }

  private void add(long term, Outcome.Candidate candidate) {
    var _ = handshakeToJoin(candidate.node()); // the format may have risen since the inspection
    List<RaftPeer> members = new ArrayList<>(node.members());
    members.add(node.peerOf(candidate.node(), candidate.memberId()));
    try {
      parts.peerClient().prepareToJoin(candidate.node(), node.addresses().httpOf(members));
    } catch (IOException e) {
      throw cannotJoin(candidate.node(), String.valueOf(e.getMessage()));
    }
    var _ = store.position().flushAndPersist();
    requireTerm(term); // another leader may have changed the members during the flush
    node.setMembers(members);
    log.info("Added node {} to the cluster", candidate.node().describe());
  }

  private Handshake handshakeToJoin(Member member) {
    try {
      Outcome.Reply reply = greet(member);
      if (reply.problem() != null) {
        throw cannotJoin(member, reply.problem());
      }
      return requireNonNull(reply.handshake());
    } catch (OutdatedException e) {
      throw cannotJoin(member, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw cannotJoin(
          member,
          "cannot reach node %s (%s). Start it, or check its address"
              .formatted(member.describe(), e.getMessage()));
    }
  }

  private static StoreException cannotJoin(Member member, String why) {
    return StoreErrors.unavailable(
        "Node " + member.id() + " cannot join: " + (why.endsWith(".") ? why : why + "."));
  }

  private void remove(String id) {
    node.setMembers(
        node.members().stream().filter(each -> !each.getId().toString().equals(id)).toList());
    log.info("Removed node {} from the cluster", Member.idOf(id));
  }

  private void lead(long term) {
    try {
      store.lead(new RaftCommitLog.Leadership(term, this::propose), () -> observer.isElected(term));
      if (store.isLeading()) {
        parts.reads().divergence().confirmAsLeader();
        tryToOpenGate();
      }
    } catch (StoreException e) {
      if (e.code() == ErrorCode.STORAGE_CORRUPTED) {
        node.markFailed(); // after a restart, the store gets the entries again
      }
      throw e;
    }
  }

  private void tryToOpenGate() {
    parts
        .gate()
        .tryToOpen(
            () ->
                node.members().stream()
                    .map(RaftPeer::getId)
                    .filter(id -> !id.equals(node.id()))
                    .map(parts.peers()::formatReadBy)
                    .toList(),
            format -> node.submit(RaftEntry.format(format)));
  }

  private void propose(Proposal proposal) {
    var _ =
        node.submit(proposal)
            .whenComplete(
                (reply, error) -> {
                  if (reply == null || !reply.isSuccess()) {
                    log.debug("Ratis has refused a proposal; this node steps down", error);
                    store.proposalFailed(proposal.log()); // it is unknown which members have it
                  }
                });
  }

  private Outcome abdicate(long term, String successor) {
    var _ = call(successor, PeerCall.CAMPAIGN, term).join();
    return inTerm(term, () -> node.transferLeadership(null)); // its heartbeats would prevent votes
  }

  private CompletableFuture<Long> call(String id, PeerCall call, long term) {
    return parts
        .peers()
        .call(RaftPeerId.valueOf(id), call, term)
        .exceptionally(_ -> PeerStream.NONE);
  }

  private Outcome preVotes(Action.PreVote request) {
    Map<String, CompletableFuture<Long>> calls = new HashMap<>();
    for (String id : request.members()) {
      var rank = call(id, PeerCall.PRE_VOTE, request.term());
      calls.put(
          id, rank.completeOnTimeout(PeerStream.NONE, request.timeoutMs(), TimeUnit.MILLISECONDS));
    }
    Map<String, Long> ranks = new HashMap<>();
    calls.forEach((id, rank) -> ranks.put(id, rank.join()));
    ranks.computeIfPresent(node.id().toString(), (_, _) -> preVote(request.term()));
    return new Outcome.Ranks(ranks);
  }

  /** Responds to {@link PeerCall#PRE_VOTE}. May wait for the lock of the Raft log. */
  long preVote(long term) {
    RaftServer.Division division = node.division();
    TermIndex last =
        requireNonNullElse(
            division == null ? null : division.getRaftLog().getLastEntryTermIndex(),
            AppliedIndex.START.entry());
    return status.get().preVote(term, RaftSampler.sample(node), last.getTerm(), last.getIndex());
  }

  /**
   * Also keeps the connections open that an election would need, and finds out when an upgrade is
   * complete.
   */
  private Outcome checkLinks() throws InterruptedException {
    if (store.isLeading()) {
      tryToOpenGate();
    }
    parts.peers().connectAll();
    if (status.get().isReady()) {
      parts.peers().handshakes().stream()
          .filter(other -> other.state() == MemberState.FOLLOWER && !store.isLeading())
          .forEach(other -> node.connect(other.peerId()));
    }
    parts.failover().checkLinks();
    return DONE;
  }

  private Outcome findDuplicate() {
    if (!parts.peerClient().isIdTaken(node.process())) {
      return DONE;
    }
    log.error(
        "{} This process stays out of the cluster until it is restarted",
        duplicateIdMessage(parts.settings()));
    return new Outcome.Duplicate();
  }

  static String duplicateIdMessage(ClusterSettings settings) {
    return "Another process already runs as node %s. Give each node its own id (varve.cluster.node-id), and each disk to one node only."
        .formatted(settings.self().describe());
  }

  private void leave() {
    if (store.divergence().isFound()) {
      store.stopApplying();
      store.sessions().suspend(DivergenceMarker.REFUSAL); // ends its watches and jobs
    }
    stopServer();
  }

  void stopServer() {
    node.close();
  }
}

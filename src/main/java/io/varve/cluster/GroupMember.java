package io.varve.cluster;

import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.session.StoreSessions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node as a member of its group, which it joins when it is started. Thread-safe. */
public final class GroupMember implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(GroupMember.class);

  private static final RaftClientRequest.Type WRITE = RaftClientRequest.writeRequestType();
  private static final RaftClientRequest.Type READ =
      RaftClientRequest.readRequestType(false, false, true);

  private static final long TEND_EVERY_MS = 200;

  /**
   * The pause between attempts to rejoin: a node whose disk is full fails again at the next entry.
   */
  private static final long REJOIN_EVERY_NANOS = Duration.ofSeconds(5).toNanos();

  /** The most entries that the next leader may lack: writes wait until it has them. */
  private static final long MISSING_TO_LEAD = 1_000;

  private final ClusterSettings settings;
  private final ReplicatedStore store;
  private final InstantSource clock;
  private final ScheduledExecutorService tending =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-group").daemon().factory());

  /** Null until it is started. */
  private volatile @Nullable Running running;

  /** Whether the group's log could not be written here, so that no more entries arrive. */
  private volatile boolean isLogBroken;

  /** Whether the store has lost entries that it had applied. */
  private volatile boolean isBehind;

  /** When this node last joined its group again. Used by one thread. */
  private long rejoinedNanos = System.nanoTime() - REJOIN_EVERY_NANOS;

  /** Whether the last check found this node elected, but not leading. Used by one thread. */
  private boolean isIdle;

  /** The last problem of the group, which is logged once. Used by one thread. */
  private String told = "";

  private record Running(
      RaftNode node, Formation formation, GroupWatch watch, ReadLease lease, NodeChecks checks) {}

  /**
   * A member that is not started; {@code store} is the replication with which the store is opened.
   */
  public GroupMember(ClusterSettings settings, ReplicatedStore store, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
    this.store = store;
  }

  /**
   * Joins the group with a store that is open, or begins one. Called once. Throws {@code
   * STORE_UNAVAILABLE} if another process runs as this node, or its disk does not fit the group,
   * and {@code STORAGE_IO} if the disk fails.
   */
  public void start(StoreSessions sessions) {
    OtherNodes others = new OtherNodes(settings, clock);
    if (NodeChecks.isTaken(others, settings, "")) {
      throw StoreErrors.unavailable(isDouble());
    }
    store.start(sessions);
    RaftNode node = new RaftNode(settings, others, this::newStateMachine);
    Formation formation = new Formation(settings, node, others, store);
    ReadLease lease =
        new ReadLease(
            () -> succeeds(node.submit(READ, Message.EMPTY)),
            () -> succeeds(node.submit(WRITE, GroupEntry.BARRIER)),
            settings.electionTimeout(),
            clock,
            System::nanoTime);
    running =
        new Running(
            node,
            formation,
            new GroupWatch(settings, node, store),
            lease,
            new NodeChecks(settings, node, others));
    var _ =
        tending.scheduleWithFixedDelay(
            this::tend, TEND_EVERY_MS, TEND_EVERY_MS, TimeUnit.MILLISECONDS);
  }

  private String isDouble() {
    return "Another process runs as this node, and answers in its place: "
        + settings.self()
        + ". Give each node an id of its own (varve.cluster.node-id), and each disk to one node.";
  }

  private GroupStateMachine newStateMachine() {
    isLogBroken = false;
    isBehind = false;
    return new GroupStateMachine(
        store, this::lead, () -> isLogBroken = true, () -> Formation.isUnfinished(settings));
  }

  private Running running() {
    Running now = running;
    if (now == null) {
      throw StoreErrors.unavailable("This node has not joined its group yet.");
    }
    return now;
  }

  /** Keeps the node running and in its group, and completes the members of the group. */
  private void tend() {
    RaftNode node = running().node;
    try {
      RaftServer.Division division = node.division();
      if (running().checks.isDouble()) {
        leave(node);
      } else if (hasFailed()) {
        rejoin(node);
      } else if (division == null) {
        running().formation.begin();
      } else if (running().formation.isVoid()) {
        node.forget(); // and begin it anew
      } else if (isLeader() && running().checks.isClockWrong()) {
        node.transfer(successor());
      } else if (isLeader()) {
        isIdle = false;
        running().formation.goOn();
        store.raiseFloor();
      } else if (division.getInfo().isLeaderReady()) {
        handOver(node);
      }
      running().watch.look();
      told = "";
    } catch (RuntimeException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(told)) {
        log.warn("The group is not as it should be, which is tried again until it is", e);
        told = problem;
      }
    }
  }

  /** Leaves the group until the next start: two processes with one id could vote twice. */
  private void leave(RaftNode node) {
    if (!node.hasEnded()) {
      log.error("{} This one is in no group until it is started again", isDouble());
      node.close();
    }
  }

  /** Restarts the node from what is on disk, unless the last attempt was a moment ago. */
  private void rejoin(RaftNode node) {
    if (System.nanoTime() - rejoinedNanos >= REJOIN_EVERY_NANOS && !node.isEnding()) {
      if (!running().checks.isRemoved()) {
        log.warn("This node could not go on in its group, and joins it again: see the lines above");
      }
      rejoinedNanos = System.nanoTime();
      store.position().rewind();
      node.restart();
    }
  }

  /** Transfers the lead if this node was elected, but its store still takes no writes. */
  private void handOver(RaftNode node) {
    if (isIdle) {
      log.warn("The store here takes no writes, so another node should lead the group");
      node.transfer(successor());
    }
    isIdle = !isIdle; // at first the store may be about to lead
  }

  private void lead(long term, BooleanSupplier isElected) {
    if (running != null && running().checks.isClockWrong()) {
      return; // it hands over before long
    }
    try {
      store.lead(new RaftCommitLog.Leadership(term, this::propose), isElected);
    } catch (StoreException e) {
      log.warn("The store here cannot lead the group", e); // it hands over before long
      isBehind = e.code() == ErrorCode.STORAGE_CORRUPTED; // or gets the entries again
    }
  }

  private void propose(Proposal proposal) {
    var _ =
        running()
            .node
            .submit(WRITE, proposal)
            .whenComplete(
                (reply, error) -> {
                  if (reply == null || !reply.isSuccess()) {
                    log.debug("A proposal was refused", error);
                    store.lost(proposal.log()); // it is unknown which members have it
                  }
                });
  }

  public String nodeId() {
    return settings.nodeId();
  }

  /** Whether this node takes writes. */
  public boolean isLeader() {
    return running != null && store.isLeading();
  }

  /** The node that leads; null if none is known, or it is this one and not ready. */
  public @Nullable Member leader() {
    Running now = running;
    return now == null ? null : now.watch.leader();
  }

  /**
   * Whether this node takes in no entries after an error, or has lost some. It rejoins its group
   * before long.
   */
  public boolean hasFailed() {
    Running now = running;
    return now != null && (isLogBroken || isBehind || now.node.hasEnded());
  }

  /** The state of the group, as far as this node knows. */
  public GroupStatus status() {
    Running now = running;
    return now == null
        ? new GroupStatus(settings.group(), nodeId(), 0, null, Long.MAX_VALUE, List.of())
        : now.watch.status();
  }

  /**
   * Returns true once a read here sees everything that any node acknowledged before this call;
   * false if this node does not lead.
   */
  public boolean isReadable() {
    return running().lease.isGood();
  }

  private static boolean succeeds(CompletableFuture<RaftClientReply> asked) {
    try {
      return asked.join().isSuccess();
    } catch (CompletionException e) {
      log.debug("The group did not confirm that this node leads", e);
      return false;
    }
  }

  /**
   * Makes a node a member, or readmits one that has lost its disk. Waits until the node has a copy
   * of the store. Throws {@code STORE_UNAVAILABLE} if this node does not lead, or the other one
   * cannot be reached.
   */
  public void add(Member member) {
    requireLeader();
    running().formation.add(member);
  }

  /** Removes a node from the group. Throws {@code NOT_FOUND}, and as {@link #add} does. */
  public void remove(String id) {
    requireLeader();
    List<RaftPeer> rest = new ArrayList<>(running().node.members());
    if (!rest.removeIf(peer -> Member.idOf(peer.getId()).equals(id))) {
      throw noSuchMember();
    }
    requireMajority(rest);
    running().node.change(rest);
    log.info("Node {} is no member of the group any more", id);
  }

  /** Refuses a change that the group could neither make nor take back. */
  private void requireMajority(List<RaftPeer> members) {
    List<String> ids = members.stream().map(peer -> Member.idOf(peer.getId())).toList();
    long answering =
        status().members().stream()
            .filter(each -> ids.contains(each.member().id()) && answers(each))
            .count();
    if (answering <= members.size() / 2) {
      throw StoreErrors.unavailable(
          "Most of the nodes that would be left do not answer, so no write could be confirmed any"
              + " more. Start them first.");
    }
  }

  private boolean answers(GroupStatus.MemberStatus member) {
    Long silentMs = member.silentMs();
    return silentMs == null // as it is for this node
        || silentMs < settings.electionTimeout().toMillis();
  }

  /**
   * Transfers the lead to the node {@code to}, or to one of the group's choice if it is null.
   * Throws {@code NOT_FOUND}, and {@code STORE_UNAVAILABLE} if that node is too far behind, or as
   * {@link #add} does.
   */
  public void transfer(@Nullable String to) {
    requireLeader();
    if (to != null) {
      GroupStatus.MemberStatus next =
          status().members().stream()
              .filter(each -> each.member().id().equals(to))
              .findFirst()
              .orElseThrow(GroupMember::noSuchMember);
      if (next.missing() != null && next.missing() > MISSING_TO_LEAD) {
        throw StoreErrors.unavailable(
            "Node " + to + " lacks " + next.missing() + " entries. Try again when it has them.");
      }
    }
    running().node.transfer(to == null ? successor() : to);
  }

  /** Returns a node that can lead at once, or null to leave the choice to the group. */
  private @Nullable String successor() {
    return status().members().stream()
        .filter(this::canLead)
        .map(each -> each.member().id())
        .findFirst()
        .orElse(null);
  }

  private boolean canLead(GroupStatus.MemberStatus other) {
    Long silentMs = other.silentMs();
    Long missing = other.missing();
    return silentMs != null // it is null for this node
        && silentMs < settings.electionTimeout().toMillis()
        && (missing == null || missing <= MISSING_TO_LEAD);
  }

  /**
   * Transfers the lead, if this node has it, before it is stopped. Requests that still arrive here
   * are sent to the new leader.
   */
  public void stepAside() {
    if (!isLeader() || running().node.members().size() == 1) {
      return;
    }
    try {
      running().node.transfer(successor());
    } catch (RuntimeException e) {
      log.info("No other node could take the lead: {}", e.getMessage());
    }
  }

  private static RuntimeException noSuchMember() {
    return StoreErrors.of(ErrorCode.NOT_FOUND, "The group has no such member.");
  }

  private void requireLeader() {
    if (!isLeader()) {
      throw StoreErrors.unavailable("This node does not lead its group.");
    }
  }

  /**
   * Stops taking part in the group, after another node has taken the lead if this one has it. The
   * store is closed afterwards.
   */
  @Override
  public void close() {
    tending.shutdownNow();
    Running now = running;
    if (now == null) {
      return;
    }
    now.checks.close();
    stepAside();
    store.end();
    try {
      now.node.close();
    } finally {
      store.close();
    }
  }
}

package io.varve.cluster.control;

import io.varve.cluster.control.ModelLog.Members;
import io.varve.cluster.model.Quorum;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.RaftView.Health;
import io.varve.cluster.model.RaftView.Role;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Raft server as the controller can observe Ratis; {@link RaftContract} holds both to the same
 * behavior. A request and its reply take one tick, or are lost. Unlike Ratis, the model does not
 * prefer the founder in elections, so other nodes must complete a cluster more often.
 */
final class ModelServer {
  static final long TIMEOUT_MS = 1_000;

  private static final long STAGING_TIMEOUT_MS = 12_000;

  final String id;
  private final ModelNetwork network;

  // On the disk.
  boolean hasLog;
  long term;
  ModelLog log = ModelLog.EMPTY;
  private ModelLog flushed = ModelLog.EMPTY;

  // In the process.
  boolean isUp;
  Health health = Health.RUNNING;
  Role role = Role.FOLLOWER;
  boolean areElectionsPaused;
  long commitIndex = -1;
  long caughtUpMs = Integer.MIN_VALUE;
  private @Nullable String leader;
  private long heardMs;
  private long electionMs;
  private long termStartIndex;
  private final Map<String, Progress> followers = new LinkedHashMap<>();
  private @Nullable String staged;
  private long copiedMs;

  // Faults and their counts.
  boolean isDiskHanging;
  long deadlockedTerm = -1;
  int shutdowns;

  /** What the cluster had committed when an earlier disk of this node was lost. */
  ModelLog forgotten = ModelLog.EMPTY;

  private static final class Progress {
    long matchIndex = -1;
    long commitIndex = -1;
    long respondedMs;
  }

  ModelServer(String id, ModelNetwork network) {
    this.id = id;
    this.network = network;
  }

  void start() {
    isUp = true;
    health = Health.RUNNING;
    log = flushed;
    commitIndex = -1;
    follow(term, null);
  }

  boolean isRunning() {
    return isUp && health == Health.RUNNING;
  }

  boolean isLeader() {
    return isRunning() && role == Role.LEADER;
  }

  boolean isElected() {
    return isLeader() && commitIndex >= termStartIndex;
  }

  boolean isVoter() {
    return log.members.voters().contains(id);
  }

  boolean isChanging() {
    return staged != null || !log.members.old().isEmpty() || commitIndex < log.membersIndex;
  }

  void bootstrap() {
    hasLog = true;
    log = log.append(0, new Members(List.of(id), List.of(), id));
    campaign();
  }

  /** Begins to send the store to a node, and then adds it. */
  void add(String member) {
    staged = member;
    copiedMs = network.nowMs + network.random.nextLong(100, 2_000);
  }

  void remove(String member) {
    change(log.members.current().stream().filter(each -> !each.equals(member)).toList());
  }

  private void change(List<String> next) {
    log = log.append(term, new Members(next, log.members.current(), log.members.founder()));
  }

  void completeFormation() {
    log = log.append(term, new Members(log.members.current(), List.of(), null));
  }

  void stepDown() {
    follow(term, null);
  }

  /** Makes a follower campaign if it has the whole log. */
  void transferTo(String successor) {
    ModelServer next = network.reach(this, successor);
    if (isLeader() && next != null && next.log.equals(log)) {
      next.campaignAgainst(term);
    }
  }

  void campaignAgainst(long leaderTerm) {
    if (isRunning() && term == leaderTerm && role == Role.FOLLOWER && leader != null && isVoter()) {
      campaign();
    }
  }

  private void follow(long newTerm, @Nullable String newLeader) {
    term = newTerm;
    leader = newLeader;
    role = Role.FOLLOWER;
    staged = null;
    followers.clear();
    heardMs = network.nowMs;
    electionMs =
        heardMs + network.random.nextLong(TIMEOUT_MS, (newLeader == null ? 2 : 4) * TIMEOUT_MS);
  }

  void tick() {
    if (isUp && !isDiskHanging) {
      flushed = log;
    }
    if (isLeader()) {
      lead();
    } else if (isRunning()
        && log.members.current().contains(id)
        && !areElectionsPaused
        && network.nowMs >= electionMs) {
      stepDown();
      role = Role.CANDIDATE;
      if (wins(voter -> asks(voter, true)) && isRunning()) {
        campaign();
      }
    }
  }

  private void campaign() {
    if (isDiskHanging) {
      return;
    }
    follow(term + 1, null);
    role = Role.CANDIDATE;
    List<String> votes = log.members.voters().stream().filter(voter -> asks(voter, false)).toList();
    if (role == Role.CANDIDATE && wins(votes::contains)) {
      role = Role.LEADER;
      leader = id;
      log = log.append(term, log.members.settled());
      termStartIndex = log.index;
    }
  }

  /** In Ratis, a lone member that is adding a second member needs no vote. */
  private boolean wins(Predicate<String> votes) {
    return log.members.agree(votes) || log.members.old().equals(List.of(id));
  }

  /**
   * Returns whether a node votes for this node. A node that enters a term has no second vote in it.
   */
  private boolean asks(String voterId, boolean isPreVote) {
    ModelServer voter = network.reach(this, voterId);
    if (voter == null) {
      return false;
    }
    if (!voter.log.members.current().contains(id)) {
      if (voter.isLeader() && !voter.isChanging()) {
        health = Health.FAILED;
        shutdowns++;
      }
      return false;
    }
    if (voter.term > term && !isDiskHanging) {
      follow(voter.term, null);
      return false;
    }
    if (isPreVote) {
      return !log.isBehind(voter.log)
          && !voter.isLeader()
          && (voter.leader == null || network.nowMs - voter.heardMs >= TIMEOUT_MS);
    }
    if (!voter.equals(this)) {
      if (voter.term >= term || voter.isDiskHanging || role != Role.CANDIDATE) {
        return false;
      }
      voter.follow(term, null);
    }
    Violation.check(voter.log.startsWith(voter.forgotten), "no emptied disk votes");
    return !log.isBehind(voter.log);
  }

  private void lead() {
    for (String voter : log.members.voters()) {
      if (isLeader() && !voter.equals(id)) {
        send(voter, term != deadlockedTerm);
      }
    }
    if (staged != null) {
      stage(staged);
    }
    if (!isLeader()) {
      return;
    }
    followers
        .keySet()
        .removeIf(each -> !each.equals(staged) && !log.members.voters().contains(each));
    if (flushed.term == term
        && flushed.index > commitIndex
        && log.members.agree(
            each -> each.equals(id) || progress(each).matchIndex >= flushed.index)) {
      commitIndex = flushed.index;
      network.commit(flushed);
    }
    caughtUpMs = network.nowMs;
    if (!log.members.agree(
        each -> each.equals(id) || network.nowMs - progress(each).respondedMs < 2 * TIMEOUT_MS)) {
      stepDown();
    } else if (commitIndex >= log.membersIndex && !log.members.old().isEmpty()) {
      log = log.append(term, log.members.settled());
    } else if (commitIndex >= log.membersIndex && !isVoter()) {
      health = Health.FAILED;
    }
  }

  private void stage(String member) {
    send(member, network.nowMs >= copiedMs);
    if (isLeader()
        && progress(member).matchIndex >= 0
        && network.nowMs >= copiedMs + TIMEOUT_MS / 4) {
      staged = null;
      change(Stream.concat(log.members.current().stream(), Stream.of(member)).toList());
    } else if (network.nowMs > copiedMs + STAGING_TIMEOUT_MS) {
      staged = null;
    }
  }

  private Progress progress(String member) {
    return followers.computeIfAbsent(
        member,
        _ -> {
          var first = new Progress();
          first.respondedMs = network.nowMs;
          return first;
        });
  }

  private void send(String member, boolean hasEntries) {
    Progress progress = progress(member);
    ModelServer other = network.reach(this, member);
    if (other == null
        || !other.hasLog
        || network.random.nextInt(4) == 0
        || (other.isDiskHanging && other.term < term)) {
      return;
    }
    if (other.term > term) {
      follow(other.term, null);
      return;
    }
    other.follow(term, id);
    if (hasEntries && !other.isDiskHanging) {
      other.log = log;
      other.flushed = log;
      progress.matchIndex = log.index;
    }
    other.commitIndex = Math.max(other.commitIndex, Math.min(commitIndex, progress.matchIndex));
    other.caughtUpMs = other.commitIndex >= commitIndex ? network.nowMs : other.caughtUpMs;
    progress.commitIndex = other.commitIndex;
    progress.respondedMs = network.nowMs;
  }

  RaftView view() {
    if (health != Health.RUNNING || !hasLog) {
      return RaftView.empty(health, health == Health.RUNNING ? Role.NONE : Role.UNKNOWN);
    }
    boolean isCommitted = commitIndex >= log.membersIndex;
    Set<String> informed = new HashSet<>(isCommitted ? Set.of(id) : Set.of());
    Map<String, RaftView.Follower> known = new HashMap<>();
    followers.forEach(
        (member, each) -> {
          known.put(
              member,
              new RaftView.Follower(
                  each.matchIndex,
                  Math.max(0, commitIndex - each.commitIndex),
                  network.nowMs - each.respondedMs));
          if (each.commitIndex >= log.membersIndex) {
            informed.add(member);
          }
        });
    return new RaftView(
        health,
        role,
        term,
        leader,
        role == Role.FOLLOWER ? network.nowMs - heardMs : 0,
        new RaftView.Configuration(
            new Quorum(log.members.current(), log.members.old()),
            log.members.founder(),
            isCommitted,
            informed),
        new RaftView.Log(commitIndex, flushed.index, isLeader() ? log.index : -1),
        known);
  }
}

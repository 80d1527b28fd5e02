package io.varve.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the members of the cluster to those of the {@link MembersFile}, one at a time, while this
 * node leads.
 *
 * <p>The nodes see a new list at different times, and a list may be a mistake. So the list alone
 * changes nothing: a node is added only if it responds, and removed only if it stops or is gone. A
 * leader with an old list therefore undoes nothing that its predecessor did.
 */
final class MemberReconciler implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MemberReconciler.class);

  private static final long PERIOD_MS = 500;

  private final ClusterSettings settings;
  private final GroupMember self;
  private final ClusterParts parts;
  private final RepeatedWarning warning = new RepeatedWarning(log);

  /** Adding a member waits for its copy of the store, so this has a thread of its own. */
  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("varve-cluster-reconciler").daemon().factory());

  MemberReconciler(ClusterSettings settings, GroupMember self, ClusterParts parts) {
    this.settings = settings;
    this.self = self;
    this.parts = parts;
  }

  /** Does nothing if the settings name no file. */
  void start() {
    MembersFile file = settings.membersFile();
    if (file != null) {
      var _ = executor.scheduleWithFixedDelay(() -> run(file), 0, PERIOD_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void run(MembersFile file) {
    file.reload();
    List<String> failures = new ArrayList<>();
    try {
      if (self.isLeader() && !Formation.isUnfinished(settings)) {
        // A node that cannot join must not keep the others out.
        for (Runnable change : changesTo(file.members())) {
          attempt(change, failures);
        }
      }
    } catch (RuntimeException e) {
      log.debug("The Raft server starts or stops", e);
    }
    if (failures.isEmpty()) {
      warning.clear();
    } else {
      warning.log("The members differ from the file; retrying. " + String.join(" ", failures));
    }
  }

  private static void attempt(Runnable change, List<String> failures) {
    try {
      change.run();
    } catch (RuntimeException e) {
      failures.add(String.valueOf(e.getMessage()));
    }
  }

  /** Members that are gone are removed first: the others may be needed for that. */
  private List<Runnable> changesTo(List<Member> listed) {
    List<Runnable> changes = new ArrayList<>();
    for (RaftPeer member : parts.node().members()) {
      String id = Member.idOf(member.getId());
      Peer peer = parts.peers().get(member.getId());
      if (peer == null || listed.stream().anyMatch(each -> each.id().equals(id))) {
        continue;
      }
      if (!peer.isReachable()) {
        changes.addFirst(() -> self.remove(id));
      } else if (peer.isStopping()) {
        changes.addLast(() -> self.remove(id));
      }
    }
    for (Member member : listed) {
      if (!member.id().equals(settings.nodeId()) && needsToJoin(member)) {
        changes.addLast(() -> self.add(member));
      }
    }
    return changes;
  }

  /** Whether the node is no member, or responds with another disk than the member had. */
  private boolean needsToJoin(Member listed) {
    for (RaftPeer member : parts.node().members()) {
      if (Member.of(member).equals(listed)) {
        Peer peer = parts.peers().get(member.getId());
        Greeting greeting = peer == null ? null : peer.greeting();
        return greeting != null && !greeting.peerId().equals(member.getId());
      }
    }
    return true;
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}

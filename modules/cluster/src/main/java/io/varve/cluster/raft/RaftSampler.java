package io.varve.cluster.raft;

import io.varve.cluster.model.Quorum;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.RaftView.Health;
import io.varve.cluster.model.RaftView.Role;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state of a Ratis server as a {@link RaftView}. Thread-safe. */
public final class RaftSampler {
  private static final Logger log = LoggerFactory.getLogger(RaftSampler.class);

  private RaftSampler() {}

  /** Returns the current view. */
  public static RaftView sample(LocalRaftServer node) {
    RaftServer.Division division = node.division();
    Health health = Health.RUNNING;
    try {
      health = node.health();
      if (health == Health.RUNNING && division == null) {
        return RaftView.empty(health, node.division() == null ? Role.NONE : Role.UNKNOWN);
      }
      if (health == Health.RUNNING
          && division != null
          && division.getInfo().getCurrentRole() != null) {
        return sample(division);
      }
    } catch (RuntimeException e) {
      log.debug("The Raft server cannot be sampled while it starts or stops", e);
    }
    return RaftView.empty(health, Role.UNKNOWN);
  }

  private static RaftView sample(RaftServer.Division division) {
    DivisionInfo info = division.getInfo();
    long term = info.getCurrentTerm();
    RaftPeerId leader = info.getLeaderId();
    RoleInfoProto details = info.getRoleInfoProto();
    Role role =
        switch (details.getRole()) {
          case LEADER -> Role.LEADER;
          case CANDIDATE -> Role.CANDIDATE;
          default -> Role.FOLLOWER;
        };
    FollowerInfoProto follower = details.getFollowerInfo();
    RaftLog entries = division.getRaftLog();
    var indexes =
        new RaftView.Log(
            entries.getLastCommittedIndex(),
            entries.getFlushIndex(),
            role == Role.LEADER ? entries.getNextIndex() - 1 : -1);
    Map<String, Long> commitIndexes = new HashMap<>();
    division
        .getCommitInfos()
        .forEach(
            each ->
                commitIndexes.put(each.getServer().getId().toStringUtf8(), each.getCommitIndex()));
    return new RaftView(
        Health.RUNNING,
        role,
        term,
        leader == null ? null : leader.toString(),
        follower.getOutstandingOp() > 0 ? 0 : follower.getLeaderInfo().getLastRpcElapsedTimeMs(),
        configuration(division.getRaftConf(), indexes.commitIndex(), commitIndexes),
        indexes,
        followers(details, info.getFollowerMatchIndices(), indexes.commitIndex(), commitIndexes));
  }

  private static RaftView.Configuration configuration(
      RaftConfiguration members, long commitIndex, Map<String, Long> commitIndexes) {
    // The founder is marked by its priority in elections.
    String founder =
        Stream.concat(members.getCurrentPeers().stream(), members.getPreviousPeers().stream())
            .filter(each -> each.getPriority() > 0)
            .map(each -> each.getId().toString())
            .findAny()
            .orElse(null);
    Set<String> informed = new HashSet<>();
    commitIndexes.forEach(
        (id, index) -> {
          if (index >= members.getLogEntryIndex()) {
            informed.add(id);
          }
        });
    return new RaftView.Configuration(
        quorumOf(members), founder, members.getLogEntryIndex() <= commitIndex, informed);
  }

  private static Map<String, RaftView.Follower> followers(
      RoleInfoProto details,
      long @Nullable [] matchIndexes,
      long commitIndex,
      Map<String, Long> commitIndexes) {
    List<ServerRpcProto> followers = details.getLeaderInfo().getFollowerInfoList();
    Map<String, RaftView.Follower> byId = new HashMap<>();
    for (int i = 0; i < followers.size(); i++) { // the indexes are in the same order
      String id = followers.get(i).getId().getId().toStringUtf8();
      byId.put(
          id,
          new RaftView.Follower(
              matchIndexes != null && i < matchIndexes.length ? matchIndexes[i] : -1,
              Math.max(0, commitIndex - commitIndexes.getOrDefault(id, commitIndex)),
              followers.get(i).getLastRpcElapsedTimeMs()));
    }
    return byId;
  }

  /** Returns the voters of a configuration. */
  public static Quorum quorumOf(RaftConfiguration members) {
    return new Quorum(ids(members.getCurrentPeers()), ids(members.getPreviousPeers()));
  }

  static List<String> ids(Collection<RaftPeer> members) {
    return members.stream().map(each -> each.getId().toString()).toList();
  }
}

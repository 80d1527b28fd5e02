#!/usr/bin/env bash
# A follower of Apache Ratis keeps a log that is longer than the snapshot it installs, although the two disagree.
#
# Guess:    Unless its log has the snapshot's last entry, with that term, a follower discards the whole log (section 7 of the Raft paper).
# Happens:  The follower drops only the segments that end at or before the snapshot's index. The entries of the old term stay, and it
#           votes by the last of them, for a candidate whose log is behind the snapshot.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog (onSnapshotInstalled), ServerState (getLastEntry)
set -euo pipefail

version=3.3.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion><groupId>findings</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.17</version></dependency>
  </dependencies>
</project>
POM
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib

cat >Finding.java <<'JAVA'
import java.io.File;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.*;
import org.apache.ratis.util.*;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    RaftPeer a = peer("a"), b = peer("b"), c = peer("c");
    Machine machine = new Machine();
    RaftServer server = start(a, options(), machine, a, b, c);
    LogEntryProto members = configuration(1, 0, List.of(), a, b, c);
    server.appendEntries(append(b, a, 1, 0, null, members, entry(1, 1), entry(1, 2), entry(1, 3), entry(1, 4)));
    System.out.println("a snapshot up to (t:3, i:3) gets " + install(server, machine, c, a, entry(3, 3), configuration(3, 2, List.of(), a, b, c)));
    System.out.println("the log ends with " + server.getDivision(GROUP).getRaftLog().getLastEntryTermIndex());
    var vote = RequestVoteRequestProto.newBuilder().setServerRequest(header(b, a)).setCandidateTerm(4)
        .setCandidateLastEntry(position(entry(2, 1))).build();
    System.out.println("a candidate at (t:2, i:1) gets the vote: " + server.requestVote(vote).getServerReply().getSuccess());
  }

  /** A state machine whose only snapshot is the one that it is given. */
  static class Machine extends BaseStateMachine {
    volatile SnapshotInfo latest, arriving;
    volatile boolean paused;

    @Override public SnapshotInfo getLatestSnapshot() { return latest; }
    @Override public void pause() { paused = true; }
    @Override public LifeCycle.State getLifeCycleState() { return paused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING; }
    @Override public void reinitialize() { setLastAppliedTermIndex(arriving.getTermIndex()); latest = arriving; paused = false; }
  }

  /** Installs a snapshot of one empty file, which ends with the entry `last`. */
  static Object install(RaftServer server, Machine machine, RaftPeer from, RaftPeer to, LogEntryProto last, LogEntryProto members)
      throws Exception {
    machine.arriving = new FileListSnapshotInfo(List.of(), last.getTerm(), last.getIndex());
    var file = FileChunkProto.newBuilder().setFilename("sm/empty").setDone(true)
        .setFileDigest(org.apache.ratis.thirdparty.com.google.protobuf.ByteString.copyFrom(MD5FileUtil.newMD5().digest()));
    var result = server.installSnapshot(InstallSnapshotRequestProto.newBuilder().setServerRequest(header(from, to))
        .setLeaderTerm(last.getTerm()).setLastRaftConfigurationLogEntryProto(members)
        .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder().setRequestId("whole").setDone(true)
            .setTermIndex(position(last)).addFileChunks(file)).build()).getResult();
    await(() -> machine.latest != null);
    return result;
  }

  static final Set<Integer> PORTS = new HashSet<>();

  /** Returns a peer with a free port of its own on the loopback interface. */
  static RaftPeer peer(String id) throws Exception {
    try (var socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      if (!PORTS.add(socket.getLocalPort())) return peer(id);
      return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + socket.getLocalPort()).build();
    }
  }

  /** Returns options with which no timer starts an election or sends a heartbeat. */
  static RaftProperties options() {
    var options = new RaftProperties();
    RaftServerConfigKeys.Rpc.setTimeoutMin(options, TimeDuration.valueOf(1, TimeUnit.HOURS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(options, TimeDuration.valueOf(2, TimeUnit.HOURS));
    RaftServerConfigKeys.Rpc.setRequestTimeout(options, TimeDuration.ONE_MINUTE);
    return options;
  }

  /** Starts a node, with the files of its previous start if there was one. */
  static RaftServer start(RaftPeer self, RaftProperties options, BaseStateMachine machine, RaftPeer... members) throws Exception {
    String port = self.getAddress().split(":")[1];
    GrpcConfigKeys.Server.setHost(options, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(options, Integer.parseInt(port));
    RaftServerConfigKeys.setStorageDir(options, List.of(new File(port)));
    RaftServer server = RaftServer.newBuilder().setServerId(self.getId()).setGroup(RaftGroup.valueOf(GROUP, members))
        .setOption(RaftStorage.StartupOption.RECOVER).setProperties(options).setStateMachine(machine).build();
    server.start();
    return server;
  }

  static RaftRpcRequestProto.Builder header(RaftPeer from, RaftPeer to) {
    return RaftRpcRequestProto.newBuilder().setRequestorId(from.getId().toByteString()).setReplyId(to.getId().toByteString())
        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
  }

  static LogEntryProto entry(long term, long index) {
    var content = StateMachineLogEntryProto.newBuilder().setClientId(ClientId.randomId().toByteString());
    return LogEntryProto.newBuilder().setTerm(term).setIndex(index).setStateMachineLogEntry(content).build();
  }

  /** Returns a configuration entry, which is a joint one unless `old` is empty. */
  static LogEntryProto configuration(long term, long index, List<RaftPeer> old, RaftPeer... members) {
    var content = RaftConfigurationProto.newBuilder();
    old.forEach(member -> content.addOldPeers(member.getRaftPeerProto()));
    List.of(members).forEach(member -> content.addPeers(member.getRaftPeerProto()));
    return LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(content).build();
  }

  static TermIndexProto position(LogEntryProto entry) {
    return TermIndexProto.newBuilder().setTerm(entry.getTerm()).setIndex(entry.getIndex()).build();
  }

  /** Returns the request of a leader, which is a heartbeat if it has no entries. */
  static AppendEntriesRequestProto append(
      RaftPeer from, RaftPeer to, long term, long commit, LogEntryProto previous, LogEntryProto... entries) {
    var request = AppendEntriesRequestProto.newBuilder().setServerRequest(header(from, to)).setLeaderTerm(term)
        .setLeaderCommit(commit).addAllEntries(List.of(entries));
    return (previous == null ? request : request.setPreviousLog(position(previous))).build();
  }

  static void await(Callable<Boolean> condition) throws Exception {
    for (long end = System.nanoTime() + 60_000_000_000L; !condition.call(); Thread.sleep(10)) {
      if (System.nanoTime() > end) throw new TimeoutException();
    }
  }

  public static void main(String[] args) {
    try {
      show();
    } catch (Throwable e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }
}
JAVA
echo "ratis $version"
echo "A follower of Apache Ratis keeps a log that is longer than the snapshot it installs, although the two disagree."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
a snapshot up to (t:3, i:3) gets SUCCESS
the log ends with (t:1, i:4)
a candidate at (t:2, i:1) gets the vote: true
SEEN
echo "As described."

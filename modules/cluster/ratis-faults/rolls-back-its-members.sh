#!/usr/bin/env bash
# A late or a truncating request leaves a follower of Apache Ratis with earlier members, although its log has the newer ones.
#
# Guess:    A node uses the newest configuration in its log. A request that is refused, or that repeats an entry of the log, changes
#           nothing.
# Happens:  A snapshot chunk of an old term is answered with NOT_LEADER, but its configuration replaces the newer one, even a committed
#           one. A duplicate of an uncommitted entry makes the follower forget every configuration after that entry, although the log is
#           not truncated. A request that does truncate the log loses the configurations among its own entries, and needs no race at all.
#           Nor does the append after a snapshot whose configuration is newer than the snapshot.
#           In each case the node is left with the wrong members, by which it would count a majority.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.SnapshotInstallationHandler (installSnapshotImpl) and ServerState (updateConfiguration, truncate)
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
    for (boolean snapshot : List.of(true, false)) {
      RaftPeer a = peer("a"), b = peer("b"), c = peer("c"), d = peer("d");
      RaftServer server = start(a, options(), new BaseStateMachine(), a, b, c);
      var node = server.getDivision(GROUP);
      LogEntryProto original = configuration(1, 0, List.of(), a, b, c), data = entry(2, 1);
      var joint = configuration(2, 2, List.of(a, b, c), a, b, c, d);
      server.appendEntries(append(b, a, 1, -1, null, original));
      var repeated = append(c, a, 2, 0, original, data);
      server.appendEntries(repeated);
      server.appendEntries(append(c, a, 2, 0, data, joint));
      if (snapshot) {
        server.appendEntries(append(c, a, 2, 3, joint, configuration(2, 3, List.of(), a, b, c, d)));
        await(() -> node.getInfo().getLastAppliedIndex() == 3);
        print("the addition of d is committed", node);
        var late = chunk(b, a, 1, original, 0).setLastRaftConfigurationLogEntryProto(original).build();
        print("a chunk of term 1 gets " + server.installSnapshot(late).getResult(), node);
      } else {
        print("the addition of d has begun", node);
        print("a duplicate of entry 1 gets " + server.appendEntries(repeated).getResult(), node);
      }
    }
    RaftPeer a = peer("a"), b = peer("b"), c = peer("c"), d = peer("d");
    RaftServer server = start(a, options(), new BaseStateMachine(), a, b, c);
    LogEntryProto original = configuration(1, 0, List.of(), a, b, c);
    server.appendEntries(append(b, a, 1, 0, null, original, entry(1, 1)));
    var replacing = append(c, a, 2, 0, original, configuration(2, 1, List.of(), a, b, c),
        configuration(2, 2, List.of(a, b, c), a, b, c, d), configuration(2, 3, List.of(), a, b, c, d));
    print("the addition of d, in a request that replaces entry 1, gets " + server.appendEntries(replacing).getResult(),
        server.getDivision(GROUP));
    showSnapshot();
  }

  /** The leader's snapshot ends at entry 4, and covers the addition of d. Its newest configuration is entry 6. */
  static void showSnapshot() throws Exception {
    RaftPeer a = peer("a"), b = peer("b"), c = peer("c"), d = peer("d");
    Machine machine = new Machine();
    RaftServer server = start(a, options(), machine, a, b, c);
    server.appendEntries(append(b, a, 1, 0, null, configuration(1, 0, List.of(), a, b, c)));
    install(server, machine, c, a, entry(2, 4), configuration(2, 6, List.of(), a, b, c, d));
    print("entry 5, after a snapshot with the members of entry 6, gets "
        + server.appendEntries(append(c, a, 2, 4, entry(2, 4), entry(2, 5))).getResult(), server.getDivision(GROUP));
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

  static void print(String step, RaftServer.Division node) {
    var members = node.getRaftConf().getCurrentPeers().stream().map(member -> member.getId().toString()).sorted().toList();
    System.out.printf("%s: members %s of entry %d; the log ends with %s%n",
        step, members, node.getRaftConf().getLogEntryIndex(), node.getRaftLog().getLastEntryTermIndex());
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

  /** Returns a chunk of a snapshot that ends with the entry `last`. */
  static InstallSnapshotRequestProto.Builder chunk(RaftPeer from, RaftPeer to, long term, LogEntryProto last, int number) {
    var file = FileChunkProto.newBuilder().setFilename("snapshot").setChunkIndex(number).setOffset(number)
        .setData(org.apache.ratis.thirdparty.com.google.protobuf.ByteString.copyFromUtf8("x"));
    return InstallSnapshotRequestProto.newBuilder().setServerRequest(header(from, to)).setLeaderTerm(term)
        .setSnapshotChunk(InstallSnapshotRequestProto.SnapshotChunkProto.newBuilder().setRequestId(UUID.randomUUID().toString())
            .setRequestIndex(number).setTermIndex(position(last)).setTotalSize(10).addFileChunks(file));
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
echo "A late or a truncating request leaves a follower of Apache Ratis with earlier members, although its log has the newer ones."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
the addition of d is committed: members [a, b, c, d] of entry 3; the log ends with (t:2, i:3)
a chunk of term 1 gets NOT_LEADER: members [a, b, c] of entry 0; the log ends with (t:2, i:3)
the addition of d has begun: members [a, b, c, d] of entry 2; the log ends with (t:2, i:2)
a duplicate of entry 1 gets SUCCESS: members [a, b, c] of entry 0; the log ends with (t:2, i:2)
the addition of d, in a request that replaces entry 1, gets SUCCESS: members [a, b, c] of entry 0; the log ends with (t:2, i:3)
entry 5, after a snapshot with the members of entry 6, gets SUCCESS: members [a, b, c] of entry 0; the log ends with (t:2, i:5)
SEEN
echo "As described."

#!/usr/bin/env bash
# The reply to a heartbeat of Apache Ratis does not acknowledge the entries that the follower has.
#
# Guess:    A heartbeat names the previous entry, so a successful reply tells the leader that the logs match up to that entry. A
#           follower also learns of a commit soon after the leader.
# Happens:  The reply has the match index -1, and a repeated entry that the follower knows to be committed gets INCONSISTENCY. The gRPC
#           leader takes a match index from neither reply, so whatever depends on that index can be left waiting for the next entry.
#           Commit indexes are late too. A follower ignores the commit index of an entry that it has not synced, and does not recall it
#           after the sync. With raft.server.log.log-metadata.enabled=false, a leader tells of a commit only with the next entry or the
#           regular heartbeat. The script shows only the replies and the indexes.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.RaftServerImpl (appendEntriesAsync, checkInconsistentAppendEntries),
#           org.apache.ratis.server.raftlog.RaftLogBase (updateCommitIndex) and org.apache.ratis.server.leader.LogAppenderBase
#           (newAppendEntriesRequest)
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
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  /** Ratis waits for `synced` before each sync of its log. */
  static final class SlowDisk extends BaseStateMachine {
    volatile CompletableFuture<Void> synced = CompletableFuture.completedFuture(null);

    @Override
    public CompletableFuture<Void> flush(long index) {
      return synced;
    }
  }

  static void show() throws Exception {
    RaftPeer a = peer("a"), b = peer("b");
    var options = options();
    RaftServerConfigKeys.Log.setLogMetadataEnabled(options, false);
    var disk = new SlowDisk();
    RaftServer server = start(a, options, disk, a, b);
    var log = server.getDivision(GROUP).getRaftLog();
    LogEntryProto first = entry(1, 0), second = entry(1, 1);
    print("entry 0", server.appendEntries(append(b, a, 1, -1, null, first)));
    print("a heartbeat that commits entry 0", server.appendEntries(append(b, a, 1, 0, first)));
    print("entry 0 again", server.appendEntries(append(b, a, 1, 0, null, first)));

    disk.synced = new CompletableFuture<>();
    var pending = server.appendEntriesAsync(append(b, a, 1, 0, first, second));
    await(() -> log.getNextIndex() == 2);
    print("a heartbeat that commits entry 1 before its sync", server.appendEntries(append(b, a, 1, 1, second)));
    disk.synced.complete(null);
    print("entry 1 after its sync", pending.get());

    // Now a becomes the leader of a real follower, and commits the first entry of its term.
    RaftServer follower = start(b, options(), new BaseStateMachine(), a, b);
    follower.appendEntries(append(a, b, 1, 0, null, first, second));
    server.startLeaderElection(transfer(b, a, second));
    await(() -> log.getLastCommittedIndex() == 2);
    Thread.sleep(3000);
    System.out.println("3 s after the leader committed entry 2, the follower knows it: "
        + (follower.getDivision(GROUP).getRaftLog().getLastCommittedIndex() == 2));
  }

  static void print(String request, AppendEntriesReplyProto reply) {
    System.out.printf("%s: %s, matchIndex=%d, followerCommit=%d%n", request, reply.getResult(), reply.getMatchIndex(), reply.getFollowerCommit());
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

  /** Returns the request with which a leader asks a follower to start an election. */
  static StartLeaderElectionRequestProto transfer(RaftPeer from, RaftPeer to, LogEntryProto last) {
    return StartLeaderElectionRequestProto.newBuilder().setServerRequest(header(from, to)).setLeaderLastEntry(position(last)).build();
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
echo "The reply to a heartbeat of Apache Ratis does not acknowledge the entries that the follower has."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
entry 0: SUCCESS, matchIndex=0, followerCommit=-1
a heartbeat that commits entry 0: SUCCESS, matchIndex=-1, followerCommit=0
entry 0 again: INCONSISTENCY, matchIndex=-1, followerCommit=0
a heartbeat that commits entry 1 before its sync: SUCCESS, matchIndex=-1, followerCommit=0
entry 1 after its sync: SUCCESS, matchIndex=1, followerCommit=0
3 s after the leader committed entry 2, the follower knows it: false
SEEN
echo "As described."

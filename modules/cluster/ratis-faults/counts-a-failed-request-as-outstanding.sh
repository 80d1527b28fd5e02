#!/usr/bin/env bash
# A follower of Apache Ratis keeps counting a request as outstanding after the request has failed.
#
# Guess:    The count of outstanding requests in RoleInfoProto returns to 0 when each request has ended, with a reply or with an
#           exception.
# Happens:  The count is raised under the lock, and some paths that throw do not lower it. Later requests succeed, and leave the count
#           as it is. The election timer acts only at a count of 0, so such a follower starts no election of its own. It still answers
#           and votes, and a vote resets the count. The script shows only the count.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.RaftServerImpl (appendEntriesAsync), SnapshotInstallationHandler (checkAndInstallSnapshot) and
#           FollowerState (roleChangeChecking)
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
import java.io.IOException;
import java.net.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    RaftPeer self = peer("follower"), leader = peer("leader"), candidate = peer("candidate");
    var options = options();
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(options, false);
    RaftServer server = start(self, options, new BaseStateMachine(), self, leader, candidate);
    LogEntryProto first = entry(1, 0), second = entry(1, 1);
    server.appendEntries(append(leader, self, 1, -1, null, first));
    print("an append succeeds", server);

    // The read lock of the log delays a request until its repetition has arrived.
    Callable<?> request = () -> server.appendEntries(append(leader, self, 1, -1, first, second));
    var original = new FutureTask<>(request);
    String outcome;
    try (var held = ((RaftLogBase) server.getDivision(GROUP).getRaftLog()).readLock()) {
      new Thread(original).start();
      await(() -> isWaitingIn("writeLock"));
      outcome = outcome(request);
    }
    original.get();
    print("an overlapping append " + outcome, server);
    print("a chunk out of order " + outcome(() -> server.installSnapshot(chunk(leader, self, 1, entry(1, 9), 1).build())), server);
    print("a heartbeat " + outcome(() -> server.appendEntries(append(leader, self, 1, -1, second))), server);
    print("a request for a vote " + outcome(() -> server.requestVote(ballot(candidate, self, 2, second))), server);
  }

  static String outcome(Callable<?> request) throws Exception {
    try {
      request.call();
      return "is answered";
    } catch (IOException e) {
      return "throws";
    }
  }

  static void print(String step, RaftServer server) throws Exception {
    var role = server.getDivision(GROUP).getInfo().getRoleInfoProto();
    System.out.println(step + ": outstandingOp=" + role.getFollowerInfo().getOutstandingOp());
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

  static RequestVoteRequestProto ballot(RaftPeer from, RaftPeer to, long term, LogEntryProto last) {
    return RequestVoteRequestProto.newBuilder().setServerRequest(header(from, to)).setCandidateTerm(term)
        .setCandidateLastEntry(position(last)).build();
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

  /** Returns whether a thread waits for a lock within the given method. */
  static boolean isWaitingIn(String method) {
    return Thread.getAllStackTraces().entrySet().stream().anyMatch(thread -> thread.getKey().getState() != Thread.State.RUNNABLE
        && Arrays.stream(thread.getValue()).anyMatch(frame -> frame.getMethodName().equals(method)));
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
echo "A follower of Apache Ratis keeps counting a request as outstanding after the request has failed."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
an append succeeds: outstandingOp=0
an overlapping append throws: outstandingOp=1
a chunk out of order throws: outstandingOp=2
a heartbeat is answered: outstandingOp=2
a request for a vote is answered: outstandingOp=0
SEEN
echo "As described."

#!/usr/bin/env bash
# A follower of Apache Ratis can acknowledge an entry and also vote for a candidate that lacks it.
#
# Guess:    A follower handles the two requests in some order. If the entry is first, the candidate's log is too short and gets no vote.
#           If the vote is first, the entry is of an old term and is refused. Raft's safety rests on this.
# Happens:  The follower checks the term of an entry under its lock, and appends the entry after it has released the lock. A vote in
#           between sees the old log, and the entry is still acknowledged, with the old term. The old leader may then commit an entry
#           that the new leader replaces. This happens with either value of raft.server.log.append-entries.compose.enabled. The script
#           holds the read lock of the log to keep the append in the gap.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.RaftServerImpl (appendEntriesAsync, requestVote)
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
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    for (boolean composes : List.of(true, false)) {
      RaftPeer self = peer("follower"), leader = peer("leader"), candidate = peer("candidate");
      var options = options();
      RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(options, composes);
      RaftServer server = start(self, options, new BaseStateMachine(), self, leader, candidate);
      var first = entry(1, 0);
      server.appendEntries(append(leader, self, 1, -1, null, first));

      var appending = new FutureTask<>(() -> server.appendEntries(append(leader, self, 1, -1, first, entry(1, 1))));
      RequestVoteReplyProto vote;
      try (var held = ((RaftLogBase) server.getDivision(GROUP).getRaftLog()).readLock()) {
        new Thread(appending).start();
        await(() -> isWaitingIn("writeLock"));
        vote = server.requestVote(ballot(candidate, self, 2, first));
      }
      var reply = appending.get();
      System.out.printf("compose=%s: vote in term %d for a log that ends at index 0: %s; then %s in term %d up to index %d%n",
          composes, vote.getTerm(), vote.getServerReply().getSuccess(), reply.getResult(), reply.getTerm(), reply.getMatchIndex());
    }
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
echo "A follower of Apache Ratis can acknowledge an entry and also vote for a candidate that lacks it."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
compose=true: vote in term 2 for a log that ends at index 0: true; then SUCCESS in term 1 up to index 1
compose=false: vote in term 2 for a log that ends at index 0: true; then SUCCESS in term 1 up to index 1
SEEN
echo "As described."

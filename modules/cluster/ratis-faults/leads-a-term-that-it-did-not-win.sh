#!/usr/bin/env bash
# A node of Apache Ratis can become the leader of a term in which no other node voted for it.
#
# Guess:    A candidate becomes leader only of the term for which it has counted a majority of votes.
# Happens:  The election thread checks its term under a lock of its own, and then waits for the lock of the division. With that lock, it
#           checks only that the node is a candidate. If the node has meanwhile become a follower and a candidate again, the votes of
#           the earlier term make it leader of the current term, which another node may win too. The script holds the lock of the
#           division to delay the election thread.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.LeaderElection (askForVotes, runImpl) and RaftServerImpl (changeToLeader)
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

  static void show() throws Exception {
    // The script plays c, whose port takes connections and answers no request for a vote.
    var silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    RaftPeer a = peer("a"), b = peer("b");
    RaftPeer c = RaftPeer.newBuilder().setId("c").setAddress("127.0.0.1:" + silent.getLocalPort()).build();
    RaftServer server = start(a, options(), new BaseStateMachine(), a, b, c);
    RaftServer voter = start(b, options(), new BaseStateMachine(), a, b, c);
    var node = server.getDivision(GROUP);
    var other = voter.getDivision(GROUP).getInfo();
    LogEntryProto first = entry(1, 0), second = entry(3, 1);
    server.appendEntries(append(c, a, 1, -1, null, first));

    synchronized (node) {
      server.startLeaderElection(transfer(c, a, first));
      await(() -> isWaitingIn("changeToLeader"));
      print("a has the vote of b", node);
      voter.close();
      server.appendEntriesAsync(append(c, a, 3, -1, second));
      server.appendEntries(append(c, a, 3, -1, first, second));
      print("c leads a later term", node);
      server.startLeaderElection(transfer(c, a, second));
      print("c hands over to a", node);
    }
    await(() -> !node.getInfo().isCandidate());
    print("the first election continues", node);
    System.out.println("b was stopped in term " + other.getCurrentTerm() + ", and c has never voted");
    silent.close();
  }

  static void print(String step, RaftServer.Division node) {
    System.out.println(step + ": a is " + node.getInfo().getCurrentRole() + " in term " + node.getInfo().getCurrentTerm());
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
echo "A node of Apache Ratis can become the leader of a term in which no other node voted for it."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
a has the vote of b: a is CANDIDATE in term 2
c leads a later term: a is FOLLOWER in term 3
c hands over to a: a is CANDIDATE in term 4
the first election continues: a is LEADER in term 4
b was stopped in term 2, and c has never voted
SEEN
echo "As described."

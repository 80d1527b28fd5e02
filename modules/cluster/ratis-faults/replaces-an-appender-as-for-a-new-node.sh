#!/usr/bin/env bash
# After a log appender has thrown, a leader of Apache Ratis treats its follower as a node that is being added.
#
# Guess:    The new appender continues where the old one stopped, and the follower remains an ordinary member.
# Happens:  The leader creates a new record of the follower, marked as not caught up. It asks for a snapshot installation that the
#           follower does not need, marks its requests as initializing, and does not step down when the follower replies with a later
#           term. The follower's acknowledgments still count for commits. The script throws once from a test hook of Ratis, and uses
#           snapshot notifications so that it needs no snapshot files.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.LeaderStateImpl (restart, addSenders, onFollowerTerm) and
#           org.apache.ratis.server.leader.LogAppender (shouldInstallSnapshot)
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
import java.util.concurrent.atomic.*;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.TimeDuration;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    for (boolean fails : List.of(false, true)) {
      // Node c is down, so each commit needs b.
      RaftPeer a = peer("a" + fails), b = peer("b" + fails), c = peer("c" + fails);
      AtomicBoolean failNext = new AtomicBoolean(), snapshot = new AtomicBoolean(), initializing = new AtomicBoolean();
      CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (local, remote, sent) -> {
        if (sent[0] instanceof AppendEntriesRequestProto request && request.getServerRequest().getReplyId().equals(b.getId().toByteString())) {
          if (failNext.getAndSet(false)) throw new IllegalStateException("The request could not be sent.");
          initializing.set(request.getInitializing());
        }
        return true;
      });
      CodeInjectionForTesting.put("RaftServerImpl.installSnapshot", (local, remote, received) -> snapshot.getAndSet(true));

      var first = entry(1, 0);
      List<RaftServer> servers = new ArrayList<>();
      for (RaftPeer self : List.of(a, b)) {
        var options = options();
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(options, false);
        RaftServer server = start(self, options, new BaseStateMachine(), a, b, c);
        server.appendEntries(append(c, self, 1, -1, null, first));
        servers.add(server);
      }
      RaftServer leader = servers.get(0), follower = servers.get(1);
      var info = leader.getDivision(GROUP).getInfo();
      leader.startLeaderElection(transfer(c, a, first));
      await(info::isLeaderReady);
      write(leader).get();

      failNext.set(fails);
      boolean commits = write(leader).get().isSuccess() && write(leader).get().isSuccess();
      System.out.printf("appender threw=%s: snapshot requested=%s, initializing=%s, writes commit=%s%n", fails, snapshot, initializing, commits);

      follower.appendEntries(append(c, b, 3, -1, first));
      write(leader);
      if (fails) Thread.sleep(5000);
      else await(() -> info.getCurrentTerm() == 3);
      System.out.printf("  after the follower has reached term 3: %s in term %d%n", info.getCurrentRole(), info.getCurrentTerm());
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

  /** Returns the request with which a leader asks a follower to start an election. */
  static StartLeaderElectionRequestProto transfer(RaftPeer from, RaftPeer to, LogEntryProto last) {
    return StartLeaderElectionRequestProto.newBuilder().setServerRequest(header(from, to)).setLeaderLastEntry(position(last)).build();
  }

  static CompletableFuture<RaftClientReply> write(RaftServer leader) throws Exception {
    return leader.submitClientRequestAsync(RaftClientRequest.newBuilder().setClientId(ClientId.randomId()).setServerId(leader.getId())
        .setGroupId(GROUP).setMessage(Message.valueOf("x")).setType(RaftClientRequest.writeRequestType()).build());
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
echo "After a log appender has thrown, a leader of Apache Ratis treats its follower as a node that is being added."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
appender threw=false: snapshot requested=false, initializing=false, writes commit=true
  after the follower has reached term 3: FOLLOWER in term 3
appender threw=true: snapshot requested=true, initializing=true, writes commit=true
  after the follower has reached term 3: LEADER in term 2
SEEN
echo "As described."

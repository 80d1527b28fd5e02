#!/usr/bin/env bash
# After one failed write of its term, a follower of Apache Ratis acknowledges entries of a term that it has not stored.
#
# Guess:    A follower stores a new term before it acknowledges an entry of that term. If the write fails, the next request tries it
#           again.
# Happens:  The follower raises the term in memory first, and writes it only when it has just changed. The first request fails, and its
#           repetition is acknowledged without a write. After a restart the node has the old term, and lets the old leader replace the
#           acknowledged entry. A directory in place of raft-meta.tmp stands for a file that cannot be opened for a moment.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.RaftServerImpl (changeToFollowerAndPersistMetadata) and ServerState (updateCurrentTerm)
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
import java.nio.file.*;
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
    RaftPeer self = peer("follower"), old = peer("old"), next = peer("next");
    RaftServer server = start(self, options(), new BaseStateMachine(), self, old, next);
    var first = entry(1, 0);
    server.appendEntries(append(old, self, 1, -1, null, first));

    Path obstacle = server.getDivision(GROUP).getRaftStorage().getStorageDir().getCurrentDir().toPath().resolve("raft-meta.tmp");
    Files.createDirectory(obstacle);
    var request = append(next, self, 2, -1, first, entry(2, 1));
    try {
      print("entry 1 of term 2 gets " + server.appendEntries(request).getResult(), server);
    } catch (IOException e) {
      print("entry 1 of term 2 fails", server);
    }
    Files.deleteIfExists(obstacle);
    print("its repetition gets " + server.appendEntries(request).getResult(), server);

    server.close();
    server = start(self, options(), new BaseStateMachine(), self, old, next);
    print("after a restart", server);
    print("entry 1 of term 1 gets " + server.appendEntries(append(old, self, 1, -1, first, entry(1, 1))).getResult(), server);
  }

  static void print(String step, RaftServer server) throws Exception {
    var node = server.getDivision(GROUP);
    System.out.printf("%s: term %d; the log ends with %s%n", step, node.getInfo().getCurrentTerm(), node.getRaftLog().getLastEntryTermIndex());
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
echo "After one failed write of its term, a follower of Apache Ratis acknowledges entries of a term that it has not stored."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
entry 1 of term 2 fails: term 2; the log ends with (t:1, i:0)
its repetition gets SUCCESS: term 2; the log ends with (t:2, i:1)
after a restart: term 1; the log ends with (t:2, i:1)
entry 1 of term 1 gets SUCCESS: term 1; the log ends with (t:1, i:1)
SEEN
echo "As described."

#!/usr/bin/env bash
# A node of Apache Ratis that restarts during its own addition refuses requests for its vote.
#
# Guess:    A node whose log ends with a joint configuration votes after a restart, as it did before, because an election needs a
#           majority of the new members too.
# Happens:  The node starts as a follower only if it is among both the old and the new members. Otherwise it remains in the state
#           STARTING, and refuses requests for its vote until a leader calls it. A cluster that needs this vote elects no leader. The
#           script shows only the state and the reply of one node.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.RaftServerImpl (start, requestVote)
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
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    RaftPeer self = peer("added"), a = peer("a"), b = peer("b"), c = peer("c");
    RaftServer server = start(self, options(), new BaseStateMachine());
    var joint = configuration(1, 1, List.of(a, b, c), a, b, c, self);
    server.appendEntries(append(a, self, 1, 0, null, configuration(1, 0, List.of(), a, b, c), joint));
    print("before the restart", server, ballot(b, self, 2, joint));
    server.close();
    server = start(self, options(), new BaseStateMachine());
    print("after the restart", server, ballot(b, self, 3, joint));
    server.appendEntries(append(b, self, 3, 0, joint));
    print("after a heartbeat", server, ballot(c, self, 4, joint));
  }

  static void print(String step, RaftServer server, RequestVoteRequestProto request) throws Exception {
    String vote;
    try {
      vote = server.requestVote(request).getServerReply().getSuccess() ? "granted" : "denied";
    } catch (IOException e) {
      vote = e.getClass().getSimpleName();
    }
    System.out.println(step + ": " + server.getDivision(GROUP).getInfo().getLifeCycleState() + ", vote: " + vote);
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

  static RequestVoteRequestProto ballot(RaftPeer from, RaftPeer to, long term, LogEntryProto last) {
    return RequestVoteRequestProto.newBuilder().setServerRequest(header(from, to)).setCandidateTerm(term)
        .setCandidateLastEntry(position(last)).build();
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
echo "A node of Apache Ratis that restarts during its own addition refuses requests for its vote."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
before the restart: RUNNING, vote: granted
after the restart: STARTING, vote: ServerNotReadyException
after a heartbeat: RUNNING, vote: granted
SEEN
echo "As described."

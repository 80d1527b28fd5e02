#!/usr/bin/env bash
# A new leader of Apache Ratis leaves a joint configuration that is not committed.
#
# Guess:    Joint consensus makes any change of members safe. Until the joint entry is committed, a leader needs a majority of the old
#           members too.
# Happens:  The first entry of every leader is a configuration with only the new members. If three members shrink to one, and the remaining
#           member is elected before another member has the joint entry, it commits alone. The two other members still have the old
#           configuration, elect a leader, and commit a different entry at the same index. The script drops the requests that carry the
#           first leader's entries, as a failing network would.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-31
# Source:   org.apache.ratis.server.impl.LeaderStateImpl (StartupLogEntry)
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
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.TimeDuration;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    RaftPeer a = peer("a"), b = peer("b"), c = peer("c");
    RaftServer first = start(a, a, b, c), second = start(b, a, b, c), third = start(c, a, b, c);
    // In term 1, c has led. Its joint entry has reached only a, and was not yet on its own disk when it restarted.
    var three = configuration(1, 0, List.of(), a, b, c);
    var joint = configuration(1, 1, List.of(a, b, c), a);
    first.appendEntries(append(c, a, three, joint));
    second.appendEntries(append(c, b, three));
    third.appendEntries(append(c, c, three));
    CodeInjectionForTesting.put("RaftServerImpl.appendEntries", (receiver, sender, request) -> {
      if (a.getId().equals(sender)) throw new IllegalStateException("dropped");
      return false;
    });
    elect(first);
    first.close();
    elect(second);
  }

  /** Makes a node start an election, as its timer would, and prints what the node commits as the leader. */
  static void elect(RaftServer server) throws Exception {
    var node = server.getDivision(GROUP);
    var timeout = node.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
    timeout.setAccessible(true);
    timeout.invoke(node, true);
    while (!node.getInfo().isLeaderReady()) Thread.sleep(20);
    var members = node.getRaftConf().getAllPeers().stream().map(member -> member.getId().toString()).sorted().toList();
    System.out.println(server.getId() + " leads " + members + "; index 1 has term " + node.getRaftLog().get(1).getTerm()
        + ", committed: " + (node.getRaftLog().getLastCommittedIndex() >= 1));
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

  static RaftServer start(RaftPeer self, RaftPeer... members) throws Exception {
    RaftProperties options = options();
    String port = self.getAddress().split(":")[1];
    GrpcConfigKeys.Server.setHost(options, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(options, Integer.parseInt(port));
    RaftServerConfigKeys.setStorageDir(options, List.of(new File(port)));
    RaftServer server = RaftServer.newBuilder().setServerId(self.getId()).setGroup(RaftGroup.valueOf(GROUP, members))
        .setOption(RaftStorage.StartupOption.RECOVER).setProperties(options).setStateMachine(new BaseStateMachine()).build();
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

  /** Returns a request of the leader of term 1, which has committed index 0. */
  static AppendEntriesRequestProto append(RaftPeer from, RaftPeer to, LogEntryProto... entries) {
    return AppendEntriesRequestProto.newBuilder().setServerRequest(header(from, to)).setLeaderTerm(1).setLeaderCommit(0)
        .addAllEntries(List.of(entries)).build();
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
echo "A new leader of Apache Ratis leaves a joint configuration that is not committed."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
a leads [a]; index 1 has term 1, committed: true
b leads [a, b, c]; index 1 has term 3, committed: true
SEEN
echo "As described."

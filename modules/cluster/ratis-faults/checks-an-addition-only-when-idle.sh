#!/usr/bin/env bash
# A leader of Apache Ratis overruns the timeout for adding a node while it commits writes.
#
# Guess:    The addition of a node that is down fails soon after raft.server.staging.timeout, whatever else the leader does.
# Happens:  The leader checks the timeout when the new node acknowledges an entry, or when no event has arrived for the maximum election
#           timeout. Each commit is an event, so the addition fails only after the writes pause. The script writes for four times the
#           timeout.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.server.impl.LeaderStateImpl (EventProcessor.run, checkStaging)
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
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    RaftPeer self = peer("leader"), absent = peer("absent");
    var options = new RaftProperties();
    RaftServerConfigKeys.Rpc.setTimeoutMin(options, TimeDuration.valueOf(1, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(options, TimeDuration.valueOf(2, TimeUnit.SECONDS));
    RaftServerConfigKeys.setStagingTimeout(options, TimeDuration.valueOf(3, TimeUnit.SECONDS));
    RaftServer server = start(self, options, new BaseStateMachine(), self);
    await(server.getDivision(GROUP).getInfo()::isLeaderReady);
    write(server).get();

    for (boolean writes : List.of(false, true)) {
      var addition = server.setConfigurationAsync(new SetConfigurationRequest(ClientId.randomId(), self.getId(), GROUP, 1,
          SetConfigurationRequest.Arguments.newBuilder().setServersInNewConf(List.of(self, absent)).build()));
      for (long end = System.nanoTime() + 12_000_000_000L; System.nanoTime() < end && !addition.isDone(); Thread.sleep(50)) {
        if (writes) write(server).get();
      }
      String when = addition.isDone() ? "within 12 s" : "after the 12 s of writes";
      String outcome = addition.handle((reply, e) -> e != null ? e.getCause() : reply.getException()).get().getClass().getSimpleName();
      System.out.printf("timeout 3 s, writes=%s: %s %s%n", writes, outcome, when);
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
echo "A leader of Apache Ratis overruns the timeout for adding a node while it commits writes."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
timeout 3 s, writes=false: ReconfigurationTimeoutException within 12 s
timeout 3 s, writes=true: ReconfigurationTimeoutException after the 12 s of writes
SEEN
echo "As described."

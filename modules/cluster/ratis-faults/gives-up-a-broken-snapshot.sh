#!/usr/bin/env bash
# A leader of Apache Ratis adds a node without its snapshot, if the transfer of that snapshot has broken once.
#
# Guess:    A leader sends each new node a snapshot, and sends the snapshot again if the transfer breaks.
# Happens:  The reply to the first chunk counts as the attempt. If a later chunk fails and the leader's log begins at index 0, the node
#           gets the log alone, and becomes a member. A state machine that had data before entry 0 is then incomplete on that node. The
#           script raises an error for the last chunk from a test hook of Ratis, in place of a broken connection.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2026-12-30
# Source:   org.apache.ratis.grpc.server.GrpcLogAppender (InstallSnapshotResponseHandler), LogAppender (shouldInstallSnapshot)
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
import java.util.concurrent.locks.LockSupport;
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
    for (boolean breaks : List.of(false, true)) {
      RaftPeer a = peer("a" + breaks), b = peer("b" + breaks);
      var isFirst = new java.util.concurrent.atomic.AtomicBoolean(breaks);
      CodeInjectionForTesting.put("RaftServerImpl.installSnapshot", (local, remote, received) -> {
        LockSupport.parkNanos(200_000_000); // the leader notes a chunk only after it has sent it
        if (((InstallSnapshotRequestProto) received[0]).getSnapshotChunk().getDone() && isFirst.getAndSet(false)) {
          throw new IllegalStateException("The chunk is lost.");
        }
        return true;
      });
      Machine source = new Machine(), target = new Machine();
      RaftServer leader = start(a, options(), source, a);
      start(b, options(), target);
      var node = leader.getDivision(GROUP);
      await(node.getInfo()::isLeaderReady);
      List<org.apache.ratis.server.storage.FileInfo> files = new ArrayList<>();
      for (String name : List.of("one", "two")) {
        var file = node.getRaftStorage().getStorageDir().getStateMachineDir().toPath().toAbsolutePath().resolve(name);
        files.add(new org.apache.ratis.server.storage.FileInfo(java.nio.file.Files.writeString(file, name), null));
      }
      source.latest = target.arriving = new FileListSnapshotInfo(files, 1, 0);
      var reply = leader.setConfiguration(new SetConfigurationRequest(ClientId.randomId(), a.getId(), GROUP, 1, List.of(a, b)));
      System.out.printf("the transfer broke=%s: node added=%s, snapshot installed=%s%n", breaks, reply.isSuccess(), target.latest != null);
    }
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

  static final Set<Integer> PORTS = new HashSet<>();

  /** Returns a peer with a free port of its own on the loopback interface. */
  static RaftPeer peer(String id) throws Exception {
    try (var socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      if (!PORTS.add(socket.getLocalPort())) return peer(id);
      return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + socket.getLocalPort()).build();
    }
  }

  static RaftProperties options() {
    var options = new RaftProperties();
    RaftServerConfigKeys.Rpc.setTimeoutMin(options, TimeDuration.valueOf(2, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(options, TimeDuration.valueOf(3, TimeUnit.SECONDS));
    RaftServerConfigKeys.setStagingTimeout(options, TimeDuration.ONE_MINUTE);
    return options;
  }

  /** Starts a node, with the files of its previous start if there was one. */
  static RaftServer start(RaftPeer self, RaftProperties options, BaseStateMachine machine, RaftPeer... members) throws Exception {
    String port = self.getAddress().split(":")[1];
    GrpcConfigKeys.Server.setHost(options, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(options, Integer.parseInt(port));
    RaftServerConfigKeys.setStorageDir(options, List.of(new File(port).getAbsoluteFile()));
    RaftServer server = RaftServer.newBuilder().setServerId(self.getId()).setGroup(RaftGroup.valueOf(GROUP, members))
        .setOption(RaftStorage.StartupOption.RECOVER).setProperties(options).setStateMachine(machine).build();
    server.start();
    return server;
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
echo "A leader of Apache Ratis adds a node without its snapshot, if the transfer of that snapshot has broken once."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
the transfer broke=false: node added=true, snapshot installed=true
the transfer broke=true: node added=true, snapshot installed=false
SEEN
echo "As described."

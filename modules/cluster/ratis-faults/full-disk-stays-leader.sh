#!/usr/bin/env bash
# A node of Apache Ratis whose log could once not be written calls itself alive, ready and leader for good, and takes no write again.
#
# One would guess: when the disk is full, a write fails, and writes work again when there is room. Or the node gives up: then
# RaftServer.Division.getInfo().isAlive() turns false, and whatever watches over the node starts it again.
#
# What happens: the first error is kept by the thread that writes the log, and each later entry fails with it ("Log already failed"),
# without a look at the disk. Nothing else changes. The division stays RUNNING, isAlive() and isLeaderReady() stay true. A client
# of a leader gets no error: it waits. A follower goes on answering heartbeats, and never confirms an entry again, so that a group
# of three that looks whole has no node to lose. Only StateMachine.EventApi.notifyLogFailed tells of it, which does nothing by default.
#
# What follows: override notifyLogFailed, say that the node is not ready, and close and start the server until it goes well.
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 17, Linux, 2026-12-22. A limit for the
# size of files (prlimit of util-linux) stands for the full disk.
# Source: org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogWorker (run, logIOException).
set -euo pipefail

version=3.3.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId>
  <artifactId>full</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>$version</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.17</version></dependency>
  </dependencies>
</project>
POM
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib
cat >Full.java <<'JAVA'
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

final class Full {
  private static final int WRITES = 200;

  static final class Nothing extends BaseStateMachine {
    final AtomicInteger told = new AtomicInteger();

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext write) {
      updateLastAppliedTermIndex(write.getLogEntry().getTerm(), write.getLogEntry().getIndex());
      return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
      told.incrementAndGet();
    }
  }

  private static void limitFiles(String bytes) throws Exception {
    String pid = Long.toString(ProcessHandle.current().pid());
    new ProcessBuilder("prlimit", "--pid=" + pid, "--fsize=" + bytes + ":").start().waitFor();
  }

  /** How many of some writes are answered within a few seconds each; ends with the first that is not. */
  private static int write(RaftClient client) throws Exception {
    for (int i = 0; i < WRITES; i++) {
      try {
        client.async().send(Message.valueOf("x".repeat(100))).get(4, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        return i;
      }
    }
    return WRITES;
  }

  public static void main(String[] args) throws Exception {
    int port;
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    RaftPeer self = RaftPeer.newBuilder().setId("one").setAddress("127.0.0.1:" + port).build();
    RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(UUID.randomUUID()), self);
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, port);
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File(args[0])));
    var store = new Nothing();
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(self.getId())
            .setGroup(group)
            .setProperties(properties)
            .setStateMachine(store)
            .build();
    server.start();
    RaftClient client =
        RaftClient.newBuilder().setProperties(new RaftProperties()).setRaftGroup(group).build();
    System.out.println("all answered at first: " + (write(client) == WRITES));
    limitFiles("4096");
    System.out.println("all answered on a full disk: " + (write(client) == WRITES));
    limitFiles("unlimited");
    System.out.println("answered when there is room again: " + write(client));
    DivisionInfo info = server.getDivision(group.getGroupId()).getInfo();
    System.out.println("state: " + info.getLifeCycleState());
    System.out.println("alive: " + info.isAlive());
    System.out.println("leader and ready: " + info.isLeaderReady());
    System.out.println("notifyLogFailed was called: " + (store.told.get() > 0));
    Runtime.getRuntime().halt(0);
  }
}
JAVA
javac -cp "lib/*" Full.java
echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
timeout 60 java -cp "lib/*:." Full "$work/raft" 2> >(cat >errors) | tee seen

diff seen - <<'SEEN'
all answered at first: true
all answered on a full disk: false
answered when there is room again: 0
state: RUNNING
alive: true
leader and ready: true
notifyLogFailed was called: true
SEEN
echo "As described."

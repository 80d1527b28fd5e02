#!/usr/bin/env bash
# A node of Apache Ratis that lost its power while it wrote does not start again.
#
# One would guess: the last entry is there in part, no caller was told that it is there, and the next start leaves it out. The log
# says so itself when the file ends in the middle of an entry ("Ignoring the last partial written log entry").
#
# What happens: the file never ends there. Its space is filled with zeros in advance, four megabytes at a time, so after a power
# failure an entry has its first sectors and then zeros. That is a wrong checksum, and the default for one is to refuse the whole log
# (raft.server.log.corruption.policy=EXCEPTION). The other choice, WARN_AND_RETURN, also drops entries that were confirmed and then
# damaged, in every segment, and says so only in the log. A power failure that takes all members can leave a group that no member starts.
#
# What follows: before a start, read the open segment, and cut it where the first entry that cannot be read lacks a whole sector.
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 25, Linux, 2026-12-23. Zeros in place of
# the last sectors stand for the power failure.
# Source: org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogReader (readEntry, decodeEntry) and LogSegment (readSegmentFile).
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
cat >Torn.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

final class Torn {
  static final class Nothing extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext write) {
      updateLastAppliedTermIndex(write.getLogEntry().getTerm(), write.getLogEntry().getIndex());
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
  }

  private static RaftServer start(RaftGroup group, File directory) throws IOException {
    RaftPeer self = group.getPeers().iterator().next();
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(self.getAddress().split(":")[1]));
    RaftServerConfigKeys.setStorageDir(properties, List.of(directory));
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(self.getId())
            .setGroup(group)
            .setProperties(properties)
            .setStateMachine(new Nothing())
            .setOption(org.apache.ratis.server.storage.RaftStorage.StartupOption.RECOVER)
            .build();
    server.start();
    return server;
  }

  private static RaftGroup group() throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      RaftPeer self =
          RaftPeer.newBuilder().setId("one").setAddress("127.0.0.1:" + free.getLocalPort()).build();
      return RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, 1)), self);
    }
  }

  private static void startAgain(RaftGroup group, File directory) {
    try {
      start(group, directory);
      System.out.println("the node starts again");
    } catch (Exception e) {
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      System.out.println("the node does not start: " + cause.getMessage().replaceAll(":.*|at pos.*", ""));
    }
  }

  private static final int SECTOR_BYTES = 512;

  /** Of the last entry, only what comes before its last sector or two. */
  private static void loseTheLastSectors(Path log) throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    System.out.println("zeros behind the last entry: " + (end < bytes.length));
    java.util.Arrays.fill(bytes, end / SECTOR_BYTES * SECTOR_BYTES - SECTOR_BYTES, end, (byte) 0);
    Files.write(log, bytes);
  }

  public static void main(String[] args) throws Exception {
    File directory = new File(args[0]);
    RaftGroup group = group();
    if (args[1].equals("write")) {
      start(group, directory);
      RaftClient client =
          RaftClient.newBuilder().setProperties(new RaftProperties()).setRaftGroup(group).build();
      for (int i = 0; i < 5; i++) {
        client.async().send(Message.valueOf("x".repeat(3_000))).get(10, TimeUnit.SECONDS);
      }
    } else {
      try (var files = Files.walk(directory.toPath())) {
        loseTheLastSectors(
            files.filter(file -> file.toString().contains("log_inprogress")).findAny().orElseThrow());
      }
      startAgain(group, directory);
    }
    Runtime.getRuntime().halt(0);
  }
}
JAVA
javac -cp "lib/*" Torn.java
echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
timeout 60 java -cp "lib/*:." Torn "$work/raft" write 2> >(cat >errors)
timeout 60 java -cp "lib/*:." Torn "$work/raft" start 2> >(cat >errors) | tee seen

diff seen - <<'SEEN'
zeros behind the last entry: true
the node does not start: Log entry corrupted
SEEN
echo "As described."

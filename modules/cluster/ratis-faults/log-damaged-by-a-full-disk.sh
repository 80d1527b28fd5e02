#!/usr/bin/env bash
# A node of Apache Ratis whose disk was full for a moment, in the middle of an entry, does not start again: its log is damaged.
#
# One would guess: an entry of which only a part could be written is at the end of the log, no caller was told that it is there, and the
# next start leaves it out, as it does after a process was killed in the middle of a write.
#
# What happens: the part that was written stays in the buffer of the file, and closing the file writes the buffer once more. If there
# is room again by then, the log has the beginning of the entry twice. If that was more than half of it, the next start finds a wrong
# checksum instead of an end, and refuses the whole log. Each start that fails in this way also keeps a buffer for writes and a thread for as long as the
# process lives, so that a program that starts its node until it goes well runs out of direct memory.
#
# What follows: after closing a server whose log could not be written (StateMachine.EventApi.notifyLogFailed), and before it is started
# again, cut the open segment behind the last entry that can be read, if it is not before RaftLog.getFlushIndex().
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 25, Linux, 2026-12-23. A limit for the size
# of files (prlimit of util-linux) stands for the full disk; file systems that copy on write refuse parts of a write in the same way.
# Source: org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel (flushBuffer) and SegmentedRaftLogOutputStream (close).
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
cat >Twice.java <<'JAVA'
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
import java.util.concurrent.TimeoutException;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

final class Twice {
  static final class Nothing extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext write) {
      updateLastAppliedTermIndex(write.getLogEntry().getTerm(), write.getLogEntry().getIndex());
      return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** There is room again as soon as the write has failed. */
    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
      limitFiles("unlimited");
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

  private static void limitFiles(String bytes) {
    String pid = Long.toString(ProcessHandle.current().pid());
    try {
      new ProcessBuilder("prlimit", "--pid=" + pid, "--fsize=" + bytes + ":").start().waitFor();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean isAnswered(RaftClient client, int bytes) throws Exception {
    try {
      client.async().send(Message.valueOf("x".repeat(bytes))).get(4, TimeUnit.SECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }

  public static void main(String[] args) throws Exception {
    File directory = new File(args[0]);
    RaftGroup group = group();
    RaftServer server = start(group, directory);
    RaftClient client =
        RaftClient.newBuilder().setProperties(new RaftProperties()).setRaftGroup(group).build();
    System.out.println("answered at first: " + isAnswered(client, 100));
    limitFiles("4096"); // most of the next entry
    System.out.println("answered on a full disk: " + isAnswered(client, 4_500));
    server.close();
    startAgain(group, directory);
    Runtime.getRuntime().halt(0);
  }
}
JAVA
javac -cp "lib/*" Twice.java
echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
timeout 60 java -cp "lib/*:." Twice "$work/raft" 2> >(cat >errors) | tee seen

diff seen - <<'SEEN'
answered at first: true
answered on a full disk: false
the node does not start: Log entry corrupted
SEEN
echo "As described."

#!/usr/bin/env bash
# A follower of Apache Ratis acknowledges entries that it has not stored, if two requests overlap.
#
# One would guess: a successful reply to appendEntries means that the follower has the entries of that request on its disk. Raft counts
# such replies to commit.
#
# What happens: while the follower syncs one request, it takes every other request that begins at the same index for a duplicate. It drops
# that one, and acknowledges it when the first is synced. It compares neither the number of entries nor their terms. A leader sends such
# requests when it repeats entries after a broken connection, and a new leader when it replaces the last entry of the old one.
# With raft.server.log.append-entries.compose.enabled=false both are stored, but a true duplicate is acknowledged before its sync.
#
# What follows: turn that option off, pass requests with entries to the server one at a time, and hold a duplicate back until its sync.
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 17, Linux, 2026-12-29.
# Source: org.apache.ratis.server.impl.ServerImplUtils.NavigableIndices (append, alreadyExists).
set -euo pipefail

version=3.3.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId>
  <artifactId>appends</artifactId>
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
cat >Appends.java <<'JAVA'
import java.io.File;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

final class Appends {
  private static final RaftGroupId GROUP = RaftGroupId.valueOf(UUID.randomUUID());
  private static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("follower");

  /** Ratis waits for this before each sync of its log. */
  static final class SlowDisk extends BaseStateMachine {
    final CompletableFuture<Void> begun = new CompletableFuture<>();
    final CompletableFuture<Void> done = new CompletableFuture<>();

    @Override
    public CompletableFuture<Void> flush(long index) {
      begun.complete(null);
      return done;
    }
  }

  /** The first entries of the log, from the leader of a term. */
  private static AppendEntriesRequestProto request(long term, int entries) {
    var header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(RaftPeerId.valueOf("leader" + term).toByteString())
            .setReplyId(FOLLOWER.toByteString())
            .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
    var request = AppendEntriesRequestProto.newBuilder().setServerRequest(header).setLeaderTerm(term).setLeaderCommit(-1).setInitializing(true);
    for (int index = 0; index < entries; index++) {
      var content = StateMachineLogEntryProto.newBuilder().setClientId(ClientId.randomId().toByteString());
      request.addEntries(LogEntryProto.newBuilder().setTerm(term).setIndex(index).setStateMachineLogEntry(content));
    }
    return request.build();
  }

  /** Sends entry 0 of term 1, and a second request while that is being synced. */
  private static void overlap(File directory, boolean composes, long term, int entries) throws Exception {
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File(directory, UUID.randomUUID().toString())));
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, composes);
    var disk = new SlowDisk();
    RaftServer server =
        RaftServer.newBuilder().setServerId(FOLLOWER).setGroup(RaftGroup.valueOf(GROUP)).setProperties(properties).setStateMachine(disk).build();
    server.start();
    server.appendEntriesAsync(request(1, 1));
    disk.begun.join();
    var second = server.appendEntriesAsync(request(term, entries));
    Thread.sleep(1000);
    String when = second.isDone() ? "before" : "after";
    disk.done.complete(null);
    var reply = second.join();
    Thread.sleep(1000);
    System.out.printf(
        "compose=%s, sent up to (t:%d, i:%d): %s up to index %d %s the sync; the log ends with %s%n",
        composes, term, entries - 1, reply.getResult(), reply.getMatchIndex(), when,
        server.getDivision(GROUP).getRaftLog().getLastEntryTermIndex());
    server.close();
  }

  public static void main(String[] args) throws Exception {
    for (boolean composes : List.of(true, false)) {
      overlap(new File(args[0]), composes, 1, 2);
      overlap(new File(args[0]), composes, 2, 1);
      overlap(new File(args[0]), composes, 1, 1);
    }
    Runtime.getRuntime().halt(0);
  }
}
JAVA
javac -cp "lib/*" Appends.java
echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
timeout 240 java -cp "lib/*:." Appends "$work" 2> >(cat >errors) | tee seen

diff seen - <<'SEEN'
compose=true, sent up to (t:1, i:1): SUCCESS up to index 1 after the sync; the log ends with (t:1, i:0)
compose=true, sent up to (t:2, i:0): SUCCESS up to index 0 after the sync; the log ends with (t:1, i:0)
compose=true, sent up to (t:1, i:0): SUCCESS up to index 0 after the sync; the log ends with (t:1, i:0)
compose=false, sent up to (t:1, i:1): SUCCESS up to index 1 after the sync; the log ends with (t:1, i:1)
compose=false, sent up to (t:2, i:0): SUCCESS up to index 0 after the sync; the log ends with (t:2, i:0)
compose=false, sent up to (t:1, i:0): SUCCESS up to index 0 before the sync; the log ends with (t:1, i:0)
SEEN
echo "As described."

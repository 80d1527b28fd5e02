#!/usr/bin/env bash
# A follower of Apache Ratis syncs the checksum of a snapshot that it receives, but not the snapshot itself.
#
# One would guess: a snapshot is on stable storage when the follower acknowledges it, as a log entry is. The snapshot replaces the
# earlier snapshot and the log, so it is then the follower's only copy of its state.
#
# What happens: Ratis writes the chunks to a file, writes and syncs a file with their MD5 checksum, renames the directory, and
# replies SUCCESS. It syncs neither the snapshot file nor a directory. This script lists all syncs with Java Flight Recorder.
#
# What follows: the state machine must sync the files itself, at the latest in pause(), which Ratis calls before the rename.
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 25, Linux, 2027-01-01.
# Source: org.apache.ratis.server.storage.SnapshotManager (appendSnapshot, finalizeSnapshot).
set -euo pipefail

version=3.3.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId>
  <artifactId>snapshot</artifactId>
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
cat >Syncs.java <<'JAVA'
import java.io.File;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.*;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;

final class Syncs extends BaseStateMachine {
  private static final TermIndex LAST = TermIndex.valueOf(1, 20);

  private final CountDownLatch installed = new CountDownLatch(1);
  private volatile LifeCycle.State state = LifeCycle.State.RUNNING;
  private volatile SnapshotInfo latest;

  @Override
  public LifeCycle.State getLifeCycleState() {
    return state;
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    return latest;
  }

  @Override
  public void pause() {
    state = LifeCycle.State.PAUSED;
  }

  @Override
  public void reinitialize() {
    latest = new FileListSnapshotInfo(List.of(), LAST);
    setLastAppliedTermIndex(LAST);
    state = LifeCycle.State.RUNNING;
    installed.countDown();
  }

  /** The request with which a leader sends a snapshot of one small file. */
  private static InstallSnapshotRequestProto snapshot(RaftGroupId group) throws Exception {
    ByteString content = ByteString.copyFromUtf8("the state");
    byte[] digest = MessageDigest.getInstance("MD5").digest(content.toByteArray());
    var request = InstallSnapshotRequestProto.newBuilder().setLeaderTerm(1);
    request.getServerRequestBuilder()
        .setRequestorId(ByteString.copyFromUtf8("leader"))
        .setReplyId(ByteString.copyFromUtf8("follower"))
        .getRaftGroupIdBuilder().setId(group.toByteString());
    request.getSnapshotChunkBuilder().setRequestId("1").setTermIndex(LAST.toProto()).setDone(true)
        .addFileChunksBuilder().setFilename("sm/snapshot.1_20").setData(content)
        .setFileDigest(ByteString.copyFrom(digest)).setDone(true);
    return request.build();
  }

  public static void main(String[] args) throws Exception {
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data")));
    RaftGroupId group = RaftGroupId.randomId();
    Syncs machine = new Syncs();
    try (Recording recording = new Recording();
        RaftServer follower = RaftServer.newBuilder().setServerId(RaftPeerId.valueOf("follower"))
            .setGroup(RaftGroup.valueOf(group)).setProperties(properties).setStateMachine(machine).build()) {
      follower.start();
      recording.enable("jdk.FileForce").withoutThreshold();
      recording.start();
      System.out.println("reply: " + follower.installSnapshot(snapshot(group)).getResult());
      machine.installed.await();
      recording.dump(Path.of("syncs.jfr"));
    }
    RecordingFile.readAllEvents(Path.of("syncs.jfr")).stream()
        .map(event -> "synced: " + Path.of(event.getString("path")).getFileName())
        .distinct().sorted().forEach(System.out::println);
    System.exit(0);
  }
}
JAVA

echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
{
  timeout 60 java -cp "lib/*" Syncs.java 2>log || cat log
  find data -name 'snapshot.*' -printf 'installed: %f\n' | sort
} | tee seen

diff seen - <<'SEEN'
reply: SUCCESS
synced: raft-meta.tmp
synced: snapshot.1_20.md5.tmp
installed: snapshot.1_20
installed: snapshot.1_20.md5
SEEN
echo "As described."

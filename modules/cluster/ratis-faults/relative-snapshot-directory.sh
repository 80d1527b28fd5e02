#!/usr/bin/env bash
# Apache Ratis never installs a snapshot on a follower if the state machine names its snapshot files by relative paths.
#
# One would guess: a relative directory is as good as an absolute one. RaftServerConfigKeys.setStorageDir takes
# new File("data"), and everything works. A StateMachineStorage that keeps its snapshots in a directory of its own, and returns
# new File("data/snapshots") from getSnapshotDir(), should work as well: the leader takes snapshots there and starts from them.
#
# What happens: before the leader sends a file, it makes the name relative to getSnapshotDir(), so that the follower can put the
# file into its own directory. It does so only if Path.isAbsolute() is true. Otherwise it sends the name as it is, with the
# leader's directory in it. The follower refuses it ("The dir is not an ancestor of the full path"), and the leader sends the
# snapshot again at once, a hundred times a second, and never gets further. Nothing shows until the first follower needs a
# snapshot. The directory of Ratis itself is not affected, because Ratis makes its path absolute.
#
# What follows: return absolute files from getSnapshotDir() and getTmpDir(), and put absolute paths into each FileInfo.
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 17, Linux, 2026-12-22.
# Source: org.apache.ratis.server.leader.InstallSnapshotRequests (filter(Path::isAbsolute)) on the leader, and
# org.apache.ratis.server.storage.SnapshotManager (getRelativePath) on the follower.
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
cat >Snapshots.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

final class Snapshots {
  private static final int WRITES = 20;
  private static final long PATIENCE_MS = 8_000;

  /** Snapshots in a directory of the application's own; null for that of Ratis. */
  static final class Storage extends SimpleStateMachineStorage {
    private final File directory;

    Storage(File directory) {
      this.directory = directory;
    }

    @Override
    public File getSnapshotDir() {
      return directory == null ? null : new File(directory, "snapshots");
    }

    @Override
    public File getTmpDir() {
      return directory == null ? null : new File(directory, "tmp");
    }

    @Override
    public File getSnapshotFile(long term, long index) {
      return directory == null
          ? super.getSnapshotFile(term, index)
          : new File(getSnapshotDir(), getSnapshotFileName(term, index));
    }

    @Override
    public SingleFileSnapshotInfo loadLatestSnapshot() {
      File[] files = directory == null ? null : getSnapshotDir().listFiles();
      if (files == null) {
        return directory == null ? super.loadLatestSnapshot() : null;
      }
      for (File file : files) {
        if (!file.getName().endsWith(".md5")) {
          TermIndex last = getTermIndexFromSnapshotFile(file);
          return updateLatestSnapshot(
              new SingleFileSnapshotInfo(new FileInfo(file.toPath(), null), last));
        }
      }
      return null;
    }
  }

  /** Counts the writes; a snapshot is a file with the count. */
  static final class Counter extends BaseStateMachine {
    private final Storage storage;
    final AtomicLong count = new AtomicLong();

    Counter(File directory) {
      storage = new Storage(directory);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
      return storage;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raft)
        throws IOException {
      super.initialize(server, group, raft);
      getLifeCycle()
          .startAndTransition(
              () -> {
                storage.init(raft);
                load();
              });
    }

    @Override
    public void pause() {
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
      load();
      getLifeCycle().startAndTransition(() -> {});
    }

    private void load() throws IOException {
      SingleFileSnapshotInfo latest = storage.loadLatestSnapshot();
      if (latest != null) {
        count.set(Long.parseLong(Files.readString(latest.getFile().getPath())));
        setLastAppliedTermIndex(latest.getTermIndex());
      }
    }

    @Override
    public long takeSnapshot() throws IOException {
      TermIndex last = getLastAppliedTermIndex();
      File file = storage.getSnapshotFile(last.getTerm(), last.getIndex());
      Files.createDirectories(file.toPath().getParent());
      Files.writeString(file.toPath(), Long.toString(count.get()));
      FileInfo info = new FileInfo(file.toPath(), MD5FileUtil.computeAndSaveMd5ForFile(file));
      storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, last));
      return last.getIndex();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext write) {
      count.incrementAndGet();
      updateLastAppliedTermIndex(write.getLogEntry().getTerm(), write.getLogEntry().getIndex());
      return CompletableFuture.completedFuture(Message.EMPTY);
    }
  }

  private static RaftPeer peer(String id) throws IOException {
    try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + free.getLocalPort()).build();
    }
  }

  private static RaftServer start(RaftPeer self, RaftGroup group, File storage, Counter counter)
      throws IOException {
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(
        properties, Integer.parseInt(self.getAddress().substring("127.0.0.1:".length())));
    RaftServerConfigKeys.setStorageDir(properties, List.of(storage));
    // The log up to a snapshot goes, so that a new member needs the snapshot.
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
    RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(self.getId())
            .setGroup(group)
            .setProperties(properties)
            .setStateMachine(counter)
            .build();
    server.start();
    return server;
  }

  /** Whether a new member gets the snapshot of a leader; {@code own}: directory of the snapshots. */
  private static boolean isInstalled(File log, File own) throws Exception {
    RaftPeer first = peer("first");
    RaftPeer second = peer("second");
    var id = RaftGroupId.valueOf(UUID.randomUUID());
    var added = new Counter(own == null ? null : new File(own, "second"));
    RaftServer leader =
        start(
            first,
            RaftGroup.valueOf(id, first),
            new File(log, "first"),
            new Counter(own == null ? null : new File(own, "first")));
    RaftClient client =
        RaftClient.newBuilder()
            .setProperties(new RaftProperties())
            .setRaftGroup(RaftGroup.valueOf(id, first))
            .build();
    for (int i = 0; i < WRITES; i++) {
      client.io().send(Message.valueOf("write"));
    }
    if (!client.getSnapshotManagementApi(first.getId()).create(1, 10_000).isSuccess()) {
      throw new IllegalStateException("the leader made no snapshot");
    }
    start(second, RaftGroup.valueOf(id), new File(log, "second"), added);
    var change =
        new SetConfigurationRequest(
            client.getId(),
            first.getId(),
            id,
            WRITES * 2,
            SetConfigurationRequest.Arguments.newBuilder()
                .setServersInNewConf(List.of(first, second))
                .build());
    leader.setConfigurationAsync(change); // its answer may never come
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
    while (added.count.get() != WRITES && System.nanoTime() < end) {
      Thread.sleep(50);
    }
    return added.count.get() == WRITES;
  }

  /** The directory of the log, and the one of the snapshots, if that is another one. */
  public static void main(String[] args) throws Exception {
    File own = args.length > 1 ? new File(args[1]) : null;
    System.out.println("the new member has the snapshot: " + isInstalled(new File(args[0]), own));
    Runtime.getRuntime().halt(0); // closing would wait for the member
  }
}
JAVA
javac -cp "lib/*" Snapshots.java

said="The dir is not an ancestor of the full path"
# Runs one case: its name, the directory of the log, and that of the snapshots.
try() {
  echo "$1"
  timeout 25 java -cp "lib/*:." Snapshots "${@:2}" 2>log
  refused=$(grep -c "$said" log || true)
  echo "refused again and again: $([ "$refused" -gt 10 ] && echo yes || echo no)"
}
echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
{
  try "own directory, absolute" "$work/a/log" "$work/a/own"
  try "directory of Ratis, relative" b/log
  try "own directory, relative" c/log c/own
} | tee seen
echo "The last one, $(grep -c "$said" log || true) times in 8 seconds:"
grep -m 1 -o "$said.*" log || true

diff seen - <<'SEEN'
own directory, absolute
the new member has the snapshot: true
refused again and again: no
directory of Ratis, relative
the new member has the snapshot: true
refused again and again: no
own directory, relative
the new member has the snapshot: false
refused again and again: yes
SEEN
echo "As described."

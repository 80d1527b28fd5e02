#!/usr/bin/env bash
# A leader of Apache Ratis answers a linearizable read without any follower, if nothing was written since its last read.
#
# One would guess: with Read.Option.LINEARIZABLE and without a lease, each read waits for heartbeats from a majority, as the ReadIndex
# algorithm of Raft demands. A leader that reaches nobody may have been replaced, so it cannot answer.
#
# What happens: the leader remembers the highest commit index for which a majority has answered, and asks no more for that index, however
# long ago that was. Only a write makes it ask again. So in a quiet cluster it answers until it steps down, and by then another leader may
# have acknowledged writes. A test that keeps writing never sees this.
#
# What follows: confirm the leadership by other means, or send reads through the log.
#
# Tried with org.apache.ratis:ratis-server, ratis-grpc and ratis-metrics-default 3.3.0, Java 17, Linux, 2026-12-26.
# Source: org.apache.ratis.server.impl.ReadIndexHeartbeats (addAppendEntriesListener).
set -euo pipefail

version=3.3.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat >pom.xml <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId>
  <artifactId>reads</artifactId>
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
cat >Reads.java <<'JAVA'
import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

final class Reads {
  static final class Constant extends BaseStateMachine {
    @Override
    public CompletableFuture<Message> query(Message request) {
      return CompletableFuture.completedFuture(Message.valueOf("value"));
    }
  }

  private static RaftServer start(RaftPeer self, RaftGroup group, File directory) throws Exception {
    var properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
    GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(self.getAddress().split(":")[1]));
    RaftServerConfigKeys.setStorageDir(properties, List.of(new File(directory, self.getId().toString())));
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    // The first election comes soon, and the leader does not step down while this program runs.
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(6, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(20, TimeUnit.SECONDS));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(40, TimeUnit.SECONDS));
    RaftServer server =
        RaftServer.newBuilder()
            .setServerId(self.getId())
            .setGroup(group)
            .setProperties(properties)
            .setStateMachine(new Constant())
            .build();
    server.start();
    return server;
  }

  private static boolean isAnswered(RaftServer server, RaftGroup group, RaftClientRequest.Type type) throws Exception {
    var request =
        RaftClientRequest.newBuilder()
            .setClientId(ClientId.randomId())
            .setServerId(server.getId())
            .setGroupId(group.getGroupId())
            .setCallId(1)
            .setType(type)
            .setMessage(Message.valueOf("key"))
            .build();
    try {
      return server.submitClientRequestAsync(request).get(5, TimeUnit.SECONDS).isSuccess();
    } catch (TimeoutException | ExecutionException e) {
      return false;
    }
  }

  /** Writes and reads, perhaps writes again, stops both followers, and reads. */
  private static boolean readsAlone(File directory, boolean writesAgain) throws Exception {
    List<RaftPeer> peers = new ArrayList<>();
    for (String id : List.of("a", "b", "c")) {
      try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        peers.add(RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + free.getLocalPort()).build());
      }
    }
    RaftGroup group = RaftGroup.valueOf(RaftGroupId.valueOf(UUID.randomUUID()), peers);
    List<RaftServer> servers = new ArrayList<>();
    for (RaftPeer peer : peers) {
      servers.add(start(peer, group, directory));
    }
    RaftServer leader = null;
    while (leader == null) {
      Thread.sleep(100);
      for (RaftServer each : servers) {
        leader = each.getDivision(group.getGroupId()).getInfo().isLeaderReady() ? each : leader;
      }
    }
    var write = RaftClientRequest.writeRequestType();
    var read = RaftClientRequest.readRequestType();
    if (!isAnswered(leader, group, write) || !isAnswered(leader, group, read) || (writesAgain && !isAnswered(leader, group, write))) {
      throw new IllegalStateException("A healthy cluster did not answer.");
    }
    servers.remove(leader);
    for (RaftServer follower : servers) {
      follower.close();
    }
    return isAnswered(leader, group, read);
  }

  public static void main(String[] args) throws Exception {
    System.out.println("a read without followers is answered, after a write: " + readsAlone(new File(args[0], "busy"), true));
    System.out.println("a read without followers is answered, after a read: " + readsAlone(new File(args[0], "quiet"), false));
    Runtime.getRuntime().halt(0);
  }
}
JAVA
javac -cp "lib/*" Reads.java
echo "ratis $version, Java $(java -XshowSettings:properties -version 2>&1 | sed -n 's/ *java.version = //p')"
timeout 240 java -cp "lib/*:." Reads "$work" 2> >(cat >errors) | tee seen

diff seen - <<'SEEN'
a read without followers is answered, after a write: false
a read without followers is answered, after a read: true
SEEN
echo "As described."

#!/usr/bin/env bash
# Apache Ratis cannot give a member a new address, not even by removing and adding it.
#
# Guess:    A new configuration with another address for a member changes that address. If not, removing the member and adding it does.
# Happens:  The first change reports success and changes nothing, because only ids and priorities are compared. After a removal, the
#           leader still calls the first address: the addition succeeds here although nothing listens at the address that it records.
# Version:  org.apache.ratis:ratis-server and ratis-grpc 3.3.0, Java 25, Linux
# Seen:     2027-01-02
# Source:   org.apache.ratis.server.impl.RaftConfigurationImpl (hasNoChange) and org.apache.ratis.util.PeerProxyMap (computeIfAbsent)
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
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.*;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class Finding {
  static final RaftGroupId GROUP = RaftGroupId.randomId();

  static void show() throws Exception {
    RaftPeer self = peer("leader"), first = peer("member"), second = peer("member");
    RaftServer leader = start(self, new RaftProperties(), new BaseStateMachine(), self);
    var patient = new RaftProperties(); // a removed member that starts an election is shut down
    RaftServerConfigKeys.Rpc.setTimeoutMin(patient, org.apache.ratis.util.TimeDuration.ONE_MINUTE);
    RaftServerConfigKeys.Rpc.setTimeoutMax(patient, org.apache.ratis.util.TimeDuration.ONE_MINUTE);
    start(first, patient, new BaseStateMachine());
    while (!leader.getDivision(GROUP).getInfo().isLeaderReady()) Thread.sleep(50);
    change(leader, self, first);
    for (String step : List.of("changed", "removed and added")) {
      boolean isSuccess = change(leader, self, second);
      String recorded = leader.getDivision(GROUP).getRaftConf().getPeer(first.getId()).getAddress();
      System.out.printf("%s: success %s, %s address%n", step, isSuccess, recorded.equals(first.getAddress()) ? "first" : "unused");
      change(leader, self);
    }
  }

  static boolean change(RaftServer leader, RaftPeer... members) throws Exception {
    return leader.setConfiguration(new SetConfigurationRequest(ClientId.randomId(), leader.getId(), GROUP, 1, List.of(members))).isSuccess();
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
echo "Apache Ratis cannot give a member a new address, not even by removing and adding it."
timeout 240 "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp 'lib/*' Finding.java 2>errors | tee seen || { tail -n 30 errors; exit 1; }

diff seen - <<'SEEN' || { tail -n 30 errors; exit 1; }
changed: success true, first address
removed and added: success true, unused address
SEEN
echo "As described."

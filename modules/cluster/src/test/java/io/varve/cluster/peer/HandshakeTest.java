package io.varve.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.HttpAddress;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.cluster.proto.HandshakeResponse;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class HandshakeTest {

  private static final Member ASKED =
      new Member("n2", InetSocketAddress.createUnresolved("10.0.0.2", 9600), "10.0.0.2:8080");

  private static Handshake handshake(int format, String cluster, String id, boolean isInCluster) {
    return new Handshake(
        format,
        cluster,
        id,
        "a1",
        "process",
        isInCluster,
        List.of("n1=a", "n2=b"),
        0,
        MemberState.FOLLOWER,
        7,
        4,
        ShutdownPhase.RUNNING,
        8081,
        Map.of(),
        NodeProfile.NONE,
        Map.of(),
        "");
  }

  private static final Handshake HERE = handshake(1, "varve", "n1", false);

  private static @Nullable String incompatibility(Handshake other) {
    return other.incompatibility(ASKED, HERE);
  }

  @Test
  void compatibleNode_isAccepted() {
    assertThat(incompatibility(handshake(1, "varve", "n2", false))).isNull();
    assertThat(incompatibility(handshake(1, "varve", "n2", true))).isNull();
  }

  @Test
  void incompatibleNode_isRefusedWithTheRemedy() {
    assertThat(incompatibility(handshake(1, "varve", "n3", false)))
        .contains("Node n3 responds in place of node n2 at 10.0.0.2:9600", "varve.cluster.node-id");
    assertThat(incompatibility(handshake(1, "other", "n2", false))).contains("varve.cluster.name");
    assertThat(incompatibility(handshake(2, "varve", "n2", false)))
        .contains("Install the same version");
  }

  private static HandshakeResponse.Builder message(long timeMs) {
    return HandshakeResponse.newBuilder()
        .setFormat(1)
        .setTimeMs(timeMs)
        .setClusterName("varve")
        .setNodeId("n2")
        .setIncarnation("a1")
        .setProcess("process")
        .setInCluster(true)
        .addAllMembers(List.of("n1=a", "n2=b"))
        .setState("FOLLOWER")
        .setOldestRead(7)
        .setStoreFormat(4)
        .setShutdownPhase("RUNNING")
        .setHttpPort(8081);
  }

  @Test
  void decode_readsTheNode_andMeasuresClockSkew() {
    assertThat(Handshake.decode(message(1_000), 900, 1_100))
        .isEqualTo(handshake(1, "varve", "n2", true));
    assertThat(Handshake.decode(message(1_000), 1_200, 1_300).aheadMs()).isEqualTo(-200);
    assertThat(Handshake.decode(message(1_000), 700, 800).aheadMs()).isEqualTo(200);
    assertThat(Handshake.decode(message(20_000), 700, 800).isClockSkewed()).isTrue();
  }

  @Test
  void decode_readsStateAndLinks() {
    Map<String, String> problems = Map.of("n2", "first", "n3", "second");
    var profile = new NodeProfile(Map.of("setting", "digest"), Set.of("a", "b"));
    Map<String, HttpAddress> addresses = Map.of("n2~a1", new HttpAddress("proxy:80", true));
    var sent =
        message(1_000)
            .setState("LEADER")
            .setShutdownPhase("WAITING")
            .setRemoving("n1=a")
            .putAllLinkProblems(problems)
            .putAllSettingDigests(profile.settings())
            .addAllApiCertificates(profile.apiCertificates())
            .setHttpAddresses(HttpAddress.encode(addresses));

    assertThat(Handshake.decode(sent, 900, 1_100))
        .extracting(
            Handshake::state,
            Handshake::shutdownPhase,
            Handshake::removing,
            Handshake::linkProblems,
            Handshake::profile,
            Handshake::httpAddresses)
        .containsExactly(
            MemberState.LEADER, ShutdownPhase.WAITING, "n1=a", problems, profile, addresses);
  }
}

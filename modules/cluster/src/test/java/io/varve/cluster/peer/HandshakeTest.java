package io.varve.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.ShutdownPhase;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class HandshakeTest {
  private static final int PROFILE_BYTES = Integer.BYTES + Short.BYTES;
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
        NodeProfile.NONE);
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

  @Test
  void handshake_comesAsItWasSent_withTheDifferenceOfTheClocks() throws IOException {
    Handshake sent = handshake(1, "varve", "n2", true);
    assertThat(Handshake.decode(sent.encode(1_000), 900, 1_100)).isEqualTo(sent);
    assertThat(Handshake.decode(sent.encode(1_000), 1_200, 1_300).aheadMs()).isEqualTo(-200);
    assertThat(Handshake.decode(sent.encode(1_000), 700, 800).aheadMs()).isEqualTo(200);
    assertThat(Handshake.decode(sent.encode(20_000), 700, 800).isClockSkewed()).isTrue();
  }

  @Test
  void links_comeAsTheyWereSent() throws IOException {
    Handshake sent =
        HERE.withLinks(
            8082,
            Map.of("n2", "first", "n3", "second"),
            new NodeProfile(Map.of("setting", "digest"), Set.of("a", "b")));
    assertThat(Handshake.decode(sent.encode(1_000), 900, 1_100)).isEqualTo(sent);
  }

  @Test
  void handshake_ofVersion040_hasNoProfile() throws IOException {
    byte[] bytes = HERE.encode(1_000);

    assertThat(Handshake.decode(Arrays.copyOf(bytes, bytes.length - PROFILE_BYTES), 900, 1_100))
        .isEqualTo(HERE);
  }

  /** Version 0.3.0 writes the fields up to the shutdown phase, and reads no further. */
  @Test
  void handshake_ofAVersionThatReportsNoLinks_hasNoHttpPort() throws IOException {
    byte[] bytes = HERE.encode(1_000);
    byte[] older = Arrays.copyOf(bytes, bytes.length - 2 * Integer.BYTES - PROFILE_BYTES);
    assertThat(older).asString(StandardCharsets.ISO_8859_1).endsWith("RUNNING");
    assertThat(Handshake.decode(older, 900, 1_100))
        .isEqualTo(HERE.withLinks(0, Map.of(), NodeProfile.NONE));
  }

  @Test
  void handshake_ofAVersionThatReportsNoState_isRefusedWithTheRemedy() {
    byte[] bytes = HERE.encode(1_000);
    int added =
        Short.BYTES
            + "FOLLOWER".length()
            + Long.BYTES
            + Integer.BYTES
            + Short.BYTES
            + "RUNNING".length()
            + 2 * Integer.BYTES
            + PROFILE_BYTES;
    assertThatIOException()
        .isThrownBy(() -> Handshake.decode(Arrays.copyOf(bytes, bytes.length - added), 900, 1_100))
        .withMessageContaining("0.3.0 or newer");
  }
}

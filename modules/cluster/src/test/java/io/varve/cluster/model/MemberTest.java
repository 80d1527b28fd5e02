package io.varve.cluster.model;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.migration.StoredHttpAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

/** Tests for the HTTP address of a {@link Member}. */
final class MemberTest {
  private static final InetSocketAddress ADDRESS = InetSocketAddress.createUnresolved("b", 9600);

  private static Member guessed(String http) {
    return new Member("n2", ADDRESS, http);
  }

  private static Member stated(String http) {
    return new Member("n2", ADDRESS, http, true);
  }

  /** Returns a member as version 0.4.0 has recorded it. */
  private static Member recorded(Member member) {
    RaftPeer peer =
        ProtoUtils.toRaftPeer(
            RaftPeer.newBuilder(member.toPeer("n2~disk"))
                .setDataStreamAddress(member.http())
                .setClientAddress(member.isHttpStated() ? member.http() : null)
                .build()
                .getRaftPeerProto());
    return Member.of(peer, requireNonNull(StoredHttpAddress.in(peer)));
  }

  @Test
  void guessedPort_isReplacedByTheReportedPort() {
    Member joined = recorded(guessed("b:8081").joiningWith(8082));
    assertThat(joined.reporting(0, List.of()).http()).isEqualTo("b:8082");
    assertThat(joined.reporting(8083, List.of(guessed("b:8082"))).http()).isEqualTo("b:8083");
  }

  @Test
  void statedAddress_ofAPortMapping_stays() {
    Member joined = recorded(stated("b:80").joiningWith(8082));
    assertThat(joined.reporting(8082, List.of()).http()).isEqualTo("b:80");
  }

  @Test
  void statedAddress_withTheReportedPort_followsPortChanges() {
    Member joined = recorded(stated("b:8082").joiningWith(8082));
    assertThat(joined.reporting(8083, List.of()).http()).isEqualTo("b:8083");
  }

  @Test
  void guessedAddress_isKept_ifListedOrOnAnotherHost() {
    assertThat(recorded(guessed("b:80")).reporting(8082, List.of(stated("b:80"))).http())
        .isEqualTo("b:80");
    assertThat(recorded(guessed("proxy:80")).reporting(8082, List.of()).http())
        .isEqualTo("proxy:80");
  }
}

package io.varve.cluster.status;

import static io.varve.cluster.model.MemberState.DISK_FULL;
import static io.varve.cluster.model.MemberState.FOLLOWER;
import static io.varve.cluster.model.MemberState.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.ShutdownPhase;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests for {@link FailoverCheck}. */
final class FailoverCheckTest {
  /** A member without a state is down. */
  private static MemberStatus member(int number, @Nullable MemberState state) {
    var address = InetSocketAddress.createUnresolved("h" + number, 9600);
    var member = new Member("n" + number, address, "h" + number + ":8080");
    return new MemberStatus(member, null, null, state, state != null);
  }

  private static ClusterStatus cluster(@Nullable MemberState... states) {
    List<MemberStatus> members =
        IntStream.range(0, states.length).mapToObj(i -> member(i + 1, states[i])).toList();
    return new ClusterStatus("test", "n1", LEADER, 1, "n1", 0, members);
  }

  private static Handshake second(long aheadMs, int httpPort, Map<String, String> links) {
    return second(aheadMs, httpPort, links, ShutdownPhase.RUNNING);
  }

  private static Handshake second(
      long aheadMs, int httpPort, Map<String, String> links, ShutdownPhase phase) {
    return new Handshake(
        1,
        "test",
        "n2",
        "disk",
        "p2",
        true,
        List.of(),
        aheadMs,
        FOLLOWER,
        0,
        4,
        phase,
        httpPort,
        links,
        NodeProfile.NONE,
        Map.of(),
        "");
  }

  private static List<String> problems(ClusterStatus cluster, Handshake... others) {
    return FailoverCheck.problems(cluster, List.of(others), Map.of());
  }

  @Test
  void healthyCluster_hasNoProblems() {
    assertThat(problems(cluster(LEADER))).isEmpty();
    assertThat(problems(cluster(LEADER, FOLLOWER, FOLLOWER))).isEmpty();
  }

  @Test
  void membersThatCouldNotLead_countAgainstTheMajority() {
    assertThat(problems(cluster(LEADER, FOLLOWER, FOLLOWER, DISK_FULL, null)))
        .containsExactly(
            "Only 3 of 5 members could lead, and 4 are needed to survive the loss of one: n4 is"
                + " DISK_FULL, n5 is unreachable.");
    assertThat(problems(cluster(LEADER, FOLLOWER))).hasSize(1);
    Handshake skewed = second(60_000, 8080, Map.of());
    Handshake stopping = second(0, 8080, Map.of(), ShutdownPhase.WAITING);
    assertThat(problems(cluster(LEADER, FOLLOWER, FOLLOWER), skewed))
        .singleElement()
        .asString()
        .contains("n2 has a clock");
    assertThat(problems(cluster(LEADER, FOLLOWER, FOLLOWER), stopping))
        .singleElement()
        .asString()
        .contains("n2 is shutting down");
  }

  @Test
  void brokenLink_isListed_unlessItsTargetIsDown() {
    Handshake second = second(0, 8080, Map.of("n3", "to n3", "n5", "to n5"));
    assertThat(problems(cluster(LEADER, FOLLOWER, FOLLOWER, FOLLOWER, null), second))
        .containsExactly("to n3");
  }

  @Test
  void link_needsTheClusterPort_andTheRightProcess() throws InterruptedException {
    MemberStatus up = member(2, FOLLOWER);
    Handshake current = second(0, 8080, Map.of());
    assertThat(FailoverCheck.linkProblem(member(2, null), null, _ -> "p2"))
        .isEqualTo("cannot reach the cluster port of node n2 at h2:9600");
    assertThat(FailoverCheck.linkProblem(up, current, _ -> "p2")).isNull();
    assertThat(FailoverCheck.linkProblem(up, current, _ -> "p3")).contains("another server");
    assertThat(FailoverCheck.linkProblem(up, current, _ -> null)).contains("another server");
  }

  @Test
  void differingSetting_isReported_andNodesWithoutAProfileAreIgnored() {
    var usual = new NodeProfile(Map.of("same", "a", "tokens", "a"), Set.of());
    var other = new NodeProfile(Map.of("same", "a", "tokens", "b"), Set.of());

    assertThat(
            FailoverCheck.differences(
                Map.of("n1", usual, "n2", other, "n3", usual, "n4", NodeProfile.NONE)))
        .containsExactly(
            "The nodes differ in tokens (n1, n3 versus n2). Make it the same on all nodes.");
  }
}

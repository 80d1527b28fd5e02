package io.varve.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.ElectionTimer.Voter;
import io.varve.cluster.peer.PeerCall;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests for the pre-vote of {@link ElectionTimer}. */
final class ElectionTimerTest {
  private static final Voter FOLLOWING = new Voter("n9", PeerCall.NONE);

  @Test
  void minorityThatHasLostTheLeader_startsNoElection() {
    Voter self = new Voter("n1", 9);

    assertThat(ElectionTimer.wins(self, List.of(FOLLOWING), 3)).isFalse();
    assertThat(ElectionTimer.wins(self, List.of(), 2)).isFalse();
    assertThat(ElectionTimer.wins(self, List.of(new Voter("n2", 0), FOLLOWING, FOLLOWING), 5))
        .isFalse();
  }

  @Test
  void ofAMajority_onlyOneNodeWithTheLongestLogStands() {
    List<Voter> all =
        List.of(new Voter("n1", 9), new Voter("n2", 9), new Voter("n3", 7), new Voter("n4", 0));

    assertThat(all)
        .filteredOn(
            self ->
                ElectionTimer.wins(
                    self, all.stream().filter(other -> !other.equals(self)).toList(), 5))
        .containsExactly(all.get(1));
  }
}

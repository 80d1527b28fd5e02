package io.varve.cluster.model;

import static io.varve.cluster.model.MemberState.CLOSED;
import static io.varve.cluster.model.MemberState.DIVERGED;
import static io.varve.cluster.model.MemberState.DUPLICATE;
import static io.varve.cluster.model.MemberState.FAILED;
import static io.varve.cluster.model.MemberState.FOLLOWER;
import static io.varve.cluster.model.MemberState.REPAIRING;
import static io.varve.cluster.model.MemberState.STARTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests for {@link MemberLifecycle} and the transitions of {@link MemberState}. */
final class MemberLifecycleTest {
  private static List<MemberState> after(MemberState state) {
    return Arrays.stream(MemberState.values())
        .filter(
            next -> {
              MemberLifecycle lifecycle = new MemberLifecycle();
              lifecycle.enter(state);
              boolean isEntered = lifecycle.enter(next);
              assertThat(lifecycle.state()).isEqualTo(isEntered ? next : state);
              return isEntered;
            })
        .toList();
  }

  /** The monitor reports a role ten times a second, which must not end a failure. */
  @Test
  void nodeThatHasFailed_takesARoleOnlyAfterARestart() {
    assertThat(after(FAILED))
        .containsExactlyInAnyOrder(STARTING, REPAIRING, DUPLICATE, DIVERGED, CLOSED);
    assertThat(after(REPAIRING))
        .containsExactlyInAnyOrder(STARTING, FAILED, DUPLICATE, DIVERGED, CLOSED);
    assertThat(after(STARTING)).contains(FOLLOWER);
  }

  @Test
  void duplicateAndClosedNodes_stayOut() {
    assertThat(after(DUPLICATE)).containsExactly(CLOSED);
    assertThat(after(DIVERGED)).containsExactly(CLOSED);
    assertThat(after(CLOSED)).isEmpty();
  }
}

package io.varve.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.RaftView.Health;
import io.varve.cluster.model.ShutdownPhase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.event.Level;

/** Tests single decisions. {@link ClusterSimulationTest} tests how they work together. */
final class NodeControllerTest {
  private final ScriptedController node = new ScriptedController();

  @Test
  void failedNode_takesARoleOnlyAfterARestart_whichWaitsForTheOldServer() {
    node.health = Health.CLOSING;
    assertThat(node.tick(0)).isEqualTo(MemberState.FAILED);
    assertThat(node.actions).doesNotContain(Task.RESTART_SERVER);

    node.health = Health.FAILED;
    node.tick(100);
    assertThat(node.settle()).containsOnlyOnce(Task.RESTART_SERVER);

    node.health = Health.RUNNING;
    assertThat(node.tick(100)).isEqualTo(MemberState.ELECTED);
  }

  @Test
  void serverThatDoesNotStop_isReportedOnceAMinute() {
    node.health = Health.CLOSING;
    List<Long> errors = new ArrayList<>();

    for (long elapsedMs : new long[] {0, 59_000, 1_000, 59_000, 1_000}) {
      node.tick(elapsedMs);
      errors.add(
          node.actions.stream()
              .filter(each -> each instanceof Action.Log log && log.level() == Level.ERROR)
              .count());
    }

    assertThat(errors).containsExactly(0L, 0L, 1L, 0L, 1L);
  }

  @ParameterizedTest
  @EnumSource(names = {"CLOSING", "FAILED"})
  void stopOrStartThatHangs_makesTheNodeHung_untilItEnds(Health health) {
    node.health = health;
    node.tick(0);
    node.tick(59_000);
    assertThat(node.status.isHung()).isFalse();

    node.tick(3_000);
    assertThat(node.status.isHung()).isTrue();

    node.health = Health.RUNNING;
    node.tick(100);
    assertThat(node.status.isHung()).isFalse();
  }

  /** A new process would fail in the same way, as on a full disk. */
  @Test
  void restartsThatKeepFailing_doNotMakeTheNodeHung() {
    node.health = Health.FAILED;

    for (int round = 0; round < 20; round++) {
      node.tick(10_000);
      assertThat(node.settle()).contains(Task.RESTART_SERVER);
      assertThat(node.status.isHung()).isFalse();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"DUPLICATE", "DIVERGED"})
  void duplicateOrDivergedNode_neverRejoins(MemberState state) {
    node.tick(0);
    if (state == MemberState.DIVERGED) {
      node.facts.add(Fact.DIVERGED);
    }
    node.step(
        new Event.Completed(
            Task.FIND_DUPLICATE,
            state == MemberState.DUPLICATE ? new Outcome.Duplicate() : new Outcome.Done()));
    assertThat(node.settle()).containsOnlyOnce(Task.LEAVE);

    node.health = Health.FAILED;
    node.facts.add(Fact.QUARANTINED);
    assertThat(node.tick(60_000)).isEqualTo(state);
    assertThat(node.actions).isEmpty();
    assertThat(node.step(new Event.Close())).isEqualTo(MemberState.CLOSED);
  }

  /** The node n2 has the longer log. */
  @ParameterizedTest
  @CsvSource({
    "DISK_FULL, FOLLOWER, RUNNING, FOLLOWER, n2~a",
    "DISK_FULL, FOLLOWER, WAITING, FOLLOWER, n3~a",
    "DISK_FULL, LAGGING, RUNNING, FOLLOWER, n3~a",
    "DISK_FULL, DISK_FULL, RUNNING, REPAIRING,",
    "FLUSH_BLOCKED, DISK_FULL, RUNNING, FOLLOWER, n3~a",
    "QUARANTINED, FOLLOWER, WAITING, DISK_FULL, n3~a",
    "QUARANTINED, FOLLOWER, WAITING, STALLED, n2~a"
  })
  void successor_isTheFittestNode_ifItIsFitterThanTheLeader(
      Fact fault,
      MemberState second,
      ShutdownPhase phase,
      MemberState third,
      @Nullable String successor) {
    node.follower(2, 0L, second, phase, 9);
    node.follower(3, 0L, third, ShutdownPhase.RUNNING, 8);
    node.facts.addAll(List.of(Fact.WRITABLE, Fact.NEEDS_REPAIR, fault));

    node.tick(0);

    assertThat(node.actions)
        .filteredOn(Action.Transfer.class::isInstance)
        .isEqualTo(successor == null ? List.of() : List.of(new Action.Transfer(1, successor)));
  }

  @Test
  void electedNode_whoseStoreTakesNoWrites_stepsDown() {
    node.tick(0);
    assertThat(node.settle())
        .contains(new Action.Lead(1))
        .doesNotContain(new Action.Transfer(1, null));

    node.tick(400);
    assertThat(node.actions).contains(new Action.Transfer(1, null));
  }

  @Test
  void idleLeader_runsFewTasks() {
    node.facts.add(Fact.WRITABLE);
    List<Action> secondMinute = new ArrayList<>();

    for (int second = 0; second < 120; second++) {
      node.tick(1_000);
      List<Action> actions = node.settle();
      secondMinute.addAll(second < 60 ? List.of() : actions);
    }

    assertThat(secondMinute)
        .hasSizeLessThan(30)
        .contains(Task.TRIM_LOG, Task.CHECK_LINKS, Task.RAISE_SAFE_POINT);
  }

  private void leadTwoFollowers() {
    node.facts.add(Fact.WRITABLE);
    node.follower(2, 0L, MemberState.FOLLOWER, ShutdownPhase.RUNNING, 9);
    node.follower(3, 0L, MemberState.FOLLOWER, ShutdownPhase.RUNNING, 9);
  }

  @ParameterizedTest
  @CsvSource({"RUNNING, true", "STOPPING, false"})
  void removal_isAnnounced_andDoesNotCountAStoppingNodeForTheMajority(
      ShutdownPhase phase, boolean isRemoved) {
    leadTwoFollowers();

    node.step(new Event.Remove(1, "n3"));
    assertThat(node.status.removing()).isEqualTo("n3~a");
    node.reply(MemberState.FOLLOWER, phase, "");

    assertThat(node.actions.contains(new Action.RemoveMember(1, "n3~a"))).isEqualTo(isRemoved);
  }

  @ParameterizedTest
  @CsvSource({"'', STOPPING", "n3~a, WAITING"})
  void stop_countsNoMemberThatIsBeingRemoved(String removing, ShutdownPhase phase) {
    leadTwoFollowers();

    node.step(new Event.Stop(1, 60_000));
    node.reply(MemberState.LEADER, ShutdownPhase.RUNNING, removing);

    assertThat(node.status.shutdownPhase()).isEqualTo(phase);
  }

  @Test
  void leaderWhoseDiskHangs_abdicates_evenIfOneOfItsLinksIsCut() {
    leadTwoFollowers();
    node.cutLinkTo(3);
    node.lastIndex++;

    IntStream.rangeClosed(0, 30).forEach(_ -> node.tick(100));

    assertThat(node.actions).contains(new Action.Abdicate(1, "n2~a"));
  }
}

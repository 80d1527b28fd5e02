package io.varve.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.bench.soak.invariants.SharedKeys;
import io.varve.bench.soak.store.EmbeddedTarget;
import io.varve.bench.soak.store.Snapshot;
import io.varve.bench.soak.store.SoakCopy;
import io.varve.bench.soak.store.SoakPlan;
import io.varve.bench.soak.store.SoakStore;
import io.varve.bench.soak.store.SoakTarget;
import io.varve.model.Durability;
import io.varve.storage.rocksdb.NoLeaks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A minute of the soak test. What takes hours to show, such as the trend of memory, is not judged:
 * the machine of a build does other things as well.
 */
@ExtendWith(NoLeaks.class)
@Timeout(value = 300, unit = TimeUnit.SECONDS)
final class SoakIT {
  private static final Duration DURATION = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void aMinuteOfEverything_givesNoWrongResponse() throws Exception {
    SoakPlan plan = SoakPlan.of(DURATION);
    SoakSettings settings =
        new SoakSettings(
            DURATION,
            plan,
            4,
            Double.POSITIVE_INFINITY,
            10_000,
            1,
            "soak/",
            SoakLimits.ONLY_CORRECTNESS);
    SoakOutput output = SoakOutput.in(directory.resolve("report"));
    SoakResult result;
    try (SoakTarget target =
        EmbeddedTarget.open(directory.resolve("store"), Durability.SYNC_ON_COMMIT, plan)) {
      result = SoakRun.run(settings, target, List.of(), _ -> {}, _ -> {});
    }
    assertThat(result.wrongDetails()).isEmpty();
    assertThat(result.errorDetails()).isEmpty();
    assertThat(result.isPassed()).as("%s", result.findings()).isTrue();
    assertThat(result.kinds())
        .as("work")
        .allSatisfy((_, done) -> assertThat(done.count()).isPositive());
    assertThat(result.conflicts()).as("conflicts").isPositive();
    assertThat(result.restarts()).as("restarts").isGreaterThan(1);
    assertThat(result.maintenance().flushes()).as("flushes").isPositive();
    assertThat(result.maintenance().prunedVersions()).as("pruned versions").isPositive();
    output.save(0, new SoakPart(Map.of(), result));
    assertThat(output.write()).content().startsWith("# Soak test: PASS");
  }

  @Test
  void resume_findsACommitThatWasLostBetweenTwoParts() throws Exception {
    try (SoakTarget target =
        EmbeddedTarget.open(directory, Durability.SYNC_ON_COMMIT, SoakPlan.of(DURATION))) {
      SoakResult first = shortPart(target, "first/", List.of());
      assertThat(shortPart(target, "second/", List.of(first)).wrongDetails()).isEmpty();
      var _ =
          target
              .store()
              .put("first/shared/counter/0", Long.toString(first.acknowledged().getFirst() - 1));
      assertThat(shortPart(target, "third/", List.of(first)).wrongDetails())
          .singleElement()
          .asString()
          .startsWith("lost or doubled update");
    }
  }

  private static SoakResult shortPart(SoakTarget target, String prefix, List<SoakResult> earlier)
      throws InterruptedException {
    var settings =
        new SoakSettings(
            Duration.ofSeconds(1),
            SoakPlan.of(DURATION),
            2,
            200,
            100,
            1,
            prefix,
            SoakLimits.ONLY_CORRECTNESS);
    return SoakRun.run(settings, target, earlier, _ -> {}, _ -> {});
  }

  @Test
  void copyThatLacksAKey_isAWrongResponse() {
    try (SoakTarget target =
        EmbeddedTarget.open(directory, Durability.SYNC_ON_COMMIT, SoakPlan.of(DURATION))) {
      WorkStatistics tally = new WorkStatistics();
      SharedKeys shared = new SharedKeys("soak/", 1, tally.wrong());
      SoakStore store = target.store();
      var _ = store.batch(shared.opening());
      SoakCopy lacking =
          new SoakCopy(
              "lacking",
              span ->
                  new Snapshot(
                      1,
                      store.scan(span).entries().stream()
                          .filter(each -> !each.key().endsWith("bank/007"))
                          .toList()));
      CopyAudit audit =
          new CopyAudit(
              target, List.of(new SoakCopy("whole", store::scan), lacking), "soak/", shared, tally);
      audit.underLoad();
      audit.atRest();
      assertThat(tally.wrong().first())
          .containsExactly(
              "bank total: 99 accounts hold 99000 at revision 1",
              "copy: lacking differs from its source");
    }
  }
}

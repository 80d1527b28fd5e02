package io.varve.faults.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.faults.soak.Growth.Sample;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The verdict on ten minutes of quick cycles: 60 laps, each with 60 flushes and 3 checkpoints. */
final class GrowthTest {
  private static final long MIB = 1 << 20;
  private static final long FLUSHES = 60;
  private static final long CHECKPOINTS = 3;

  @Test
  void aKilobyteForEachFlush_isALeak() {
    for (NodeGauge gauge : List.of(NodeGauge.HEAP, NodeGauge.MALLOC)) {
      Growth growth = growth(gauge, lap -> 40 * MIB + lap * FLUSHES * 1024 + lap % 3 * 50_000);
      assertThat(growth.isLeak()).as(growth.describe()).isTrue();
    }
    assertThat(growth(NodeGauge.HEAP, lap -> lap * FLUSHES * 1024).describe())
        .contains("GROWS heap", "1024.0 per flush", "193,757,184,000 per year");
  }

  @Test
  void aDescriptorForEachCheckpoint_isALeak() {
    assertThat(growth(NodeGauge.DESCRIPTORS, lap -> 220 + lap * CHECKPOINTS).isLeak()).isTrue();
  }

  @Test
  void aCacheThatIsFullBeforeTheSecondRound_isNoLeak() {
    assertThat(growth(NodeGauge.HEAP, lap -> Math.min(lap, 35) * MIB).isLeak()).isFalse();
  }

  @Test
  void aPoolThatGrowsOnceInEachRound_isNoLeak() {
    assertThat(growth(NodeGauge.THREADS, lap -> lap < 22 ? 50 : lap < 42 ? 70 : 90).isLeak())
        .isFalse();
  }

  @Test
  void singleSamplesThatStandOut_areNoLeak() {
    assertThat(growth(NodeGauge.MALLOC, lap -> lap % 10 == 0 ? lap * MIB : 0).isLeak()).isFalse();
  }

  @Test
  void aFileThatKeepsGrowing_isALeakOnlyAboveItsBound() {
    assertThat(growth(NodeGauge.MANIFEST_BYTES, lap -> lap * MIB / 10).isLeak()).isFalse();
    assertThat(growth(NodeGauge.MANIFEST_BYTES, lap -> lap * MIB / 5).isLeak()).isTrue();
  }

  @Test
  void aShortPart_isNotJudged() {
    List<Sample> samples = growth(NodeGauge.HEAP, _ -> 0).samples();
    assertThat(Growth.canJudge(samples)).isTrue();
    assertThat(Growth.canJudge(samples.subList(0, 40))).as("few minutes").isFalse();
    assertThat(Growth.canJudge(samples.subList(50, 60))).as("few laps").isFalse();
  }

  private static Growth growth(NodeGauge gauge, LongUnaryOperator afterLap) {
    return new Growth(
        gauge,
        LongStream.rangeClosed(1, 60)
            .mapToObj(
                lap ->
                    new Sample(
                        Duration.ofSeconds(10 * lap),
                        FLUSHES * lap,
                        CHECKPOINTS * lap,
                        150 * lap,
                        Map.of(gauge, afterLap.applyAsLong(lap))))
            .toList());
  }
}

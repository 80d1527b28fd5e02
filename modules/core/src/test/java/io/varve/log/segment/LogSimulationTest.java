package io.varve.log.segment;

import io.varve.testing.TestSize;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Drives a log with random operations on a disk that fails in every way that it may. What a run
 * promised as durable is never lost, and what is read is what was appended. The seed decides
 * everything: {@code -Dvarve.simulation.seed=N} runs one again, and {@code
 * -Dvarve.simulation.seeds=N} says how many there are.
 */
@Tag("seeded")
final class LogSimulationTest {
  static LongStream seeds() {
    Long one = Long.getLong("varve.simulation.seed");
    long count = TestSize.of("varve.simulation.seeds", 20, 200);
    return one == null ? LongStream.range(0, count) : LongStream.of(one);
  }

  @ParameterizedTest(name = "seed={0}")
  @MethodSource("seeds")
  void whatWasPromised_isNeverLost(long seed) {
    new LogSimulation(seed).run();
  }
}

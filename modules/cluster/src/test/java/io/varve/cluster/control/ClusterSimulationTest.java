package io.varve.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.control.Action.Task;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link ClusterSimulation}. {@code -Dvarve.cluster.seeds=N} runs more seeds, and {@code
 * -Dvarve.cluster.seed=N} prints the trace of one seed.
 */
final class ClusterSimulationTest {
  private static final long SEEDS = Long.getLong("varve.cluster.seeds", 1_000);

  @Test
  void seeds_breakNoRule_andReachTheRareDecisions() {
    Set<Object> seen = new HashSet<>();

    for (long seed = 0; seed < SEEDS; seed++) {
      for (ClusterSimulation.Note note : new ClusterSimulation(seed).run()) {
        seen.add(note.what() instanceof Enum<?> kind ? kind : note.what().getClass());
      }
    }

    assertThat(seen)
        .containsAll(List.of(ClusterSimulation.Incident.values()))
        .contains(
            Action.Abdicate.class,
            Action.Campaign.class,
            Action.RememberCluster.class,
            Action.RemoveMember.class,
            Task.INSTALL_COPY,
            Task.RESTART_SERVER,
            Task.RESUME_ELECTIONS);
  }

  @Test
  void seed_repeatsItsTrace() {
    Long chosen = Long.getLong("varve.cluster.seed");
    for (long seed : chosen == null ? List.of(1L, 2L, 3L, 4L) : List.of(chosen)) {
      var first = new ClusterSimulation(seed);
      try {
        assertThat(first.run().toString())
            .isEqualTo(new ClusterSimulation(seed).run().toString())
            .isNotEqualTo(new ClusterSimulation(seed + 2).run().toString());
      } finally {
        if (chosen != null) {
          first.trace.forEach(IO::println);
        }
      }
    }
  }
}

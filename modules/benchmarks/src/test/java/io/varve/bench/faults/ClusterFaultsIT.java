package io.varve.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One fault of each kind; {@code benchmarks.jar cluster-faults} goes on for longer. */
@Timeout(600)
final class ClusterFaultsIT {
  private static final Logger log = LoggerFactory.getLogger(ClusterFaultsIT.class);

  @TempDir private Path directory;

  @Test
  void faults_loseNothing() throws Exception {
    List<String> server = ServerProcess.command("-Xmx256m");
    FaultReport report =
        new FaultRun(
                directory,
                server,
                FaultRun.faults(),
                Fault.values().length,
                Duration.ofMinutes(9),
                2,
                1,
                log::info)
            .run();
    assertThat(report.wrong()).isEmpty();
    assertThat(report.rounds()).isEqualTo(Fault.values().length);
    assertThat(report.acknowledged()).isPositive();
    assertThat(report.reads()).isPositive();
  }
}

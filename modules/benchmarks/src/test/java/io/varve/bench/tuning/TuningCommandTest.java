package io.varve.bench.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs {@code tuning} briefly, because the guide to tuning tells operators to run it. */
final class TuningCommandTest {
  @TempDir private Path directory;

  @Test
  void call_withDefaultsAndWithChanges_succeeds() {
    int status =
        new CommandLine(new TuningCommand())
            .execute(
                "--keys=100",
                "--count=10",
                "--rounds=1",
                "--operation=READ,UPDATE",
                "--dir=" + directory,
                "defaults",
                "prune.keep-versions=1,wal.sync=interval");

    assertThat(status).isZero();
  }
}

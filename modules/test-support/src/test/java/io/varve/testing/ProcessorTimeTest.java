package io.varve.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class ProcessorTimeTest {
  /** Works until the kernel has charged it 50 ticks, says so, and waits for its input to end. */
  private static final String WORK =
      """
      while read -r _ _ _ _ _ _ _ _ _ _ _ _ _ user system _ </proc/$$/stat &&
        [ $((user + system)) -lt 50 ]; do :; done
      echo done
      cat
      """;

  @Test
  void used_countsAChild_beforeAndAfterItEnds() throws Exception {
    Duration atLeast = ProcessorTime.used().plusMillis(500);
    Process child = new ProcessBuilder("sh", "-c", WORK).start();
    try (BufferedReader output = child.inputReader()) {
      assertThat(output.readLine()).isEqualTo("done");
      assertThat(ProcessorTime.used()).isGreaterThanOrEqualTo(atLeast);

      child.getOutputStream().close();
      assertThat(child.waitFor()).isZero();
      assertThat(ProcessorTime.used()).isGreaterThanOrEqualTo(atLeast);
    } finally {
      child.destroyForcibly();
    }
  }
}

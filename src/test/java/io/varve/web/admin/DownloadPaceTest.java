package io.varve.web.admin;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class DownloadPaceTest {
  private static final long FAST = DownloadPace.MIN_BYTES_PER_SECOND;

  private long nanos;
  private boolean isSpaceShort;
  private final DownloadPace pace = new DownloadPace(() -> isSpaceShort, () -> nanos);

  private void download(long seconds, long bytesPerSecond) {
    for (long second = 0; second < seconds; second++) {
      nanos += Duration.ofSeconds(1).toNanos();
      pace.accept(bytesPerSecond);
    }
  }

  @Test
  void slowDownload_endsOnceSpaceIsShort() {
    download(1_000, 1);
    isSpaceShort = true;
    assertThatThrownBy(() -> download(10, FAST - 1)).hasMessageContaining("Disk space is short");
  }

  @Test
  void fastDownload_continuesUntilItStalls() {
    isSpaceShort = true;
    assertThatCode(() -> download(1_000, 2 * FAST)).doesNotThrowAnyException();
    assertThatThrownBy(() -> download(10, 1)).hasMessageContaining("reads 1 bytes a second");
  }
}

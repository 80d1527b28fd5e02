package io.varve.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which gaps a start doubts, and for how long. Times are hours after the first start. */
final class ClockGapTest {
  private static final Instant FIRST = Instant.parse("2027-01-01T00:00:00Z");

  @TempDir private Path directory;
  private Instant system = FIRST;
  private long nanos;

  private static long at(double hours) {
    return FIRST.toEpochMilli() + Math.round(hours * 3_600_000);
  }

  private StoreClock startAt(double hours) {
    system = Instant.ofEpochMilli(at(hours));
    var clock = new StoreClock(() -> system, () -> nanos, directory);
    clock.noteRunning();
    return clock;
  }

  private void run(StoreClock clock, int hours) {
    system = system.plus(Duration.ofHours(hours));
    nanos += Duration.ofHours(hours).toNanos();
    clock.noteRunning();
  }

  @Test
  void restart_afterALongRun_hasNoGap() {
    run(startAt(0), 100);

    assertThat(startAt(100.1).gap(ClockGap.DOUBT)).isEqualTo(ClockGap.NONE);
  }

  @Test
  void gap_isDoubtedForADay_alsoAcrossRestarts() {
    var _ = startAt(0);
    run(startAt(1000), 20);
    StoreClock clock = startAt(1020);

    run(clock, 3);
    assertThat(clock.gap(ClockGap.DOUBT)).isEqualTo(new ClockGap(at(0), at(1000)));
    run(clock, 1);
    assertThat(clock.gap(ClockGap.DOUBT)).isEqualTo(ClockGap.NONE);
  }

  @Test
  void gap_staysInDoubt_whileTheSystemClockContradictsIt() {
    var _ = startAt(0);
    StoreClock clock = startAt(1000);
    system = FIRST;

    run(clock, 100);

    assertThat(clock.gap(ClockGap.DOUBT)).isEqualTo(new ClockGap(at(0), at(1000)));
  }

  @Test
  void correctedClock_replacesTheGap() {
    var _ = startAt(0);
    run(startAt(1000), 2);

    assertThat(startAt(2).gap(ClockGap.DOUBT)).isEqualTo(new ClockGap(at(0), at(2)));
  }

  @Test
  void step_beginsAGap_andAStepBackEndsIt() {
    StoreClock clock = startAt(0);

    system = Instant.ofEpochMilli(at(1000));
    assertThat(clock.stepToSystem(clock.offsetMs())).isTrue();
    assertThat(clock.gap(ClockGap.DOUBT)).isEqualTo(new ClockGap(at(0), at(1000)));

    system = FIRST;
    assertThat(clock.stepToSystem(clock.offsetMs())).isTrue();
    assertThat(clock.gap(ClockGap.DOUBT)).isEqualTo(ClockGap.NONE);
  }

  @Test
  void frequentStarts_doNotKeepTheFirstGap() {
    for (int hours = 0; hours < 100; hours += 10) {
      var _ = startAt(hours);
    }

    assertThat(startAt(100).gap(ClockGap.DOUBT)).isEqualTo(new ClockGap(at(70), at(100)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "17 17", "9 1\n", "\u00ff"})
  void damagedFile_isReplacedByTheTimeOfTheLastSync(String content) throws IOException {
    Files.writeString(directory.resolve("CLOCK"), content);
    Files.setLastModifiedTime(Files.createFile(directory.resolve("SYNCED")), FileTime.from(FIRST));

    assertThat(startAt(5).gap(ClockGap.DOUBT)).isEqualTo(new ClockGap(at(0), at(5)));
  }

  @ParameterizedTest
  @CsvSource({"110,true", "111,false", "1000,false", "1001,true", "1010,true", "1011,false"})
  void deadline_isDue_ifItHasPassedWithoutTheGapOrAfterIt(long deadlineMs, boolean isDue) {
    assertThat(new ClockGap(100, 1000).isDue(deadlineMs, 1010)).isEqualTo(isDue);
  }

  @ParameterizedTest
  @CsvSource({"5,1005", "10,1000", "11,99"})
  void age_leavesOutTheGap(long ageMs, long timeMs) {
    assertThat(new ClockGap(100, 1000).ago(ageMs, 1010)).isEqualTo(timeMs);
  }
}

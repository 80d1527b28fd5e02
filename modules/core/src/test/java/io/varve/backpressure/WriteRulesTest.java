package io.varve.backpressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.backpressure.WriteAdmission.Admitted;
import io.varve.backpressure.WriteRules.Alarm;
import io.varve.backpressure.WriteRules.Reading;
import io.varve.backpressure.WriteRules.Verdict;
import io.varve.model.api.ErrorCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for {@link WriteRules}. */
final class WriteRulesTest {
  private static final long DISK = 100_000;

  private final WriteRules rules = new WriteRules(1_000, 50_000, 10, 20, 100, 200);
  private Verdict verdict = Verdict.OK;

  private Verdict judge(Reading reading) {
    verdict = rules.evaluate(verdict, reading);
    return verdict;
  }

  private Admitted free(long bytes) {
    return judge(new Reading(bytes, DISK, 0, 0, 0, 0, 0, 0)).policy().admitted();
  }

  @ParameterizedTest
  @CsvSource({
    "NONE,  2000, 44999,    0",
    "NONE,  1999,     0, 1001",
    "DISK,   500,     0, 2500",
    "NONE,  9000, 45000, 5000",
    "QUOTA, 9000, 43000, 3000",
    "NONE,  1000, 45000, 5000"
  })
  void excessBytes_arePositiveBeforeTheDiskOrQuotaAlarm(
      Alarm alarm, long freeBytes, long storeBytes, long excess) {
    assertThat(rules.excessBytes(alarm, new Reading(freeBytes, DISK, 0, storeBytes, 0, 0, 0, 0)))
        .isEqualTo(excess);
  }

  @Test
  void defaultMaxHistoryBytes_followsDiskAndQuota() {
    WriteRules unlimited = new WriteRules(1_000, 0, 10, 20, 100, 200);
    assertThat(rules.defaultMaxHistoryBytes(DISK)).isEqualTo(12_500);
    assertThat(rules.defaultMaxHistoryBytes(8_000)).isEqualTo(2_000);
    assertThat(unlimited.defaultMaxHistoryBytes(DISK)).isEqualTo(25_000);
    assertThat(unlimited.defaultMaxHistoryBytes(1L << 40)).isEqualTo(10L << 30);
  }

  @Test
  void diskAlarm_hasTwoLevels_andClears25PercentAboveEachThreshold() {
    assertThat(free(1_000)).isEqualTo(Admitted.ALL);
    assertThat(free(999)).isEqualTo(Admitted.DELETES);
    assertThat(verdict.alarm()).isEqualTo(Alarm.DISK);
    assertThat(verdict.policy().refusal().get().code()).isEqualTo(ErrorCode.DISK_FULL);
    assertThat(verdict.policy().isDiskFull()).as("deletes are let in").isFalse();
    assertThat(free(1_249)).isEqualTo(Admitted.DELETES);
    assertThat(free(1_250)).isEqualTo(Admitted.ALL);
    assertThat(free(1_249)).isEqualTo(Admitted.ALL);

    assertThat(free(499)).isEqualTo(Admitted.NONE);
    assertThat(verdict.policy().isDiskFull()).isTrue();
    assertThat(free(624)).isEqualTo(Admitted.NONE);
    assertThat(free(625)).isEqualTo(Admitted.DELETES);
    assertThat(free(624)).isEqualTo(Admitted.DELETES);
    assertThat(free(1_250)).isEqualTo(Admitted.ALL);
  }

  @Test
  void diskAlarm_countsUnwrittenBytes() {
    assertThat(judge(new Reading(5_000, DISK, 4_001, 0, 0, 0, 0, 0)).policy().admitted())
        .isEqualTo(Admitted.DELETES);
    assertThat(judge(new Reading(5_000, DISK, 2_000, 0, 0, 0, 0, 0)).alarm()).isEqualTo(Alarm.NONE);
  }

  /** It takes all of level 0 at once, and what it replaces stays until it is done. */
  @Test
  void disk_hasSpaceForACompactionOfLevel0() {
    assertThat(judge(new Reading(1_000, DISK, 0, 0, 4, 250, 0, 0)).alarm()).isEqualTo(Alarm.NONE);
    assertThat(judge(new Reading(1_000, DISK, 0, 0, 4, 251, 0, 0)).alarm()).isEqualTo(Alarm.DISK);
    assertThat(verdict.policy().admitted()).isEqualTo(Admitted.DELETES);
    assertThat(verdict.policy().refusal().get().context()).containsEntry("pendingBytes", 1L);
    assertThat(judge(new Reading(1_000, DISK, 0, 0, 4, 90_000, 0, 0)).policy().admitted())
        .as("a compaction that is behind never shuts deletes out")
        .isEqualTo(Admitted.DELETES);
    assertThat(judge(new Reading(91_000, DISK, 0, 0, 4, 90_000, 0, 0)).alarm())
        .isEqualTo(Alarm.NONE);
  }

  @Test
  void capacityBytes_leavesSpaceForPendingWorkAndMostOfTheReserve() {
    assertThat(rules.capacityBytes(new Reading(6_875, DISK, 0, 0, 0, 0, 0, 0))).isEqualTo(2_000);
    assertThat(rules.capacityBytes(new Reading(5_625, DISK, 1_000, 0, 4, 600, 0, 0)))
        .isEqualTo(800);
    assertThat(rules.capacityBytes(new Reading(5_000, DISK, 1_000, 0, 4, 9_000, 0, 0))).isZero();
  }

  @Test
  void capacityBytes_isNeverZeroWithoutAnAlarm() {
    for (long free = 0; free < 5_000; free += 10) {
      for (long compaction = 0; compaction < 2_000; compaction += 100) {
        Reading reading = new Reading(free, DISK, 100, 0, 4, compaction, 0, 0);
        if (judge(reading).alarm() == Alarm.NONE) {
          assertThat(rules.capacityBytes(reading)).as(reading.toString()).isPositive();
        }
      }
    }
  }

  @Test
  void capacityBytes_endsSoonAfterTheQuota() {
    WriteRules quota = WriteRules.of(0, 800);

    assertThat(quota.capacityBytes(new Reading(DISK, DISK, 100, 500, 0, 0, 0, 0))).isEqualTo(100);
    assertThat(quota.capacityBytes(new Reading(DISK, DISK, 0, 900, 0, 0, 0, 0))).isZero();
  }

  @Test
  void reserve_isAtMostAnEighthOfTheDisk() {
    assertThat(rules.reserveBytes(DISK)).isEqualTo(1_000);
    assertThat(rules.reserveBytes(800)).isEqualTo(100);
    assertThat(judge(new Reading(100, 800, 0, 0, 0, 0, 0, 0)).alarm()).isEqualTo(Alarm.NONE);
    assertThat(judge(new Reading(99, 800, 0, 0, 0, 0, 0, 0)).alarm()).isEqualTo(Alarm.DISK);
  }

  @Test
  void quotaAlarm_admitsDeletes_andClearsBelow85Percent() {
    assertThat(judge(new Reading(DISK, DISK, 1, 49_998, 0, 0, 0, 0)).alarm()).isEqualTo(Alarm.NONE);
    assertThat(judge(new Reading(DISK, DISK, 1, 49_999, 0, 0, 0, 0)).alarm())
        .isEqualTo(Alarm.QUOTA);
    assertThat(verdict.policy().admitted()).isEqualTo(Admitted.DELETES);
    assertThat(verdict.policy().refusal().get().context()).containsEntry("limit", 50_000L);
    assertThat(judge(new Reading(DISK, DISK, 0, 42_500, 0, 0, 0, 0)).alarm())
        .isEqualTo(Alarm.QUOTA);
    assertThat(judge(new Reading(DISK, DISK, 0, 42_499, 0, 0, 0, 0)).alarm()).isEqualTo(Alarm.NONE);
  }

  @Test
  void quota_ofZero_isUnlimited() {
    WriteRules free = new WriteRules(1_000, 0, 10, 20, 100, 200);
    assertThat(free.evaluate(Verdict.OK, new Reading(DISK, DISK, 0, DISK, 0, 0, 0, 0)))
        .isEqualTo(Verdict.OK);
  }

  @Test
  void compactionBacklog_delaysAndThenRefusesWrites() {
    assertThat(judge(new Reading(DISK, DISK, 0, 0, 10, 0, 100, 0))).isEqualTo(Verdict.OK);
    assertThat(rules.maxBytesPerSecond(new Reading(DISK, DISK, 0, 0, 10, 0, 100, 0)))
        .isEqualTo(Long.MAX_VALUE);
    assertThat(rules.maxBytesPerSecond(new Reading(DISK, DISK, 0, 0, 15, 0, 0, 0)))
        .isEqualTo(2 << 20);
    var farBehind = new Reading(DISK, DISK, 0, 0, 11, 0, 190, 0);
    assertThat(rules.maxBytesPerSecond(farBehind)).isEqualTo(32 << 10);
    assertThat(judge(farBehind).policy()).isEqualTo(WriteAdmission.Policy.OPEN);
    assertThat(verdict.alarm()).isEqualTo(Alarm.STALL);
    assertThat(verdict.policy().admitted()).isEqualTo(Admitted.ALL);
    assertThat(judge(new Reading(DISK, DISK, 0, 0, 20, 0, 0, 0)).policy().admitted())
        .isEqualTo(Admitted.NONE);
    assertThat(verdict.policy().refusal().get().code()).isEqualTo(ErrorCode.WRITE_STALL);
    assertThat(verdict.policy().isDiskFull()).isFalse();
    assertThat(judge(new Reading(DISK, DISK, 0, 0, 0, 0, 200, 0)).policy().admitted())
        .isEqualTo(Admitted.NONE);
    assertThat(judge(new Reading(DISK, DISK, 0, 0, 0, 0, 0, 0))).isEqualTo(Verdict.OK);
  }

  @ParameterizedTest
  @CsvSource({"20, 0, STALL", "0, 84, STALL", "16, 80, NONE"})
  void stallAlarm_endsAFifthBelowItsThresholds_butDelaysNoWriteThere(
      long level0Files, long compactionBytes, Alarm alarm) {
    var wide = new WriteRules(1_000, 0, 20, 40, 100, 200);
    var below = new Reading(DISK, DISK, 0, 0, level0Files, 0, compactionBytes, 0);
    Verdict stalled = wide.evaluate(Verdict.OK, new Reading(DISK, DISK, 0, 0, 21, 0, 0, 0));

    assertThat(wide.evaluate(Verdict.OK, below)).isEqualTo(Verdict.OK);
    assertThat(wide.evaluate(stalled, below))
        .isEqualTo(new Verdict(alarm, WriteAdmission.Policy.OPEN));
  }

  @ParameterizedTest
  @CsvSource({"512, 32", "1024, 16", "4096, 4", "100000, 2"})
  void pruneBacklog_limitsTheRateOfWrites_butRefusesNone(long backlogMib, long mibPerSecond) {
    var behind = new Reading(DISK, DISK, 0, 0, 0, 0, 0, backlogMib << 20);
    var nearlyDone = new Reading(DISK, DISK, 0, 0, 0, 0, 0, 511 << 20);

    assertThat(judge(behind)).isEqualTo(new Verdict(Alarm.STALL, WriteAdmission.Policy.OPEN));
    assertThat(rules.maxBytesPerSecond(behind)).isEqualTo(mibPerSecond << 20);
    assertThat(judge(nearlyDone)).isEqualTo(Verdict.OK);
    assertThat(rules.maxBytesPerSecond(nearlyDone)).isEqualTo(Long.MAX_VALUE);
  }
}

package io.varve.backpressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.LimitErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A full store has 100 MB, and 10 MB more to share. */
final class FolderSharesTest {
  private static final int MB = 1 << 20;
  private static final long LIMIT = 110L * MB;

  private final Map<Key, Long> flushed = new HashMap<>();
  private final Map<Key, Long> unflushed = new HashMap<>();
  private WriteAdmission admission = new WriteAdmission();

  private void store(String key, long megabytes) {
    flushed.put(Key.of(key), megabytes * MB);
  }

  private static long bytesIn(Map<Key, Long> sizes, KeyRange range) {
    return sizes.entrySet().stream()
        .filter(size -> range.contains(size.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  private long leftBytes() {
    return LIMIT - bytesIn(flushed, KeyRange.ALL) - bytesIn(unflushed, KeyRange.ALL);
  }

  /** Checks the store as the monitor does, and then tries a commit. */
  private boolean admits(
      String name, int bytes, WriteSet writes, WriteAdmission.Coordination jobs) {
    admission
        .shares()
        .measure(
            range -> bytesIn(flushed, range),
            each -> unflushed.forEach(each::accept),
            flushed::containsKey);
    admission.setPolicy(
        new WriteAdmission.Policy(
            WriteAdmission.Admitted.DELETES, () -> LimitErrors.storeFull(9, 9, 8)),
        leftBytes());
    try {
      admission.admit(writes, jobs);
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.DISK_FULL);
      return false;
    }
    unflushed.merge(Key.of(name), (long) bytes, Long::sum);
    return true;
  }

  private static WriteSet write(String key, int bytes) {
    return WriteSet.of(List.of(new Write(Key.of(key), Value.wrap(new byte[bytes], null))));
  }

  private boolean put(String key, int bytes) {
    return admits(key, bytes, write(key, bytes), WriteAdmission.Coordination.NONE);
  }

  private boolean enqueue(String queue, int bytes) {
    var job = new WriteAdmission.Coordination(bytes, false, List.of(Key.of(queue)));
    return admits(queue, bytes, WriteSet.NONE, job);
  }

  private boolean finishJob(String key, int bytes) {
    return admits(key, bytes, write(key, bytes), new WriteAdmission.Coordination(0, true));
  }

  /** Tries to write 20 MB, and returns the bytes that were admitted. */
  private long flood(IntFunction<String> key) {
    long before = leftBytes();
    for (int i = 0; i < 200; i++) {
      var _ = put(key.apply(i), 100_000);
    }
    return before - leftBytes();
  }

  @Test
  void folderThatFillsTheStore_isRefusedWithItsQueues_whileOthersGoOn() {
    store("a/big", 100);

    assertThat(put("a/more", 1)).isFalse();
    assertThat(enqueue("a/queue", 1)).isFalse();
    assertThat(put("b/key", MB)).isTrue();
    assertThat(enqueue("b/queue", MB)).isTrue();
    assertThat(put("flat", 1)).isTrue();
  }

  @Test
  void deletesOfMissingKeys_leaveHalfTheSpace_andDeletesOfLiveKeysAreNeverRefused() {
    String live = "a/" + "x".repeat(4_000);
    store(live, 100);
    for (int i = 0; i < 3_000; i++) {
      var _ = delete(live + i);
    }

    assertThat(leftBytes()).isBetween(49L * MB / 10, 51L * MB / 10);
    store("b/rest", 10);
    assertThat(delete(live + "missing")).isFalse();
    assertThat(delete(live)).isTrue();
    assertThat(delete("a/short-and-missing")).isTrue();
  }

  private boolean delete(String key) {
    WriteSet deletion = WriteSet.of(List.of(new Write(Key.of(key), null)));
    return admits("a/tombstones", key.length(), deletion, WriteAdmission.Coordination.NONE);
  }

  @Test
  void unflushedWrites_count() {
    unflushed.put(Key.of("session:1"), 100L * MB);

    assertThat(put("session:2", 1)).isFalse();
    assertThat(put("settings:1", 1)).isTrue();
  }

  @Test
  void team_gainsNothingByMovingToOtherFolders_norByARestart() {
    Set<KeyRanges> grants =
        Set.of(KeyRanges.ALL, prefixes("teams/"), prefixes("teams/a/"), prefixes("teams/b/"));
    store("teams/a/old/key", 100);

    for (int start = 0; start < 3; start++) {
      admission = new WriteAdmission();
      admission.shares().useGrants(() -> grants);
      assertThat(flood(i -> "teams/a/" + i + "/key")).isZero();
      assertThat(put("teams/b/key", 1_000)).isTrue();
    }
  }

  private static KeyRanges prefixes(String... prefixes) {
    return KeyRanges.of(Stream.of(prefixes).map(Key::of).map(KeyRange::prefix).toList());
  }

  @Test
  void prefixesOfOneTeam_areOneFolder_andASharedPrefixIsAnother() {
    admission
        .shares()
        .useGrants(
            () -> Set.of(prefixes("a1/", "a2/", "a3/", "shared/"), prefixes("b/", "shared/")));
    store("a1/key", 50);
    store("a2/key", 50);

    assertThat(flood(i -> "a" + (1 + i % 3) + "/key")).isZero();
    assertThat(put("shared/key", MB)).isTrue();
    assertThat(put("b/key", MB)).isTrue();
  }

  @Test
  void smallFolderThatGrowsFast_isStoppedBeforeALargeQuietOne() {
    store("archive/old", 80);
    store("uploads/new", 20);

    assertThat(flood(i -> "uploads/" + i)).isBetween(2L * MB, 3L * MB);
    assertThat(put("archive/note", 10_000)).isTrue();
  }

  @Test
  void everNewFolders_leaveSpaceForTeams_smallWrites_andWorkers() {
    admission.shares().useGrants(() -> Set.of(prefixes("team/")));
    store("a/big", 100);

    assertThat(flood(i -> i + "/key")).isLessThan(7L * MB);
    assertThat(put("quiet/key", 1_000)).isTrue();
    assertThat(put("team/key", MB)).isTrue();
    assertThat(finishJob("a/result", MB)).isTrue();
  }

  @Test
  void workersOfTheFullFolder_finishJobs_butLeaveHalfTheSpace() {
    store("a/queue", 100);

    for (int i = 0; i < 200; i++) {
      var _ = finishJob("a/result", 100_000);
    }

    assertThat(leftBytes()).isBetween(49L * MB / 10, 51L * MB / 10);
    assertThat(put("b/key", MB)).isTrue();
  }
}

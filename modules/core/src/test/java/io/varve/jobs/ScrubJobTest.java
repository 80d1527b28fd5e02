package io.varve.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.varve.checkpoint.CheckpointFixture;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.status.StorageStats;
import io.varve.model.status.StoreState;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.StoreCommits;
import io.varve.storage.BitRot;
import io.varve.store.StoreManager;
import io.varve.store.TestSessions;
import io.varve.txn.ReadPoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link ScrubJob}, and for what a store does about the damage that is found. */
@Timeout(120)
@SuppressWarnings("NullAway.Init") // each test opens a store with its own settings
final class ScrubJobTest {
  private static final Duration INTERVAL = Duration.ofHours(6);
  private static final int KEYS = 200;
  private static final long SLOW = 64 << 10;
  private static final long FAST = 1 << 30;

  @TempDir private Path directory;

  private final ManualClock clock = new ManualClock(1_764_000_000_000L);
  private final CheckpointFixture.Engine engine = new CheckpointFixture.Engine();
  private final Random random = new Random(1);

  private StoreManager sessions;
  private CheckpointService checkpoints;

  private void open(Durability durability) {
    sessions =
        TestSessions.open(
            () -> engine.open(directory.resolve("db")),
            MvccSettings.defaults(directory).with(durability));
    checkpoints =
        new CheckpointService(
            sessions::store,
            new CheckpointSettings(directory, directory.resolve("checkpoints"), "1"),
            engine,
            clock,
            () -> StoreId.of(2));
  }

  @AfterEach
  void close() {
    sessions.close();
  }

  private ScrubJob job(long bytesPerSecond) {
    var settings = new ScrubJob.Settings(INTERVAL, bytesPerSecond, directory.resolve("db/SCRUB"));
    return new ScrubJob(sessions, checkpoints::scrubTasks, settings, clock);
  }

  private static Key key(int number) {
    return Key.of("k" + (100 + number));
  }

  /** Writes all keys in one commit, and flushes them to a file, which it returns. */
  private Path flushKeys() {
    Write[] writes = new Write[KEYS];
    for (int i = 0; i < KEYS; i++) {
      byte[] noise = new byte[1000];
      random.nextBytes(noise);
      writes[i] = new Write(key(i), Value.wrap(noise, null));
    }
    var _ = StoreCommits.commit(sessions.store(), writes);
    var _ = sessions.store().flush();
    return directory.resolve("db").resolve(sessions.store().storage().files().getLast().name());
  }

  private long put(String key) {
    return StoreCommits.commit(sessions.store(), new Write(Key.of(key), Value.of("v")));
  }

  private boolean has(Key key) {
    return sessions.transactions().read(ReadPoint.LATEST, view -> view.get(key) != null);
  }

  private void assertStaysReadOnly(Path file) {
    assertThat(sessions.state()).isEqualTo(StoreState.READ_ONLY);
    assertThat(sessions.store().needsReopening()).isFalse();
    assertThat(sessions.stateReason())
        .contains("File " + file.getFileName())
        .doesNotContain(directory.toString());
    assertThat(sessions.reopenings()).isZero();
  }

  @Test
  void emptyStore_isScrubbedOncePerInterval_alsoAcrossRestarts() {
    open(Durability.SYNC_ON_COMMIT);
    ScrubJob job = job(FAST);
    assertThat(job.isDue()).isTrue();

    assertThat(job.runOnce()).isPositive();

    assertThat(job.lastPass()).isEqualTo(clock.instant());
    assertThat(job.failedFiles()).isZero();
    clock.advance(INTERVAL.minusSeconds(1));
    assertThat(job(FAST).isDue()).isFalse();
    clock.advance(Duration.ofSeconds(1));
    assertThat(job(FAST).isDue()).isTrue();
  }

  @Test
  void pass_keepsItsRate_andContinuesAfterEachRestart() {
    open(Durability.SYNC_ON_COMMIT);
    var _ = flushKeys();
    var _ = flushKeys();
    int files = sessions.store().integrity().scrubTasks().size();

    for (int i = 0; i < files; i++) {
      ScrubJob job = job(SLOW);
      assertThat(job.isDue()).isTrue();
      assertThat(job.lastPass()).isEqualTo(Instant.EPOCH);
      long bytes = job.runOnce();
      clock.advance(Duration.ofSeconds(bytes).dividedBy(SLOW).minusMillis(2));
      assertThat(job.isDue()).as("after %s bytes", bytes).isFalse();
    }

    assertThat(job(SLOW).lastPass()).isAfter(Instant.EPOCH);
  }

  @ParameterizedTest
  @EnumSource
  void damagedSst_makesTheStoreReadOnly_untilAnIntactCopyIsInPlace(Durability durability)
      throws IOException {
    open(durability);
    Path file = flushKeys();
    put("unflushed");
    long middle = Files.size(file) / 2;
    BitRot.flipBit(file, middle);

    var _ = job(FAST).runOnce();
    assertThat(sessions.store().integrity().stopIfDamaged()).isTrue();

    assertStaysReadOnly(file);
    assertThat(has(key(0))).isTrue();
    assertThatCode(() -> sessions.store().keyCounter().newest(1)).doesNotThrowAnyException();
    sessions.close();
    open(durability);
    assertStaysReadOnly(file);

    sessions.close();
    BitRot.flipBit(file, middle);
    open(durability);
    assertThat(has(Key.of("unflushed"))).isTrue();
    assertThat(put("after")).isPositive();
    assertThat(directory.resolve("db/DAMAGED")).doesNotExist();
  }

  @Test
  void damageFoundByCompaction_keepsTheStoreReadOnlyUntilARestore() throws IOException {
    open(Durability.SYNC_ON_COMMIT);
    put("in the checkpoint");
    String checkpoint = checkpoints.create(CheckpointOrigin.MANUAL).id();
    Path file = flushKeys();
    BitRot.flipBit(file, Files.size(file) / 2);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              StorageStats engine = sessions.store().status().engine();
              if (engine.compactions().level0Files() < 4) { // then a compaction is due
                var _ = flushKeys();
              }
              return engine.backgroundErrors() > 0;
            });

    sessions.store().engineFailed();

    await().until(() -> !sessions.store().needsReopening());
    assertStaysReadOnly(file);
    sessions.close();
    open(Durability.SYNC_ON_COMMIT);
    assertStaysReadOnly(file);
    var _ = checkpoints.restore(checkpoint, () -> {}, sessions::whileClosed);
    assertThat(has(Key.of("in the checkpoint"))).isTrue();
    assertThat(put("after")).isPositive();
  }

  @Test
  void damagedManifest_isFoundBeforeAReopeningEndsTheReads() throws IOException {
    open(Durability.SYNC_ON_COMMIT);
    var _ = flushKeys();
    Path manifest = directory.resolve("db/" + sessions.store().storage().files().getFirst().name());
    BitRot.flipBit(manifest, Files.size(manifest) / 2);

    sessions.store().engineFailed();

    await().until(() -> !sessions.store().needsReopening());
    assertStaysReadOnly(manifest);
    assertThat(has(key(0))).isTrue();
  }

  /** The header, and the first record. */
  @ParameterizedTest
  @ValueSource(ints = {40, 4096 + 40})
  void damagedLog_isFlushedAndReported_andWritesContinue(int position) throws IOException {
    open(Durability.SYNC_ON_COMMIT);
    long revision = put("unflushed");
    try (Stream<Path> files = Files.walk(directory.resolve("log"))) {
      BitRot.flipBit(
          files.filter(file -> file.toString().endsWith(".log")).findAny().orElseThrow(), position);
    }
    ScrubJob job = job(FAST);

    var _ = job.runOnce();

    assertThat(job.failedFiles()).isOne();
    assertThat(sessions.store().status().revisions().flushed().value()).isEqualTo(revision);
    assertThat(sessions.store().integrity().stopIfDamaged()).isFalse();
    assertThat(put("after")).isPositive();
  }

  @Test
  void damagedCheckpoint_isCounted_andWritesContinue() throws IOException {
    open(Durability.SYNC_ON_COMMIT);
    Path file = flushKeys();
    String id = checkpoints.create(CheckpointOrigin.MANUAL).id();
    var _ = flushKeys();
    sessions.store().compaction().compact();
    var _ = job(FAST).runOnce();
    assertThat(checkpoints.verifyFailures()).isZero();
    BitRot.flipBit(directory.resolve("checkpoints/" + id + "/db/" + file.getFileName()), 5_000);

    var _ = job(FAST).runOnce();

    assertThat(checkpoints.verifyFailures()).isOne();
    assertThat(sessions.store().integrity().stopIfDamaged()).isFalse();
  }

  @Test
  void filesDeletedDuringAPass_areNotReportedAsDamaged() {
    open(Durability.SYNC_ON_COMMIT);
    var _ = flushKeys();
    var _ = flushKeys();
    String id = checkpoints.create(CheckpointOrigin.MANUAL).id();
    ScrubJob job = job(SLOW);
    var _ = job.runOnce();

    checkpoints.delete(id);
    sessions.store().compaction().compact();
    while (job.lastPass().equals(Instant.EPOCH)) {
      var _ = job.runOnce();
    }

    assertThat(job.failedFiles()).isZero();
    assertThat(checkpoints.verifyFailures()).isZero();
    assertThat(sessions.store().integrity().damage()).isNull();
  }
}

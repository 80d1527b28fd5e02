package io.varve.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.checkpoint.CheckpointFixture;
import io.varve.clock.StoreClock;
import io.varve.log.LargeWrites;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.StoreException;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.StateDigest;
import io.varve.storage.StorageFile;
import io.varve.testing.LogLines;
import io.varve.testing.TestSize;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ContinuousBackupTest {
  @AutoClose private final LogLines output = new LogLines(ContinuousBackup.class);
  @TempDir Path temp;

  private final ManualClock clock = new ManualClock(1_800_000_000_000L);
  private BackupFixture source;
  private BackupFixture target;

  @BeforeEach
  void createStores() {
    source = new BackupFixture(temp.resolve("source"), temp.resolve("bucket"), clock);
    target = new BackupFixture(temp.resolve("target"), temp.resolve("bucket"), clock);
  }

  @AfterEach
  void closeStores() {
    source.close();
    target.close();
  }

  private static void fail(String call, String path) {
    throw BackupErrors.unavailable(
        "file:bucket", "The test has cut it off at " + call + " " + path + ".");
  }

  private void assertNewestIsRestored() {
    target.restore(source.location().ofStore(source.store().storeId()), source.store().visible());
    assertThat(target.digest()).isEqualTo(source.digest());
  }

  @Test
  void nodeThatHasRestored_uploadsItsMarksOnce_afterTheCheckpointOfAnotherLeader()
      throws IOException {
    source.start();
    source.upload();
    target.restore(source.location(), null);
    Path marks = target.directory.resolve("db/RESTORED");
    Path hidden = Files.move(marks, temp.resolve("RESTORED"));
    target.upload(); // as a leader that has copied the store, and so lacks the file
    target.close();
    Files.move(hidden, marks);
    target.leadership = _ -> false;
    target.created.clear();

    target.start();
    target.upload();
    target.upload();

    assertThat(target.created)
        .containsExactly(target.store().storeId() + "/restored/" + Files.readString(marks).strip());
  }

  @Test
  void largeCommit_isUploadedOnce_comparedAfterARestart_andRestored() {
    source.start();
    source.upload();
    var large = LargeWrites.of("large/", 2_500, LogObject.MAX_HEAP_BYTES / 2_000);
    var _ = StoreCommits.commit(source.store(), null, WriteSet.of(large));
    source.upload();
    source.kill();
    source.start();
    var _ = source.put("after", "the restart");
    source.upload();

    assertThat(source.backup().age()).isEqualTo(Duration.ofMillis(1));
    assertThat(source.created).doesNotHaveDuplicates();
    assertNewestIsRestored();
  }

  @Test
  void backupOfAnIdleStore_staysCurrentWithOneHeartbeatObject() {
    source.start();
    source.upload();

    for (int i = 0; i < 5; i++) {
      source.upload();
      assertThat(source.backup().age()).isEqualTo(Duration.ofMillis(1));
    }

    Instant createdAt = source.location().list().getFirst().checkpoints().getFirst().createdAt();
    assertThat(source.backup().checkpointAge())
        .isEqualTo(Duration.between(createdAt, clock.instant()))
        .isGreaterThan(source.backup().age());
    assertThat(source.objects("log")).hasSize(1);
    assertThat(source.objects("checkpoints")).hasSize(1);
    target.restore(source.location(), clock.instant().minusSeconds(2));
    assertThat(target.digest().keys()).isZero();
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void round_uploadsEveryAcknowledgedCommit(Durability durability) {
    source.durability = durability;
    source.start();
    source.upload();
    long last = source.put("a", "1");

    source.upload();

    assertThat(source.store().durable().value()).isEqualTo(last);
    assertNewestIsRestored();
  }

  @Test
  void clockThatWasAhead_neitherRepeatsCheckpointsNorHidesAnOutage() {
    source.start();
    var _ = source.put("a", "1");
    source.upload();
    clock.advance(Duration.ofDays(-1));

    for (int i = 0; i < 3; i++) {
      source.upload();
    }
    assertThat(source.created).filteredOn(path -> path.contains("/checkpoints/")).hasSize(2);
    source.onCall = ContinuousBackupTest::fail;
    clock.advance(Duration.ofMinutes(10));
    source.upload();

    assertThat(source.backup().age()).isGreaterThan(Duration.ofMinutes(10));
  }

  @Test
  void emptyStoreBesideAnotherBackup_logsAWarning() {
    source.start();
    source.upload();
    assertThat(output.text()).doesNotContain("begins its backup beside");

    target.start();
    target.upload();

    assertThat(output.text()).contains("begins its backup beside [" + source.store().storeId());
  }

  @Test
  void firstCheckpointAfterARestore_waitsForTheLogThatContinuesIt() {
    source.start();
    source.backup().uploadLog(); // a checkpoint of the first store is due
    source.replaceStore();
    source.onCall = once("created", "/files/", () -> source.put("during", "the upload"));

    source.backup().uploadCheckpointIfDue();
    source.upload();

    assertThat(source.catalog().ranges())
        .singleElement()
        .extracting(BackupCatalog.Range::toRevision)
        .isEqualTo(source.store().visible().value());
  }

  @Test
  void largeLog_isSplitIntoObjects() {
    source.start();
    source.upload();
    for (int i = 0; i < 5; i++) {
      var _ = source.put("k" + i, "x".repeat(LogUploader.OBJECT_BYTES / 2));
    }

    source.upload();

    assertThat(source.objects("log")).hasSize(3);
    assertNewestIsRestored();
  }

  @Test
  void file_isUploadedOnce_alsoAfterAFailureAndARestart() {
    source.start();
    var _ = source.put("a", "1");
    source.onCall =
        (call, path) -> {
          if (call.equals("create") && path.contains("/checkpoints/")) {
            fail(call, path);
          }
        };
    source.upload();
    assertThat(source.catalog().ranges()).isEmpty();
    assertThat(source.checkpointSettings().uploadDirectory()).doesNotExist();
    source.onCall = (_, _) -> {};
    source.close();
    source.start();

    for (int i = 0; i < 3; i++) {
      var _ = source.put("b", "" + i);
      source.upload();
      clock.advance(BackupFixture.INTERVAL);
    }

    assertThat(source.objects("checkpoints")).hasSize(3);
    assertThat(source.created).doesNotHaveDuplicates();
    assertNewestIsRestored();
  }

  @Test
  void corruptSstFile_isNotBackedUp() throws IOException {
    source.start();
    var _ = source.put("a", "value".repeat(100));
    var _ = source.store().flush();
    StorageFile sst = source.store().storage().files().getLast();
    try (var file =
        new RandomAccessFile(source.directory.resolve("db").resolve(sst.name()).toFile(), "rw")) {
      file.seek(10);
      file.writeInt(0x55555555);
    }

    source.upload();

    assertThat(source.objects("checkpoints")).isEmpty();
    assertThat(source.store().integrity().damage()).isNotNull();
  }

  @Test
  void outage_keepsTheLogThroughARestartAndAManualPrune() {
    source.start();
    source.upload();
    source.onCall = ContinuousBackupTest::fail;
    writeSegments();
    source.close();
    source.start();
    source.upload();
    source.prune();
    assertThat(source.backup().error()).contains("cut it off");
    assertThat(source.backup().age()).isGreaterThan(Duration.ofMinutes(9));
    source.onCall = (_, _) -> {};

    source.upload();

    assertThat(source.backup().error()).isNull();
    assertThat(source.backup().counters().gaps()).isZero();
    assertThat(source.catalog().ranges()).hasSize(1);
    assertNewestIsRestored();
    writeSegments();
    source.upload();
    source.prune();
    assertThat(source.store().commitReader().base()).as("what is uploaded may go").isPositive();
  }

  private void writeSegments() {
    for (int i = 0; i < 30; i++) {
      var _ = source.put("k" + i % 3, "x".repeat(4000));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void outage_exceedingTheLogLimitOrDiskSpace_recordsAGapAndUploadsACheckpoint(
      boolean isDiskShort) {
    source.maxLogBytes = isDiskShort ? 1 << 30 : 32 << 10;
    source.start();
    long before = source.put("a", "1");
    source.upload();
    source.onCall = ContinuousBackupTest::fail;
    source.upload();
    source.backup().setDiskState(isDiskShort, false);
    writeSegments();
    source.prune();
    source.onCall = (_, _) -> {};

    source.backup().uploadLog();
    target.restore(source.location(), null);
    assertThat(target.store().visible().value()).isEqualTo(before);
    source.upload();

    assertThat(source.backup().counters().gaps()).isOne();
    assertThat(source.objects("gaps")).hasSize(1);
    assertThat(source.catalog().ranges()).hasSize(2);
    assertThatThrownBy(() -> target.restore(source.location(), before + 5))
        .hasMessageContaining("does not cover revision");
    assertNewestIsRestored();
  }

  @Test
  void diskAlarm_dropsTheCheckpoint_andAllowsCheckpointsOnlyUntilTheBackupIsRestorable() {
    source.start();
    source.onCall =
        once(
            "created",
            "/files/",
            () -> {
              source.backup().setDiskState(true, true);
              assertThat(source.checkpointSettings().uploadDirectory()).doesNotExist();
            });
    source.upload();
    assertThat(source.objects("files")).hasSize(1);
    var _ = source.put("a", "1");

    source.upload();
    clock.advance(BackupFixture.INTERVAL);
    source.upload();

    assertThat(source.objects("checkpoints")).hasSize(1);
    assertNewestIsRestored();
  }

  @Test
  void checkpointThatStallsDuringADiskAlarm_isDropped() {
    source.start();
    source.backup().setDiskState(true, true);
    source.onCall =
        once(
            "create",
            "/files/",
            () -> {
              source.backup().setDiskState(true, true);
              assertThat(source.checkpointSettings().uploadDirectory()).exists();
              clock.advance(Duration.ofMinutes(2));
              source.backup().setDiskState(true, true);
            });

    source.upload();

    assertThat(source.backup().error()).contains("dropped");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void diskAlarm_trimsOnlyUploadedLog_unlessTheUploadStalls(boolean stalls) {
    source.start();
    source.upload();
    writeSegments();
    var _ = source.store().flush();
    source.backup().setDiskState(true, true);
    clock.advance(Duration.ofSeconds(stalls ? 11 : 9));
    source.backup().setDiskState(true, true);

    var _ = source.store().prune(PruneRequest.reclaimingSpace(Duration.ofSeconds(10)));
    source.upload();

    assertThat(source.backup().counters().gaps()).isEqualTo(stalls ? 1 : 0);
    assertNewestIsRestored();
  }

  @Test
  void deletedLogObject_isNoticed_andACheckpointFollows() throws IOException {
    source.start();
    for (int i = 0; i < 4; i++) {
      var _ = source.put("a", "" + i);
      source.upload();
    }
    Files.delete(source.objects("log").get(1));

    for (int i = 0; i < LogUploader.ROUNDS_PER_FULL_LISTING; i++) {
      source.upload();
    }

    target.restore(source.location(), null);
    assertThat(target.digest()).isEqualTo(source.digest());
  }

  @Test
  void catchUp_returnsWhetherTheBackupIsComplete_andThrowsIfUploadsFail() {
    source.start();
    assertThat(source.backup().catchUp()).isFalse();
    source.upload();
    long last = source.put("a", "1");
    source.onCall = once("create", "/log/", () -> fail("create", "log"));

    assertThatThrownBy(source.backup()::catchUp)
        .hasMessageContainingAll("cannot restore revision " + last, "cut it off", "--force");

    assertThat(source.backup().catchUp()).isTrue();
    assertNewestIsRestored();
  }

  /** Starts {@code target} on a copy of the disk of {@code source}. */
  private void startCopy() {
    source.close();
    CheckpointFixture.copy(source.directory, target.directory);
    source.start();
    target.start();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void backupOfADivergedCopy_stopsAndWritesNothing(int commits) {
    source.start();
    var _ = source.put("a", "1");
    source.upload();
    startCopy();
    var _ = source.put("a", "2");
    source.upload();
    for (int i = 0; i < commits; i++) {
      var _ = target.put("a", "other");
    }

    target.upload();

    assertThat(target.backup().isStopped()).isTrue();
    assertThat(target.backup().error()).contains("other content");
    assertThat(target.created).isEmpty();
  }

  @Test
  void concurrentBackupsOfDivergedCopies_bothStop_andRestoreRefusesTheFork() {
    source.start();
    long common = source.put("a", "1");
    source.upload();
    startCopy();
    var _ = source.put("a", "2");
    var _ = target.put("a", "other");
    source.onCall = once("create", "/log/", target::upload);

    source.upload();
    source.upload();
    target.upload();

    assertThat(source.backup().isStopped()).isTrue();
    assertThat(target.backup().isStopped()).isTrue();
    assertThatThrownBy(() -> target.restore(source.location(), null))
        .hasMessageContaining("two histories");
    target.restore(source.location(), common);
    assertThat(target.store().visible().value()).isEqualTo(common);
  }

  private static BiConsumer<String, String> once(String wanted, String directory, Runnable action) {
    AtomicBoolean isDone = new AtomicBoolean();
    return (call, path) -> {
      if (call.equals(wanted) && path.contains(directory) && !isDone.getAndSet(true)) {
        action.run();
      }
    };
  }

  @Test
  void lateUploadOfADeposedLeader_overlapsHarmlessly() {
    source.start();
    source.upload();
    var _ = source.put("a", "1");
    startCopy();
    source.onCall =
        once(
            "create",
            "/log/",
            () -> {
              source.leadership = _ -> false;
              var _ = target.put("a", "2");
              target.upload();
            });

    source.upload();
    int written = source.created.size();
    clock.advance(BackupFixture.INTERVAL);
    source.upload();
    var _ = target.put("a", "3");
    target.backup().uploadLog();

    assertThat(source.created).hasSize(written);
    assertThat(source.backup().error()).isNull();
    assertThat(target.backup().error()).isNull();
    source.restore(source.location(), null);
    assertThat(source.digest()).isEqualTo(target.digest());
  }

  @Test
  void retention_keepsExactlyWhatItsWindowNeeds() {
    source.start();
    Map<Instant, StateDigest> states = new LinkedHashMap<>();
    for (int hour = 0; hour < 14; hour++) {
      var _ = source.put("k" + hour % 4, "" + hour);
      source.store().compaction().compact();
      source.upload();
      states.put(clock.instant().plusSeconds(1), source.digest());
      clock.advance(BackupFixture.INTERVAL);
    }

    BackupCatalog catalog = source.catalog();
    assertThat(catalog.checkpoints()).hasSize(11);
    assertThat(catalog.log())
        .allMatch(object -> object.last() >= catalog.checkpoints().getFirst().revision());
    var objects = new DirectoryObjectStore(source.bucket);
    assertThat(objects.list(catalog.storeId() + "/files", "").keySet())
        .containsExactlyInAnyOrderElementsOf(
            catalog.checkpoints().stream()
                .flatMap(
                    kept ->
                        BackupManifest.read(objects, catalog.storeId(), kept, "checkpoints")
                            .files()
                            .stream())
                .map(BackupManifest.File::sha256)
                .collect(Collectors.toSet()));
    Instant oldest = List.copyOf(states.keySet()).get(3);
    target.restore(source.location(), oldest);
    assertThat(target.digest()).isEqualTo(states.get(oldest));
  }

  @Test
  void retention_afterAStartWithAClockFarAhead_waitsForADay() {
    source.start();
    for (int hour = 0; hour < 4; hour++) {
      clock.advance(BackupFixture.INTERVAL);
      var _ = source.put("k", "" + hour);
      source.upload();
    }
    BackupCheckpoint oldest = source.catalog().checkpoints().getFirst();
    LongSupplier nanoTime = () -> Duration.ofMillis(clock.millis()).toNanos();
    new StoreClock(clock, nanoTime, source.directory).noteRunning();
    source.close();
    clock.advance(Duration.ofDays(365));

    source.start(new StoreClock(clock, nanoTime, source.directory));
    source.upload();
    assertThat(source.catalog().checkpoints()).contains(oldest);

    clock.advance(Duration.ofDays(1));
    source.upload();
    assertThat(source.catalog().checkpoints()).doesNotContain(oldest);
  }

  @Test
  void retentionOnAnotherNode_keepsTheFilesOfARunningUpload() {
    source.start();
    source.upload();
    var _ = source.put("a", "1");
    clock.advance(BackupFixture.INTERVAL);
    var retention = retentionOfTheNewest();
    source.onCall =
        once(
            "create",
            "/checkpoints/",
            () -> assertThat(retention.apply(clock.instant(), () -> true)).isTrue());

    source.upload();

    assertThat(source.location().verify(_ -> {}).getFirst().checkpoints()).hasSize(2);
    assertNewestIsRestored();
  }

  private void uploadFourCheckpoints() {
    source.start();
    for (int hour = 0; hour < 4; hour++) {
      var _ = source.put("k", "" + hour);
      source.upload();
      clock.advance(BackupFixture.INTERVAL);
    }
  }

  private BackupRetention retentionOfTheNewest() {
    return new BackupRetention(
        new DirectoryObjectStore(source.bucket), source.store().storeId(), Duration.ZERO);
  }

  @Test
  void retention_stoppedAtAnyStep_leavesAnIntactBackup() {
    uploadFourCheckpoints();

    // Each run gets one step further than the run before.
    boolean isDone = false;
    for (int steps = 1; !isDone; steps++) {
      var left = new AtomicInteger(steps);
      isDone =
          retentionOfTheNewest()
              .apply(
                  clock.instant(),
                  () -> !source.location().verify(_ -> {}).isEmpty() && left.getAndDecrement() > 0);
    }

    assertThat(source.location().verify(_ -> {}).getFirst().checkpoints()).hasSize(1);
    assertThat(source.objects("expired")).isEmpty();
  }

  @Test
  void retention_onAStorageThatRefusesWrites_freesSpace() {
    uploadFourCheckpoints();
    source.onCall =
        (call, path) -> {
          if (call.equals("create")) {
            fail(call, path);
          }
        };

    new BackupRetention(source.new ObservedObjects(), source.store().storeId(), Duration.ZERO)
        .apply(clock.instant(), () -> true);

    assertThat(source.location().verify(_ -> {}).getFirst().checkpoints()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void retention_afterAnUploadStoppedBetweenItsManifests_leavesAnIntactBackup(int daysLater) {
    source.start();
    source.upload();
    var _ = source.put("a", "1");
    clock.advance(BackupFixture.INTERVAL);
    source.onCall = once("create", "/copies/", () -> fail("create", "the copy"));
    source.upload();
    clock.advance(Duration.ofDays(daysLater));

    retentionOfAWeek().apply(clock.instant(), () -> true);

    assertThat(source.objects("copies")).hasSize(1);
    assertThat(source.location().verify(_ -> {}).getFirst().checkpoints()).hasSize(2);
  }

  private BackupRetention retentionOfAWeek() {
    return new BackupRetention(
        new DirectoryObjectStore(source.bucket), source.store().storeId(), Duration.ofDays(7));
  }

  /** Leaves the mark of an upload or a deletion that has stopped while both manifests exist. */
  private Path markTheOnlyCheckpoint(String mark) throws IOException {
    source.start();
    source.upload();
    Path copy = source.objects("copies").getFirst();
    Path marks =
        Files.createDirectories(source.bucket.resolve(source.store().storeId() + "/" + mark));
    Files.copy(copy, marks.resolve(copy.getFileName()));
    return copy;
  }

  @ParameterizedTest
  @ValueSource(strings = {"uploads", "expired"})
  void verify_changedCopyOfAMarkedCheckpoint_isDamage(String mark) throws IOException {
    Files.writeString(markTheOnlyCheckpoint(mark), "changed");

    assertThatThrownBy(() -> source.location().verify(_ -> {}))
        .hasMessageContainingAll("/copies/", "was cut or changed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"uploads", "expired"})
  void retention_removesTheMarkOfAKeptCheckpoint_soThatALostCopyIsDamage(String mark)
      throws IOException {
    Path copy = markTheOnlyCheckpoint(mark);

    retentionOfAWeek().apply(clock.instant(), () -> true);
    Files.delete(copy);

    assertThatThrownBy(() -> source.location().verify(_ -> {}))
        .hasMessageContainingAll("/copies/", "is missing");
  }

  @Test
  void refusedDeletes_doNotStopTheBackup_andAnIdleStoreAddsFewObjects() {
    source.start();
    source.onCall =
        (call, path) -> {
          if (call.equals("delete")) {
            fail(call, path);
          }
        };
    for (int hour = 0; hour < 13; hour++) {
      var _ = source.put("a", "" + hour);
      source.upload();
      source.upload();
      clock.advance(BackupFixture.INTERVAL);
    }
    var _ = source.put("a", "last");
    source.upload();
    int before = source.objects("log").size();
    for (int round = 0; round < 300; round++) {
      source.upload();
    }

    assertThat(source.backup().error()).isNull();
    assertThat(source.backup().retentionError()).contains("Old objects cannot be deleted");
    assertThat(source.backup().age()).isEqualTo(Duration.ofMillis(1));
    assertThat(source.objects("checkpoints")).hasSize(14);
    assertThat(source.objects("log")).hasSizeBetween(before + 1, before + 50);
    assertThat(source.location().verify(_ -> {}).getFirst().ranges()).hasSize(1);
    assertNewestIsRestored();
  }

  @Test
  void emptiedBucket_isFilledAgain() throws IOException {
    source.start();
    var _ = source.put("a", "1");
    source.upload();
    var _ = source.put("a", "2");
    source.upload();
    FileUtils.deleteDirectory(source.bucket.resolve(source.store().storeId().toString()).toFile());

    try (var output = new LogLines(LogUploader.class)) {
      source.upload();
      assertThat(output.text()).contains(source.store().storeId() + " have disappeared");
    }

    assertNewestIsRestored();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unmountedDirectory_failsTheBackupUntilItIsMountedAgain(boolean restarts) throws IOException {
    Path volume = backUpAndUnmount();
    if (restarts) {
      source.kill();
      source.start();
    }

    source.upload();

    assertThat(source.backup().error()).contains("Mount its volume again");
    assertThat(source.bucket).isEmptyDirectory();
    Files.delete(source.bucket);
    Files.move(volume, source.bucket);
    source.upload();
    assertThat(source.backup().error()).isNull();
    assertNewestIsRestored();
  }

  @Test
  void replacedVolume_getsANewBackupOnceItHasTheMarker() throws IOException {
    var _ = backUpAndUnmount();
    source.upload();
    Path marker = source.bucket.resolve(".varve");
    assertThat(source.backup().error()).contains("mkdir -p " + marker);

    Files.createDirectory(marker);
    source.upload();

    assertThat(source.backup().error()).isNull();
    assertNewestIsRestored();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unmount_thatUncoversAnOlderBackup_failsTheBackup(boolean restarts) throws IOException {
    Path beneathTheMountPoint = backUpAndUnmount();
    Path marker = Files.createDirectory(source.bucket.resolve(".varve"));
    source.upload();
    assertThat(source.backup().error()).isNull();
    FileUtils.deleteDirectory(source.bucket.toFile());
    Files.move(beneathTheMountPoint, source.bucket);
    if (restarts) {
      source.kill();
      source.start();
    }

    source.upload();

    assertThat(source.backup().error())
        .contains("Mount its volume again", "delete what is in " + marker);
    FileUtils.cleanDirectory(marker.toFile());
    source.upload();
    assertThat(source.backup().error()).isNull();
    assertNewestIsRestored();
  }

  @Test
  void newVolume_thatAnotherNodeHasAccepted_isAccepted() throws IOException {
    var _ = backUpAndUnmount();
    Files.createDirectory(source.bucket.resolve(".varve"));
    Path otherNodesFile = source.directory.resolveSibling("known-to-another-node");
    try (var otherNode = source.location().connectCheckingMount(otherNodesFile, clock)) {
      var _ = otherNode.directories();
    }

    source.upload();

    assertThat(source.backup().error()).isNull();
    assertNewestIsRestored();
  }

  @Test
  void otherDirectory_needsNoMarker_andTheFirstDirectoryStaysKnown() throws IOException {
    var _ = backUpAndUnmount();
    source.close();

    try (var moved = new BackupFixture(source.directory, source.bucket.resolve("new"), clock)) {
      moved.start();
      moved.upload();
      assertThat(moved.backup().catchUp()).isTrue();
    }

    source.start();
    source.upload();
    assertThat(source.backup().error()).contains("Mount its volume again");
  }

  /** Leaves an empty mount point and a commit to upload. Returns where the backup now is. */
  private Path backUpAndUnmount() throws IOException {
    source.start();
    var _ = source.put("a", "1");
    source.upload();
    Path volume = Files.move(source.bucket, source.bucket.resolveSibling("volume"));
    Files.createDirectory(source.bucket);
    var _ = source.put("a", "2");
    return volume;
  }

  /** Run more with {@code -Dvarve.backup.seeds=100}. */
  static LongStream seeds() {
    return LongStream.range(0, TestSize.of("varve.backup.seeds", 1, 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("seeded")
  void randomFaults_everyCoveredMomentIsRestoredExactly(long seed) {
    Random random = new Random(seed);
    source.durability = List.of(Durability.values()).get((int) (seed % 3));
    source.start();
    source.upload();
    NavigableMap<Long, StateDigest> byRevision = new TreeMap<>(Map.of(0L, source.digest()));
    NavigableMap<Instant, Long> byTime = new TreeMap<>(Map.of(Instant.EPOCH, 0L));
    source.onCall =
        (call, path) -> {
          if (random.nextInt(15) == 0) {
            fail(call, path);
          }
        };
    for (int step = 0; step < 150; step++) {
      takeRandomStep(random);
      byRevision.put(source.store().visible().value(), source.digest());
      byTime.put(clock.instant(), source.store().visible().value());
    }
    source.onCall = (_, _) -> {};
    source.upload();

    assertThat(source.backup().isStopped()).isFalse();
    assertThat(source.catalog().ranges()).hasSize(1);
    for (int i = 0; i < 6; i++) {
      FileUtils.deleteQuietly(
          target.directory.resolve("db/RESTORED").toFile()); // a target may come twice
      Instant time = List.copyOf(byTime.keySet()).get(1 + random.nextInt(byTime.size() - 1));
      long revision = Objects.requireNonNull(byTime.get(time));
      try {
        target.restore(source.location(), i % 2 == 0 ? revision : time);
        assertThat(target.store().visible().value()).isEqualTo(revision);
        assertThat(target.digest()).isEqualTo(byRevision.get(revision));
      } catch (StoreException e) {
        assertThat(e).hasMessageContaining("lost its state");
        assertThat(source.store().status().revisions().lost()).isNotEmpty();
      }
    }
  }

  private void takeRandomStep(Random random) {
    clock.advance(Duration.ofMillis(1 + random.nextInt(200_000)));
    Key key = Key.of("k" + random.nextInt(20));
    switch (random.nextInt(16)) {
      case 0, 1, 2 -> source.upload();
      case 3 -> source.prune();
      case 4 -> {
        source.kill();
        clock.advance(Duration.ofSeconds(1));
        source.start();
        clock.advance(Duration.ofSeconds(1));
      }
      case 5 -> StoreCommits.deleteRange(source.store(), KeyRange.prefix(Key.of("k1")));
      case 6 ->
          source
              .store()
              .holds()
              .add(StoreId.of(random.nextLong()).text(), null, Duration.ofDays(1), null);
      case 7 -> StoreCommits.commit(source.store(), new Write(key, null));
      case 8 ->
          StoreCommits.commit(
              source.store(), new Write(key, Value.of("brief").expiringAt(clock.millis() + 5000)));
      default ->
          StoreCommits.commit(
              source.store(), new Write(key, Value.of("v".repeat(random.nextInt(2000)))));
    }
  }
}

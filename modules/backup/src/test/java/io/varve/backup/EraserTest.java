package io.varve.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.awaitility.Awaitility.await;

import io.varve.Secret;
import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.Erasure;
import io.varve.model.history.TagName;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.holds.Tags;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Erasures in the files of one store, beside its continuous backup. */
@NullMarked
final class EraserTest {
  private static final Key KEY = Key.of("secrets/stripe");
  private static final String ERASED = "their values were erased: secrets/stripe.";
  private static final String MAY_BE_BACK = "erased values and jobs may be back";

  private final ManualClock clock = new ManualClock(1_800_000_000_000L);
  private final Secret secret = Secret.random();
  private final Path temp;
  private final BackupFixture source;

  EraserTest(@TempDir Path temp) {
    this.temp = temp;
    source = new BackupFixture(temp.resolve("source"), temp.resolve("bucket"), clock);
  }

  @AfterEach
  void close() {
    source.close();
  }

  /** Returns the revision of the secret, which has versions before and after it. */
  private long leakAndRotate() {
    source.start();
    source.upload();
    var _ = source.put("other", "old");
    var _ = source.store().holds().add("00000000000000aa", null, Duration.ofDays(1), null);
    var _ = source.put(KEY.toString(), "older");
    long leaked = source.put(KEY.toString(), secret.text());
    var _ = source.store().holds().add("00000000000000bb", null, Duration.ofDays(1), null);
    var _ = source.store().flush();
    var _ = source.put(KEY.toString(), "rotated");
    var _ = source.put("other", "new");
    return leaked;
  }

  private List<Erasure.Obstacle> advance(BackupFixture node) {
    return node.store().eraser().advance((content, _) -> content);
  }

  private void finish(BackupFixture node, Erasure erasure) {
    await()
        .atMost(Duration.ofSeconds(30))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(
            () -> {
              node.upload();
              return advance(node).isEmpty()
                  && node.store().eraser().erasedTo() >= erasure.revision();
            });
  }

  @ParameterizedTest
  @EnumSource(Durability.class)
  void erasure_waitsForAHoldAndTheBackup_outlastsAKill_andLeavesNoCopy(Durability durability)
      throws IOException {
    source.durability = durability;
    long leaked = leakAndRotate();
    Erasure erasure = source.store().eraser().order(KeyRange.single(KEY)).erasure();
    assertThat(advance(source)).map(Erasure.Obstacle::name).contains("00000000000000bb");
    source.store().holds().release("00000000000000bb");
    assertThat(advance(source))
        .map(Erasure.Obstacle::kind)
        .containsExactly(Erasure.Obstacle.Kind.BACKUP);
    assertThat(secret.filesIn(source.directory)).isNotEmpty();
    source.kill();
    source.start();

    finish(source, erasure);

    assertThat(secret.filesIn(source.directory)).isEmpty();
    assertThat(source.backup().counters().gaps()).isZero();
    try (Snapshot past = source.store().snapshotEvenIfPruned(new Revision(leaked))) {
      assertThatThrownBy(() -> past.get(KEY)).hasMessageContaining("pruned");
      assertThat(past.get(Key.of("other"))).extracting(Entry::value).isEqualTo(Value.of("old"));
    }
  }

  private Erasure eraseBackedUpSecret() {
    var _ = backUpSecret();
    clock.advance(BackupFixture.INTERVAL);
    source.upload();
    rotateAndErase();
    source.upload();
    return source.store().eraser().list().getLast();
  }

  private void assertBackupIsClean(Erasure erasure) throws IOException {
    assertThat(source.backup().obstaclesTo(erasure)).isEmpty();
    assertThat(secret.filesIn(source.bucket)).isEmpty();
    var _ = source.put("after", "the erasure");
    source.upload();
    assertThat(source.location().verify(_ -> {})).hasSize(1);
    assertThat(source.backup().counters().gaps()).isZero();
    try (var target = new BackupFixture(temp.resolve("target"), source.bucket, clock)) {
      var _ = target.restore(source.location(), null);
      assertThat(target.digest()).isEqualTo(source.digest());
    }
  }

  @Test
  void backupOfAnIdleStore_isAnObstacleUntilTheTimeThatItNames() throws IOException {
    Erasure erasure = eraseBackedUpSecret();
    Instant next =
        source.catalog().checkpoints().getLast().createdAt().plus(BackupFixture.INTERVAL);
    Instant end = next.plus(BackupFixture.KEEP_AGE).truncatedTo(ChronoUnit.SECONDS);
    assertThat(source.backup().obstaclesTo(erasure))
        .map(Erasure.Obstacle::detail)
        .singleElement(STRING)
        .contains("until about " + end, "varve.backup.keep-age=0s");

    clock.advance(Duration.between(clock.instant(), next));
    source.upload();
    clock.advance(BackupFixture.KEEP_AGE.minusMinutes(1));
    source.upload();
    assertThat(source.backup().obstaclesTo(erasure)).hasSize(1);
    assertThat(secret.filesIn(source.bucket)).isNotEmpty();
    clock.advance(Duration.ofMinutes(1));
    source.upload();

    assertBackupIsClean(erasure);
  }

  @Test
  void keepAgeOfZero_removesTheDataAtOnce_alsoFromInterruptedUploads() throws IOException {
    var _ = backUpSecret();
    clock.advance(BackupFixture.INTERVAL);
    source.onCall = refuse("create", "/checkpoints/");
    source.upload();
    rotateAndErase();
    Erasure erasure = source.store().eraser().list().getLast();
    Files.writeString(source.bucket.resolve(".tmp/1"), secret.text());
    source.close();

    source.onCall = (_, _) -> {};
    source.keepAge = Duration.ZERO;
    source.start();
    source.upload();
    source.upload();

    assertBackupIsClean(erasure);
  }

  private static BiConsumer<String, String> refuse(String refusedCall, String directory) {
    return (call, path) -> {
      if (call.equals(refusedCall) && path.contains(directory)) {
        throw BackupErrors.unavailable("the bucket", "The test refuses this request.");
      }
    };
  }

  @Test
  void retentionThatStopsAfterTheManifests_isAnObstacle_alsoAfterARestart() throws IOException {
    Erasure erasure = eraseBackedUpSecret();
    source.onCall = refuse("delete", "/files/");
    source.keepAge = Duration.ZERO;
    for (int start = 0; start < 2; start++) {
      source.close();
      source.start();
      IntStream.range(0, 10).forEach(_ -> source.upload());
      assertThat(source.backup().obstaclesTo(erasure))
          .map(Erasure.Obstacle::detail)
          .singleElement(STRING)
          .contains("cannot be deleted", "refuses this request");
    }

    source.onCall = (_, _) -> {};
    clock.advance(Duration.ofMinutes(5));
    source.upload();

    assertThat(source.backup().retentionError()).isNull();
    assertBackupIsClean(erasure);
  }

  @Test
  void backupOfAReplacedStore_isAnObstacleUntilItIsDeleted() throws IOException {
    var _ = backUpSecret();
    String replaced = source.store().storeId().text();
    source.keepAge = Duration.ZERO;
    var _ = source.restore(source.location(), null);
    source.store().holds().list().forEach(hold -> source.store().holds().release(hold.id()));
    rotateAndErase();
    Erasure erasure = source.store().eraser().list().getLast();
    source.upload();
    source.upload();
    assertThat(source.backup().obstaclesTo(erasure))
        .map(Erasure.Obstacle::name)
        .containsExactly(replaced);

    FileUtils.deleteDirectory(source.bucket.resolve(replaced).toFile());
    source.upload();

    assertBackupIsClean(erasure);
  }

  @Test
  void erasure_deletesAFileOfTheLogThatWasToBeReused() throws IOException {
    var _ = leakAndRotate();
    source.store().holds().list().forEach(hold -> source.store().holds().release(hold.id()));
    for (int i = 0; i < 40; i++) {
      var _ = source.put(KEY.toString(), (secret.text() + ' ').repeat(100));
      source.upload();
      source.prune();
    }
    var _ = source.put(KEY.toString(), "rotated");

    finish(source, source.store().eraser().order(KeyRange.single(KEY)).erasure());

    assertThat(secret.filesIn(source.directory)).isEmpty();
  }

  @Test
  void readerThatHasNotPassedTheErasedCommits_getsAnError() {
    var _ = leakAndRotate();
    source.store().holds().release("00000000000000bb");
    try (CommitReader.Reader watch = source.store().commitReader().after(Revision.ZERO)) {
      assertThat(watch.next(1).commits()).hasSize(1);
      Erasure erasure = source.store().eraser().order(KeyRange.single(KEY)).erasure();
      source.upload();
      var _ = advance(source);

      assertThatThrownBy(() -> watch.next(1)).hasMessageContaining("trimmed");
      finish(source, erasure);
    }
  }

  @Test
  void restoreToAfterAnErasure_erasesAgain() throws IOException {
    var _ = leakAndRotate();
    source.store().holds().release("00000000000000bb");
    Erasure erasure = source.store().eraser().order(KeyRange.single(KEY)).erasure();
    finish(source, erasure);

    try (var target = new BackupFixture(temp.resolve("target"), source.bucket, clock)) {
      target.restore(source.location(), null);
      try (Snapshot newest = target.store().snapshot()) {
        assertThat(newest.history(KEY, 9)).as("before the job has run").hasSize(1);
      }
      finish(target, erasure);

      assertThat(secret.filesIn(target.directory)).isEmpty();
      assertThat(target.digest()).isEqualTo(source.digest());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void restoreToBeforeAnErasure_removesExactlyTheErasedVersions(int restores) {
    source.start();
    source.upload();
    var _ = source.put("secrets/later", "current at the erasure");
    var _ = source.put("other", "old");
    long leaked = source.put(KEY.toString(), secret.text());
    var _ = source.put(KEY.toString(), "rotated");
    var _ = source.put("other", "new");
    source.upload();
    source.prune();
    var _ = source.put("secrets/later", "current at the erasure"); // as a renewal does
    finish(source, source.store().eraser().order(KeyRange.prefix(Key.of("secrets/"))).erasure());
    var _ = source.put("secrets/later", "changed, and then pruned");
    source.upload();
    source.prune();
    BackupLocation first = source.location().ofStore(source.store().storeId());

    for (long target = leaked - restores + 1; target <= leaked; target++) {
      var _ = source.restore(first, target);
    }

    assertThat(source.warnings).anyMatch(warning -> warning.contains(ERASED));
    var _ = source.put("written", "afterwards");
    source.kill();
    source.start();
    try (Snapshot now = source.store().snapshot();
        Snapshot held = source.store().snapshotAt(new Revision(leaked))) {
      assertThat(now.scan(KeyRange.ALL, ScanOptions.first(9)).entries())
          .map(entry -> entry.value().utf8())
          .containsExactly("old", "current at the erasure", "afterwards");
      assertThat(now.history(KEY, 9)).isEmpty();
      assertThatThrownBy(() -> held.get(KEY)).hasMessageContaining("erased");
    }
  }

  /** Backs up a secret and a value that stays, and returns the revision of the secret. */
  private long backUpSecret() {
    source.start();
    source.upload();
    var _ = source.put("secrets/spared", "current at the erasure");
    long leaked = source.put(KEY.toString(), secret.text());
    source.upload();
    return leaked;
  }

  private void rotateAndErase() {
    var _ = source.put(KEY.toString(), "rotated");
    finish(source, source.store().eraser().order(KeyRange.prefix(Key.of("secrets/"))).erasure());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreOnAnEmptyDisk_repeatsTheLaterErasuresInTheBackup(boolean isErasedByASuccessor) {
    long leaked = backUpSecret();
    BackupLocation first = source.location().ofStore(source.store().storeId());
    if (isErasedByASuccessor) {
      var _ = source.restore(first, null);
      source.store().holds().list().forEach(hold -> source.store().holds().release(hold.id()));
      source.upload();
    }
    rotateAndErase();

    try (var target = new BackupFixture(temp.resolve("target"), source.bucket, clock)) {
      var _ = target.restore(first, leaked);

      assertThat(target.warnings)
          .anyMatch(warning -> warning.contains(ERASED))
          .noneMatch(warning -> warning.contains("may be back"));
      try (Snapshot now = target.store().snapshot()) {
        assertThat(now.scan(KeyRange.ALL, ScanOptions.first(9)).entries())
            .map(entry -> entry.value().utf8())
            .containsExactly("current at the erasure");
        assertThat(now.history(KEY, 9)).isEmpty();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreOnAnEmptyDisk_repeatsAnErasureInAGap_orWarnsUntilACheckpointFollows(
      boolean hasCheckpoint) {
    source.maxLogBytes = 32 << 10;
    long leaked = backUpSecret();
    var _ = source.put(KEY.toString(), "rotated");
    var _ = source.store().eraser().order(KeyRange.single(KEY));
    for (int i = 0; i < 30; i++) {
      var _ = source.put("large", "x".repeat(4_000));
    }
    source.prune();
    source.backup().uploadLog();
    assertThat(source.backup().counters().gaps()).isOne();
    if (hasCheckpoint) {
      source.upload();
    }

    assertThat(warningsOnAnEmptyDisk(source.location(), leaked))
        .singleElement(STRING)
        .contains(hasCheckpoint ? ERASED : MAY_BE_BACK);
  }

  /** A checkpoint or a backup file takes the same path as this source, which knows no erasure. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restoreOfAnOlderCopy_takesTheErasuresFromTheServersOwnBackup_orWarns(boolean isReachable)
      throws IOException {
    long leaked = backUpSecret();
    Path older = temp.resolve("older");
    FileUtils.copyDirectory(source.bucket.toFile(), older.toFile());
    rotateAndErase();
    Path ownBackup = isReachable ? source.bucket : Files.createFile(temp.resolve("no-directory"));

    try (var target = new BackupFixture(temp.resolve("target"), ownBackup, clock)) {
      var _ = target.restore(BackupLocation.of("file:" + older, null, null), leaked);

      assertThat(target.warnings)
          .filteredOn(warning -> warning.contains(ERASED) || warning.contains(MAY_BE_BACK))
          .singleElement(STRING)
          .contains(isReachable ? ERASED : MAY_BE_BACK);
    }
  }

  @Test
  void erasureThatNoBackupHas_causesAWarning_unlessTheReplacedStoreKnowsIt() {
    long leaked = backUpSecret();
    var _ = source.put(KEY.toString(), "rotated");
    var _ = source.store().eraser().order(KeyRange.single(KEY));
    String noRecord = "no record of the erasures after revision " + leaked;

    try (var target = new BackupFixture(temp.resolve("target"), source.bucket, clock)) {
      var _ = target.restore(source.location(), leaked);
      assertThat(target.warnings).singleElement(STRING).contains(noRecord, "audit log");
    }
    var _ = source.restore(source.location(), leaked);
    assertThat(source.warnings)
        .anyMatch(warning -> warning.contains(ERASED))
        .noneMatch(warning -> warning.contains(noRecord));
  }

  @Test
  void restoreThatGoesBackFromALaterRelease_repeatsItsErasures() {
    long leaked = backUpSecret();
    var _ = source.put(KEY.toString(), "rotated");
    var _ = source.store().eraser().order(KeyRange.single(KEY));
    source.close();
    try (var later =
        RocksDbStorageService.open(RocksDbSettings.defaults(source.directory.resolve("db")))) {
      new StoreFormat(new StoreMeta(later)).raiseTo(StoreFormat.NEWEST + 1);
    }

    var _ = source.restore(source.location(), leaked);

    assertThat(source.warnings).anyMatch(warning -> warning.contains(ERASED));
  }

  /** Version 0.4.0 has uploaded erasures without marks. */
  @Test
  void erasureWithoutAMark_isMarkedAfterTheNextStart() throws IOException {
    long leaked = backUpSecret();
    rotateAndErase();
    source.close();
    FileUtils.deleteDirectory(
        source
            .bucket
            .resolve(source.location().list().getFirst().storeId() + "/erasures")
            .toFile());

    source.start();
    source.upload();

    assertThat(warningsOnAnEmptyDisk(source.location(), leaked))
        .singleElement(STRING)
        .contains(ERASED);
  }

  @Test
  void restore_doesNotWarnOfAnErasureThatAnotherBackupHasSupplied() {
    long leaked = backUpSecret();
    BackupLocation first = source.location().ofStore(source.store().storeId());
    rotateAndErase();
    var _ = source.restore(first, null);
    source.backup().uploadLog(); // the successor marks the erasure too, but has no checkpoint

    assertThat(warningsOnAnEmptyDisk(first, leaked)).singleElement(STRING).contains(ERASED);
  }

  @Test
  void restore_doesNotReadTheErasuresOfAnUnrelatedStore() throws IOException {
    long leaked = backUpSecret();
    try (var other = new BackupFixture(temp.resolve("other"), source.bucket, clock)) {
      other.start();
      other.upload();
      for (int i = 0; i <= leaked; i++) {
        var _ = other.put(KEY.toString(), "v" + i);
      }
      finish(other, other.store().eraser().order(KeyRange.single(KEY)).erasure());
    }

    BackupLocation own = source.location().ofStore(source.store().storeId());
    assertThat(source.download(own, leaked).laterErasures()).isEmpty();
    assertThat(warningsOnAnEmptyDisk(own, leaked)).isEmpty();
  }

  @Test
  void retention_keepsOnlyTheMarkOfTheNewestErasure() {
    long leaked = backUpSecret();
    rotateAndErase();
    rotateAndErase();
    assertThat(source.objects(BackupCatalog.ERASURES)).hasSize(2);
    Path newest = source.objects(BackupCatalog.ERASURES).getLast();

    clock.advance(BackupFixture.INTERVAL);
    source.upload();

    assertThat(source.objects(BackupCatalog.ERASURES)).containsExactly(newest);
    assertThat(warningsOnAnEmptyDisk(source.location(), leaked))
        .singleElement(STRING)
        .contains(ERASED);
  }

  /** Restores a revision, and returns the warnings that tell the fate of the secret. */
  private List<String> warningsOnAnEmptyDisk(BackupLocation from, long revision) {
    try (var target = new BackupFixture(temp.resolve("target"), source.bucket, clock)) {
      var _ = target.restore(from, revision);
      return target.warnings.stream()
          .filter(warning -> warning.contains(ERASED) || warning.contains(MAY_BE_BACK))
          .toList();
    }
  }

  @Test
  void restore_withoutTheLogOfALaterErasure_warnsUnlessTheReplacedStoreKnowsTheErasure()
      throws IOException {
    long leaked = backUpSecret();
    List<Path> earlier = source.objects(LogObject.DIRECTORY);
    rotateAndErase();
    for (Path object : source.objects(LogObject.DIRECTORY)) {
      if (!earlier.contains(object)) {
        Files.writeString(object, "damaged");
      }
    }

    assertThat(warningsOnAnEmptyDisk(source.location(), leaked))
        .singleElement(STRING)
        .contains(MAY_BE_BACK);
    var _ = source.restore(source.location(), leaked);
    assertThat(source.warnings).noneMatch(warning -> warning.contains("may be back"));
  }

  @Test
  void repeatedRestores_repeatAnErasureOnlyOnceEach() {
    List<Long> targets = List.of(backUpSecret(), source.put("a", "1"), source.put("a", "2"));
    BackupLocation first = source.location().ofStore(source.store().storeId());
    rotateAndErase();

    for (long target : targets) {
      assertThat(source.restore(first, target).value()).isEqualTo(target);
    }

    assertThat(source.store().eraser().list()).hasSize(1);
    try (Snapshot now = source.store().snapshot()) {
      assertThat(now.history(KEY, 9)).isEmpty();
    }
  }

  @Test
  void restoreOfAReplacedStore_keepsTheHistoryOfUnerasedKeys() {
    source.start();
    source.upload();
    var _ = source.put("secrets/a", "old");
    long fork = source.put("secrets/z", "old");
    var _ = source.put("secrets/own", "1");
    var _ = source.store().holds().add("00000000000000aa", null, Duration.ofDays(1), null);
    long last = source.put("secrets/own", "2");
    source.upload();
    BackupLocation first = source.location().ofStore(source.store().storeId());
    var _ = source.restore(first, fork);
    var _ = source.put("secrets/a", "new");
    var _ = source.put("secrets/z", "new");
    var _ = source.store().eraser().order(KeyRange.prefix(Key.of("secrets/")));

    var _ = source.restore(first, last);

    try (Snapshot now = source.store().snapshot()) {
      assertThat(
              Stream.of("a", "own", "z")
                  .map(name -> now.history(Key.of("secrets/" + name), 9).size()))
          .containsExactly(0, 2, 0);
    }
    assertThat(source.warnings)
        .anyMatch(warning -> warning.contains("when the range was last erased: secrets/own. "));
  }

  @Test
  void order_doesNotCountARenewedValueAsOld() {
    source.start();
    long renewed = source.put(KEY.toString(), "x".repeat(3_000));
    var _ =
        StoreCommits.commit(source.store(), new Write(KEY, Value.renewal(renewed, Value.NEVER)));

    assertThat(source.store().eraser().order(KeyRange.single(KEY)).oldValues()).isZero();
  }

  @Test
  void erasure_removesTheNameOfAnAlreadyPrunedKey() throws IOException {
    source.start();
    source.upload();
    String key = "users/" + secret.text();
    var _ = source.put(key, "1");
    var _ = source.put(key, "2");
    source.prune();
    var _ =
        source
            .store()
            .tags()
            .set(
                new Tags.Request(
                    new TagName("all"), null, source.store().visible(), null, "", false));
    var _ = StoreCommits.commit(source.store(), new Write(Key.of(key), null));
    source.prune();

    finish(source, source.store().eraser().order(KeyRange.prefix(Key.of("users/"))).erasure());

    // RocksDB lists the first and the last key of each former file there, until it is opened again.
    assertThat(secret.filesIn(source.directory))
        .allMatch(file -> file.toString().startsWith("db/MANIFEST"));
  }
}

package io.varve.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.backup.encryption.Keyset;
import io.varve.model.Sha256;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.read.StateDigest;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages each object of a backup with three checkpoints in turn. */
@Tag("system")
@NullMarked
@ParameterizedClass(name = "encrypted={0}")
@ValueSource(booleans = {false, true})
final class BackupDamageTest {
  private static final int REVISIONS = 9;

  private final ManualClock clock = new ManualClock(1_800_000_000_000L);
  private final NavigableMap<Long, StateDigest> states = new TreeMap<>();
  private final Map<Long, Instant> times = new HashMap<>();
  private final Path temp;
  private final BackupFixture source;
  private int restores;

  enum Damage {
    REMOVED,
    CUT,
    CHANGED;

    void apply(Path object) throws IOException {
      byte[] bytes = Files.readAllBytes(object);
      switch (this) {
        case REMOVED -> Files.delete(object);
        case CUT -> Files.write(object, Arrays.copyOf(bytes, bytes.length / 2));
        case CHANGED -> {
          bytes[bytes.length / 2] ^= 1;
          Files.write(object, bytes);
        }
      }
    }
  }

  /** Backs up checkpoints of the revisions 1, 4 and 7, and each later revision as a log object. */
  BackupDamageTest(boolean isEncrypted, @TempDir Path temp) throws IOException {
    this.temp = temp;
    source = new BackupFixture(temp.resolve("source"), temp.resolve("bucket"), clock);
    if (isEncrypted) {
      source.encryption =
          new BackupEncryption(
              Files.writeString(temp.resolve("keyset"), Keyset.withNewKey(null)), false);
    }
    source.start();
    for (int i = 1; i <= REVISIONS; i++) {
      long revision = source.put("k" + i % 4, "v" + i);
      states.put(revision, source.digest());
      source.upload();
      times.put(revision, clock.instant().plusMillis(1));
      clock.advance(i == 3 || i == 6 ? BackupFixture.INTERVAL : Duration.ZERO);
    }
    assertThat(source.catalog().checkpoints())
        .map(BackupCheckpoint::revision)
        .containsExactly(1L, 4L, 7L);
  }

  @AfterEach
  void close() {
    source.close();
  }

  /** All objects with content; an empty one cannot be cut. */
  private List<Path> objects(String... directories) {
    return Stream.of(directories)
        .flatMap(name -> source.objects(name).stream())
        .filter(path -> path.toFile().length() > 0)
        .toList();
  }

  @ParameterizedTest
  @EnumSource(names = {"REMOVED", "CUT"})
  void damagedObject_isReported_andRestoreUsesTheNewestIntactState(Damage damage)
      throws IOException {
    Path newestLog = source.objects("log").getLast();
    for (Path object : objects("checkpoints", "copies", "files", "log")) {
      byte[] intact = Files.readAllBytes(object);
      long expected = newestWithout(object);
      boolean isNoticed = damage != Damage.REMOVED || !object.equals(newestLog);
      damage.apply(object);

      if (isNoticed) {
        assertNamed(object, damage);
      }
      assertNewest(object, expected, isNoticed && expected < REVISIONS);
      for (long revision : List.of(3L, 8L)) {
        assertExactOrRefused(revision, revision);
        assertExactOrRefused(Objects.requireNonNull(times.get(revision)), revision);
      }
      Files.write(object, intact);
    }
  }

  @Test
  void restore_withoutTheEmptyObject_succeeds() throws IOException {
    Path empty =
        source.objects("files").stream()
            .filter(path -> path.endsWith(ObjectStore.Content.EMPTY.sha256()))
            .findAny()
            .orElseThrow();
    Files.delete(empty);

    assertNewest(empty, REVISIONS, false);
  }

  @ParameterizedTest
  @EnumSource
  void isIntact_damagedLogObject_isFalse(Damage damage) throws IOException {
    assertThat(source.backup().isIntact()).isTrue();
    List<Path> log = source.objects("log");

    damage.apply(log.get(log.size() - 2));

    assertThat(source.backup().isIntact()).isFalse();
  }

  /** Returns the newest revision that can be restored without an object, or 0 if none can. */
  private long newestWithout(Path object) {
    String name = String.valueOf(object.getFileName());
    if (source.objects("log").contains(object)) {
      long previous = Long.parseLong(name.substring(0, 16));
      return previous >= 7 ? previous : REVISIONS;
    }
    var bucket = source.location().connect();
    boolean isInAll =
        source.catalog().checkpoints().stream()
            .map(
                checkpoint ->
                    BackupManifest.readEither(bucket, source.store().storeId(), checkpoint))
            .allMatch(
                manifest ->
                    manifest.files().stream()
                        .anyMatch(
                            file -> file.sha256().equals(name) && file.name().endsWith(".sst")));
    return isInAll ? 0 : REVISIONS;
  }

  private void assertNamed(Path object, Damage damage) {
    String path = source.bucket.relativize(object).toString();
    // The rest of a log object's name is known only to the object.
    String named =
        damage == Damage.REMOVED && path.contains("/log/")
            ? path.substring(0, path.indexOf('-'))
            : path;
    assertThatThrownBy(() -> source.location().verify(_ -> {}), "%s", path)
        .hasMessageContaining(named);
  }

  private BackupFixture newTarget() {
    return new BackupFixture(temp.resolve("target-" + restores++), temp.resolve("unused"), clock);
  }

  private void assertNewest(Path object, long expected, boolean warns) {
    try (BackupFixture target = newTarget()) {
      if (expected == 0) {
        assertThatThrownBy(() -> target.restore(source.location(), null))
            .hasMessageContaining(String.valueOf(object.getFileName()));
        return;
      }
      assertThat(target.restore(source.location(), null).value())
          .as("without %s", object)
          .isEqualTo(expected);
      assertThat(target.digest()).isEqualTo(states.get(expected));
      assertThat(target.warnings.toString().contains("not the newest state"))
          .as("%s", target.warnings)
          .isEqualTo(warns);
    }
  }

  private void assertExactOrRefused(Object moment, long revision) {
    try (BackupFixture target = newTarget()) {
      assertThat(target.restore(source.location(), moment).value()).isEqualTo(revision);
      assertThat(target.digest()).isEqualTo(states.get(revision));
    } catch (StoreException e) {
      assertThat(e.code()).isIn(ErrorCode.BACKUP_DAMAGED, ErrorCode.BACKUP_NOT_FOUND);
    }
  }

  @ParameterizedTest
  @EnumSource(Damage.class)
  void damagedObject_withDataStillInTheStore_isUploadedAgain(Damage damage) throws IOException {

    var _ = source.store().flush();
    source
        .store()
        .compaction()
        .compact(); // so that no compaction replaces a file of versions during the test
    clock.advance(BackupFixture.INTERVAL);
    source.upload();
    List<Path> healable = new ArrayList<>(objects("checkpoints", "copies", "log"));
    for (StorageFile file : source.store().storage().files()) {
      StorageFile.Rows rows = file.rows();
      if (rows != null && rows.family() != ColumnFamily.META) {
        byte[] content = Files.readAllBytes(source.directory.resolve("db").resolve(file.name()));
        healable.add(source.objects("files").getFirst().resolveSibling(Sha256.of(content)));
      }
    }
    for (Path object : healable) {
      if (Files.exists(object)) { // a later heartbeat replaces the first one
        damage.apply(object);
      }
      for (int round = 0; round <= LogUploader.ROUNDS_PER_FULL_LISTING; round++) {
        source.upload();
      }

      assertThat(source.backup().error()).as("after %s", object).isNull();
      assertThat(source.location().verify(_ -> {}).getFirst().ranges())
          .as("after %s", object)
          .singleElement()
          .extracting(BackupCatalog.Range::toRevision)
          .isEqualTo((long) REVISIONS);
    }
  }
}

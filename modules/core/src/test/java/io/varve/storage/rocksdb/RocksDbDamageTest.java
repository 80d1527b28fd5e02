package io.varve.storage.rocksdb;

import static io.varve.storage.ColumnFamily.META;
import static io.varve.storage.ColumnFamily.VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.StorageStats;
import io.varve.storage.BitRot;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.WriteOptions;

/** Tests how the engine handles files that a crash or a bad disk has damaged. */
@ExtendWith(NoLeaks.class)
final class RocksDbDamageTest {
  private static final int ROWS = 200;

  /** Of two rows each. */
  private static final int BATCHES = 60;

  @TempDir Path temporary;

  @Test
  void crash_keepsEveryWrite() throws Exception {
    Path crashed = temporary.resolve("crashed");
    try (StorageService storage = RocksDbTestStore.open(temporary.resolve("db"))) {
      for (int i = 0; i < BATCHES; i++) {
        write(storage, i);
      }
      RocksDbTestStore.copyAsAfterCrash(temporary.resolve("db"), crashed);
    }

    try (StorageService storage = RocksDbTestStore.open(crashed)) {
      assertThat(RocksDbTestStore.countRows(storage, META)).isEqualTo(2 * BATCHES);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 500, 1_500, 10_000, 100_000})
  void truncatedLog_recoversToTheLastWholeBatch(int bytesLost) throws Exception {
    Path crashed = crashedStore();
    Path log = RocksDbTestStore.files(crashed, ".log").getLast();
    byte[] content = Files.readAllBytes(log);
    Files.write(log, Arrays.copyOf(content, content.length - bytesLost));

    int recovered;
    try (StorageService storage = RocksDbTestStore.open(crashed)) {
      recovered = RocksDbTestStore.countRows(storage, META);
      // Two rows were one batch: both are there, for the first batches and no other.
      assertThat(recovered).isEven();
      assertThat(recovered / 2).isBetween(BATCHES - 1 - bytesLost / 2_000, BATCHES - 1);
      assertThat(storage.get(META, RocksDbTestStore.key(recovered - 1))).isNotNull();
      assertThat(storage.first(META, RocksDbTestStore.key(recovered), new byte[] {-1})).isNull();
      write(storage, recovered / 2);
    }
    try (StorageService storage = RocksDbTestStore.open(crashed)) {
      assertThat(RocksDbTestStore.countRows(storage, META)).isEqualTo(recovered + 2);
    }
  }

  /** RocksDB alone takes damage for the end of the log, and forgets what was synced behind it. */
  @Test
  void damagedWal_isReported_unlessOnlyItsLastRecordIsTorn() throws Exception {
    Path crashed = temporary.resolve("crashed");
    try (StorageService storage = RocksDbTestStore.open(temporary.resolve("db"))) {
      for (byte i = 0; i < 4; i++) {
        storage.write(new StorageBatch().put(META, new byte[] {i}, new byte[] {i}));
      }
      RocksDbTestStore.copyAsAfterCrash(temporary.resolve("db"), crashed);
    }
    Path log = RocksDbTestStore.files(crashed, ".log").getLast();
    byte[] whole = Files.readAllBytes(log);
    int lastRecord = whole.length - whole.length / 4;
    for (int at = 0; at < whole.length; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 0x10;
      Path copy = temporary.resolve("copy-" + at);
      RocksDbTestStore.copyAsAfterCrash(crashed, copy);
      Files.write(copy.resolve(log.getFileName()), damaged);
      boolean isLengthOfLastRecord = at == lastRecord + 4 || at == lastRecord + 5;
      if (at < lastRecord || isLengthOfLastRecord) {
        assertThatDamaged(() -> RocksDbTestStore.open(copy), log.getFileName().toString());
      } else {
        try (StorageService storage = RocksDbTestStore.open(copy)) {
          assertThat(storage.get(META, new byte[] {2})).isNotNull();
          assertThat(storage.get(META, new byte[] {3})).isNull();
        }
      }
    }
  }

  @Test
  void recovery_flushesTheWalToSstFiles() throws Exception {
    Path crashed = crashedStore();

    try (StorageService storage = RocksDbTestStore.open(crashed)) {
      assertThat(RocksDbTestStore.bytesOnDisk(crashed, ".sst")).isGreaterThan(2 * BATCHES * 1_000L);
      // A background thread deletes the recovered log.
      await()
          .untilAsserted(
              () -> assertThat(RocksDbTestStore.bytesOnDisk(crashed, ".log")).isLessThan(1_000));
      assertThat(RocksDbTestStore.countRows(storage, META)).isEqualTo(2 * BATCHES);
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0, 0.1, 0.25, 0.5, 0.75, 0.9, 0.97, 0.98, 0.99, 0.999, 1})
  void damagedSstFile_isNamedAndNeverReturnsWrongData(double share) throws Exception {
    Path directory = temporary.resolve("db");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      RocksDbTestStore.ingest(storage, VERSIONS, 0, ROWS);
    }
    Path file = RocksDbTestStore.files(directory, ".sst").getFirst();
    RocksDbTestStore.damage(file, share);

    int[] rows = {-1};
    Throwable thrown = null;
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      rows[0] = RocksDbTestStore.countRows(storage, VERSIONS); // checks every value
    } catch (StoreException e) {
      thrown = e;
    }

    if (thrown == null) {
      assertThat(rows[0]).isEqualTo(ROWS); // a byte that nobody needs
    } else {
      assertThat(thrown)
          .hasMessageContaining("File " + file.getFileName())
          .hasMessageContaining("Restore a backup or a checkpoint")
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_CORRUPTED));
    }
  }

  @Test
  void damagedSstFile_failsEveryWayOfReading() throws Exception {
    Path directory = temporary.resolve("db");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      RocksDbTestStore.ingest(storage, VERSIONS, 0, 4);
    }
    Path file = RocksDbTestStore.files(directory, ".sst").getFirst();
    RocksDbTestStore.damage(file, 0.01);

    try (StorageService storage = RocksDbTestStore.open(directory)) {
      String name = file.getFileName().toString();
      byte[] key = RocksDbTestStore.key(0);
      assertThatDamaged(() -> storage.get(VERSIONS, key), name);
      assertThatDamaged(() -> storage.first(VERSIONS, key, RocksDbTestStore.key(1)), name);
      assertThatDamaged(() -> RocksDbTestStore.countRows(storage, VERSIONS), name);
      assertThatDamaged(() -> storage.compact(VERSIONS), name);
    }
  }

  @Test
  void damageThatAReadMeets_isRemembered() throws Exception {
    Path directory = storeWithDamagedRows();
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      assertThat(storage.damage()).isNull();
      assertThatThrownBy(() -> RocksDbTestStore.countRows(storage, VERSIONS))
          .isSameAs(storage.damage());
    }
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      assertThat(storage.damage()).as("known without a read").isNotNull();
    }
    Files.delete(directory.resolve("DAMAGED"));
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      assertThatThrownBy(
              () ->
                  IntStream.range(0, ROWS)
                      .mapToObj(RocksDbTestStore::key)
                      .forEach(key -> storage.get(VERSIONS, key)))
          .isSameAs(storage.damage());
    }
  }

  @Test
  void damageThatABackgroundCompactionMeets_isRemembered() throws Exception {
    try (StorageService storage = RocksDbTestStore.open(storeWithDamagedRows())) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> {
                StorageStats stats = storage.stats();
                if (stats.compactions().level0Files() < 4) { // then a compaction is due
                  RocksDbTestStore.ingest(storage, VERSIONS, 0, ROWS);
                }
                return stats.backgroundErrors() > 0;
              });
      assertThat(storage.damage()).hasMessageContaining("checksum mismatch");
    }
  }

  @Test
  void verify_findsAFlippedBitInEveryPartOfEveryFile() throws Exception {
    Path directory = temporary.resolve("db");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      RocksDbTestStore.ingest(storage, VERSIONS, 0, 12);
      assertThat(RocksDbTestStore.countRows(storage, VERSIONS)).as("now cached").isEqualTo(12);
      assertThat(storage.files()).hasSize(2).allSatisfy(storage::verify);

      for (StorageFile file : storage.files()) {
        Path path = directory.resolve(file.name());
        for (long at = file.bytes() - 1; at >= 0; at -= 1 + (file.bytes() - at) / 12) {
          BitRot.flipBit(path, at);
          assertThatDamaged(() -> storage.verify(file), file.name());
          BitRot.flipBit(path, at);
        }
      }
    }
  }

  @Test
  void verify_distinguishesMissingFilesFromCompactedFiles() throws Exception {
    Path directory = temporary.resolve("db");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      RocksDbTestStore.ingest(storage, VERSIONS, 0, 12);
      RocksDbTestStore.ingest(storage, VERSIONS, 0, 12);
      List<StorageFile> before = storage.files();
      storage.compact(VERSIONS);
      before.forEach(storage::verify);
      assertThat(storage.damage()).isNull();

      StorageFile file = storage.files().getLast();
      Files.delete(directory.resolve(file.name()));
      assertThatDamaged(() -> storage.verify(file), file.name());
    }
  }

  @Test
  void verify_acceptsATornEndOfTheManifest() throws Exception {
    Path directory = temporary.resolve("db");
    byte[] torn = {1, 2, 3, 4, 100, 0, 1, 5};
    Files.write(closedStoreWithManifest(directory), torn, StandardOpenOption.APPEND);

    try (StorageService storage =
        RocksDbStorageService.openReadOnly(RocksDbTestStore.settings(directory), temporary)) {
      storage.files().forEach(storage::verify);
      assertThat(storage.damage()).isNull();
    }
  }

  @Test
  void verify_replacesADamagedWriteAheadLog() throws Exception {
    Path directory = temporary.resolve("db");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      write(storage, 0);
      write(storage, 1);
      BitRot.flipBit(RocksDbTestStore.files(directory, ".log").getLast(), 100);

      storage.files().forEach(storage::verify);

      assertThat(storage.damage()).isNull();
    }
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      assertThat(RocksDbTestStore.countRows(storage, META)).isEqualTo(4);
    }
  }

  /** RocksJava's own method returns null for a key whose block is damaged. */
  @Test
  void getAll_damagedBlock_isNoAbsentKey() throws Exception {
    Path directory = storeWithDamagedRows();
    String file = RocksDbTestStore.files(directory, ".sst").getFirst().getFileName().toString();
    List<byte[]> keys = IntStream.range(0, ROWS).mapToObj(RocksDbTestStore::key).toList();

    try (StorageService storage = RocksDbTestStore.open(directory)) {
      assertThat(storage.getAll(VERSIONS, List.of(keys.get(1), new byte[] {-1}, keys.get(0))))
          .containsExactly(RocksDbTestStore.value(1), null, RocksDbTestStore.value(0));
      assertThatDamaged(() -> storage.getAll(VERSIONS, keys), file);
    }
  }

  /** An erasure waits for these files. */
  @Test
  void halfDeletedFile_isStillUnlisted() throws Exception {
    try (StorageService storage = RocksDbTestStore.open(temporary)) {
      Files.createFile(temporary.resolve("000777.sst.trash"));

      assertThat(storage.unlistedFiles()).contains("000777.sst");
    }
  }

  private Path storeWithDamagedRows() throws Exception {
    Path directory = temporary.resolve("db");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      RocksDbTestStore.ingest(storage, VERSIONS, 0, ROWS);
    }
    RocksDbTestStore.damage(RocksDbTestStore.files(directory, ".sst").getFirst(), 0.5);
    return directory;
  }

  @Test
  void missingSstFile_stopsTheOpen() throws Exception {
    Path directory = temporary.resolve("db");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      RocksDbTestStore.ingest(storage, VERSIONS, 0, ROWS);
    }
    Path file = RocksDbTestStore.files(directory, ".sst").getFirst();
    Files.delete(file);

    assertThatDamaged(
        () -> RocksDbTestStore.open(directory).close(), file.getFileName().toString());
  }

  /**
   * A wrong length of the last record must not pass for a write that a crash has cut off. Nor may
   * the error blame the unfinished output of a compaction.
   */
  @Test
  void damagedManifest_inAnyByte_stopsTheOpen() throws Exception {
    Path directory = temporary.resolve("db");
    Path manifest = closedStoreWithManifest(directory);
    Files.createFile(directory.resolve("000099.sst"));
    byte[] intact = Files.readAllBytes(manifest);
    for (int at = 0; at < intact.length; at++) {
      Files.write(manifest, intact);
      RocksDbTestStore.damage(manifest, (double) at / intact.length);

      assertThatDamaged(
          () -> RocksDbTestStore.open(directory).close(), manifest.getFileName().toString());
    }
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.2, 0.3, 0.5})
  void shortenedManifest_stopsTheOpen(double share) throws Exception {
    Path directory = temporary.resolve("db");
    Path manifest = closedStoreWithManifest(directory);
    byte[] content = Files.readAllBytes(manifest);
    Files.write(manifest, Arrays.copyOf(content, (int) (content.length * share)));

    assertThatDamaged(
        () -> RocksDbTestStore.open(directory).close(), manifest.getFileName().toString());
  }

  @Test
  void missingManifest_stopsTheOpen() throws Exception {
    Path directory = temporary.resolve("db");
    Path manifest = closedStoreWithManifest(directory);
    Files.delete(manifest);

    assertThatDamaged(
        () -> RocksDbTestStore.open(directory).close(), manifest.getFileName().toString());
  }

  @Test
  void damagedCurrent_stopsTheOpen() throws Exception {
    Path directory = temporary.resolve("db");
    closedStoreWithManifest(directory);
    Files.writeString(directory.resolve("CURRENT"), "rubbish");

    assertThatDamaged(() -> RocksDbTestStore.open(directory).close(), "CURRENT");
  }

  @Test
  void shortenedClosedLog_stopsTheOpen() throws Exception {
    Path directory = temporary.resolve("db");
    Path crashed = temporary.resolve("crashed");
    var handles = new RocksDbHandles();
    try (var flush = new FlushOptions()) {
      RocksDbLibrary.load();
      var options = new RocksDbOptionsFactory(RocksDbTestStore.settings(directory), handles);
      RocksDbDatabase database =
          RocksDbDatabase.open(
              new RocksDbDirectory(directory), options.database(true), options, handles, false);
      WriteOptions write = options.write();
      for (ColumnFamily family : new ColumnFamily[] {META, VERSIONS}) {
        database.db().put(database.family(family), write, new byte[] {1}, new byte[] {1});
      }
      // Ends the first log and records its size, while the metadata in it is still needed.
      database.db().flush(flush, database.family(VERSIONS));
      database.db().put(database.family(META), write, new byte[] {2}, new byte[] {2});
      RocksDbTestStore.copyAsAfterCrash(directory, crashed);
    } finally {
      handles.close();
    }
    Path first = RocksDbTestStore.files(crashed, ".log").getFirst();
    assertThat(RocksDbTestStore.files(crashed, ".log")).hasSizeGreaterThan(1);
    byte[] content = Files.readAllBytes(first);
    Files.write(first, Arrays.copyOf(content, content.length - 1));

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> RocksDbTestStore.open(crashed).close())
        .satisfies(e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_CORRUPTED));
  }

  /** The next number after 999999 comes before it in the order of names. */
  @Test
  void logs_areReadInTheOrderOfTheirNumbers() throws IOException {
    byte[] whole = Files.readAllBytes(RocksDbTestStore.files(crashedStore(), ".log").getLast());
    byte[] torn = Arrays.copyOf(whole, whole.length - 1);
    Path logs = Files.createDirectory(temporary.resolve("logs"));
    Files.write(logs.resolve("999999.log"), whole);
    Files.write(logs.resolve("1000000.log"), torn);
    WalVerifier.requireIntact(logs);

    Files.write(logs.resolve("999999.log"), torn);
    Files.write(logs.resolve("1000000.log"), whole);
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> WalVerifier.requireIntact(logs))
        .withMessageContaining("999999.log");
  }

  /** A page of the last write is missing, and later ones are there: no sync has confirmed it. */
  @Test
  void largeWriteWithoutItsBeginning_isLeftOut() throws IOException {
    Path directory = temporary.resolve("db");
    Path crashed = temporary.resolve("crashed");
    byte[] large = new byte[100_000];
    Arrays.fill(large, (byte) 7);
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      storage.write(new StorageBatch().put(META, new byte[] {1}, new byte[10]));
      storage.write(new StorageBatch().put(META, new byte[] {2}, large));
      RocksDbTestStore.copyAsAfterCrash(directory, crashed);
    }
    Path log = RocksDbTestStore.files(crashed, ".log").getLast();
    byte[] content = Files.readAllBytes(log);
    Arrays.fill(content, 8_192, 12_288, (byte) 0);
    Files.write(log, content);
    try (StorageService storage = RocksDbTestStore.open(crashed)) {
      assertThat(storage.get(META, new byte[] {1})).isNotNull();
      assertThat(storage.get(META, new byte[] {2})).isNull();
    }
  }

  private Path crashedStore() throws IOException {
    Path directory = temporary.resolve("db");
    Path crashed = temporary.resolve("crashed");
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      for (int i = 0; i < BATCHES; i++) {
        write(storage, i);
      }
      RocksDbTestStore.copyAsAfterCrash(directory, crashed);
    }
    return crashed;
  }

  private static Path closedStoreWithManifest(Path directory) throws IOException {
    try (StorageService storage = RocksDbTestStore.open(directory)) {
      RocksDbTestStore.ingest(storage, VERSIONS, 0, ROWS);
    }
    return directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
  }

  /** Writes two rows at once. */
  private static void write(StorageService storage, int number) {
    var batch = new StorageBatch();
    for (int row = 2 * number; row < 2 * number + 2; row++) {
      batch.put(META, RocksDbTestStore.key(row), RocksDbTestStore.value(row));
    }
    storage.write(batch);
  }

  private static void assertThatDamaged(Runnable call, String file) {
    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(call::run)
        .withMessageContaining("File " + file)
        .satisfies(e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_CORRUPTED));
  }
}

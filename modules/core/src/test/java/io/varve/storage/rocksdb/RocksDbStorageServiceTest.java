package io.varve.storage.rocksdb;

import static io.varve.storage.ColumnFamily.META;
import static io.varve.storage.ColumnFamily.VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.status.StorageStats;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import io.varve.storage.StorageServiceContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests for {@link RocksDbStorageService}: the contract, and how it deals with its files. */
@ExtendWith(NoLeaks.class)
final class RocksDbStorageServiceTest extends StorageServiceContract {
  @Override
  protected StorageService open(Path directory) {
    // With a smaller cache, compaction is never postponed: see RocksDbAgingTest.
    return RocksDbStorageService.open(
        RocksDbTestStore.settings(directory.resolve("parent/db")).withBlockCacheBytes(32 << 20));
  }

  private Path files() {
    return directory.resolve("parent/db");
  }

  @Test
  void open_makesTheDirectory() {
    assertThat(files().resolve("CURRENT")).exists();
  }

  @Test
  void ingest_ofSeveralFiles_isAtomic() {
    try (SstIngestion ingest = storage.ingest(VERSIONS)) {
      for (int i = 0; i < 1_000; i++) {
        ingest.put(RocksDbTestStore.key(i), RocksDbTestStore.value(i));
      }
      assertThat(RocksDbTestStore.files(staging(), ".sst")).hasSizeGreaterThan(2);
      assertThat(RocksDbTestStore.countRows(storage, VERSIONS)).isZero();
      ingest.commit();
    }

    assertThat(RocksDbTestStore.countRows(storage, VERSIONS)).isEqualTo(1_000);
    assertThat(RocksDbTestStore.files(files(), ".sst")).hasSizeGreaterThan(2);
  }

  @Test
  void ingest_leavesNoTemporaryFile() {
    RocksDbTestStore.ingest(storage, VERSIONS, 0, 1_000);
    assertThat(RocksDbTestStore.files(staging(), "")).isEmpty();

    try (SstIngestion ingest = storage.ingest(VERSIONS)) {
      ingest.put(bytes("a"), bytes("1"));
      assertThat(RocksDbTestStore.files(staging(), "")).hasSize(1);
    }
    assertThat(RocksDbTestStore.files(staging(), "")).isEmpty();
  }

  @Test
  void ingest_movesItsFiles() throws Exception {
    try (SstIngestion ingest = storage.ingest(VERSIONS)) {
      ingest.put(bytes("a"), bytes("1"));
      Object written = fileKey(RocksDbTestStore.files(staging(), ".sst").getFirst());
      ingest.commit();

      Object ingested = fileKey(RocksDbTestStore.files(files(), ".sst").getFirst());
      assertThat(ingested).isEqualTo(written);
    }
  }

  @Test
  void ingest_failedHalfWay() throws Exception {
    Files.delete(staging());
    try (SstIngestion ingest = storage.ingest(VERSIONS)) {
      assertThatExceptionOfType(StoreException.class)
          .isThrownBy(() -> ingest.put(bytes("a"), bytes("1")))
          .satisfies(e -> assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_IO));
      Files.createDirectory(staging());

      assertThatIllegalStateException().isThrownBy(() -> ingest.put(bytes("b"), bytes("1")));
      assertThatIllegalStateException().isThrownBy(ingest::commit);
    }

    assertThat(rows(VERSIONS)).isEmpty();
    ingest(VERSIONS, "a=1");
    assertThat(rows(VERSIONS)).containsExactly("a=1");
  }

  @Test
  void compact_evictsTheBlocksOfReplacedFiles() throws Exception {
    RocksDbTestStore.ingest(storage, VERSIONS, 0, 4_000);
    assertThat(RocksDbTestStore.countRows(storage, VERSIONS)).isEqualTo(4_000);
    assertThat(storage.stats().memory().blockCacheBytes()).isGreaterThan(4_000_000);
    RocksDbTestStore.ingestDeletes(storage, VERSIONS, 0, 4_000);

    storage.compact(VERSIONS);

    awaitFewerBytesThan(100_000);
    assertThat(storage.stats().memory().blockCacheBytes()).isLessThan(400_000);
  }

  /** An index in one piece would be read as a whole for each row, once it left the cache. */
  @Test
  void first_readsOnlyAPartOfALargeIndex() {
    RocksDbSettings settings =
        RocksDbSettings.defaults(directory.resolve("large")).withBlockCacheBytes(32 << 10);
    try (RocksDbStorageService large = RocksDbStorageService.open(settings)) {
      RocksDbTestStore.ingest(large, VERSIONS, 0, 20_000); // an index of about 100 KB
      byte[] key = RocksDbTestStore.key(10_000);
      byte[] end = RocksDbTestStore.key(10_001);
      assertThat(large.first(VERSIONS, key, end)).isNotNull();
      long misses = large.stats().tickers().indexBlocks().misses();

      assertThat(large.first(VERSIONS, key, end)).isNotNull();

      assertThat(large.stats().tickers().indexBlocks().misses()).isEqualTo(misses);
    }
  }

  /** A block that does not fit into the cache is read from the file for each of its rows. */
  @Test
  void get_doesNotReadTheLargeRowThatFollows() {
    RocksDbSettings settings =
        RocksDbSettings.defaults(directory.resolve("large")).withBlockCacheBytes(256 << 10);
    try (RocksDbStorageService large = RocksDbStorageService.open(settings)) {
      large.write(
          new StorageBatch()
              .put(META, bytes("a"), new byte[20])
              .put(META, bytes("c"), new byte[20])
              .put(META, bytes("large"), new byte[1 << 20]));
      large.compact(META);
      assertThat(large.get(META, bytes("a"))).isNotNull();
      long misses = large.stats().tickers().dataBlocks().misses();

      assertThat(large.get(META, bytes("b"))).isNull();
      assertThat(large.get(META, bytes("c"))).isNotNull();

      assertThat(large.stats().tickers().dataBlocks().misses()).isEqualTo(misses);
    }
  }

  @Test
  void compact_givesTheSpaceOfRemovedRowsBack() throws Exception {
    RocksDbTestStore.ingest(storage, VERSIONS, 0, 4_000);
    storage.compact(VERSIONS);
    long before = RocksDbTestStore.bytesOnDisk(files(), ".sst");
    RocksDbTestStore.ingestDeletes(storage, VERSIONS, 0, 3_900);

    storage.compact(VERSIONS);

    awaitFewerBytesThan(before / 20);
    assertThat(RocksDbTestStore.countRows(storage, VERSIONS)).isEqualTo(100);
  }

  @Test
  void stats_followTheData() {
    RocksDbTestStore.ingest(storage, VERSIONS, 0, 1_000);
    write(new StorageBatch().put(META, bytes("k"), new byte[10_000]));

    StorageStats stats = storage.stats();

    assertThat(stats.estimatedVersions()).isEqualTo(1_000);
    assertThat(stats.liveSstBytes()).isBetween(1_000_000L, 1_200_000L);
    assertThat(stats.totalSstBytes()).isGreaterThanOrEqualTo(stats.liveSstBytes());
    assertThat(stats.memory().memtableBytes()).isGreaterThan(10_000);
    assertThat(stats.memory().openHandles()).isPositive();
  }

  @Test
  void stats_countFilesAtLevelZero() {
    ingest(VERSIONS, "a=1", "z=1");
    ingest(VERSIONS, "a=2", "z=2");

    assertThat(storage.stats().compactions().level0Files()).isPositive();
    assertThat(storage.stats().compactions().level0RoomBytes())
        .as("a compaction of it writes all files anew")
        .isEqualTo(storage.stats().liveSstBytes());
    storage.compact(VERSIONS);
    assertThat(storage.stats().compactions().level0Files()).isZero();
    assertThat(storage.stats().compactions().level0RoomBytes()).isZero();
  }

  @Test
  void compaction_startsWhenThePostponementEnds() {
    storage.postponeCompaction(true);
    for (int i = 0; i < 9; i++) {
      ingest(VERSIONS, "a=" + i, "z=" + i);
    }
    assertThat(storage.stats().compactions().level0Files())
        .as("the first is at the last level")
        .isEqualTo(8);
    assertThat(storage.stats().compactions().pendingBytes()).isZero();

    storage.postponeCompaction(false);

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> storage.stats().compactions().level0Files() == 0);
  }

  @Test
  void stats_countOpenCursors() {
    long before = storage.stats().memory().openHandles();

    try (StorageIterator cursor = storage.iterate(VERSIONS)) {
      assertThat(cursor.valid()).isFalse();
      assertThat(storage.stats().memory().openHandles()).isEqualTo(before + 2);
    }
    assertThat(storage.stats().memory().openHandles()).isEqualTo(before);
  }

  @Test
  void close_duringACompaction_returnsAndLosesNothing() throws Exception {
    // Whether the compaction ends first or is called off, both calls return.
    RocksDbTestStore.ingest(storage, VERSIONS, 0, 20_000);

    race(
        thread -> {
          try {
            if (thread == 0) {
              storage.close();
            } else {
              storage.compact(VERSIONS);
            }
          } catch (StoreException e) {
            assertThat(e.code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE);
          }
        });

    storage = open(directory);
    assertThat(RocksDbTestStore.countRows(storage, VERSIONS)).isEqualTo(20_000);
  }

  @Test
  void reopen_manyTimes() {
    for (int i = 0; i < 10; i++) {
      assertThat(storage.get(VERSIONS, bytes("k"))).isNull();
      write(new StorageBatch().put(META, bytes("k" + i), bytes("v")));
      reopen();
    }

    assertThat(rows(META)).hasSize(10);
  }

  /** A background thread deletes files just after the compaction that replaced them. */
  private void awaitFewerBytesThan(long bytes) {
    await()
        .untilAsserted(
            () -> assertThat(RocksDbTestStore.bytesOnDisk(files(), ".sst")).isLessThan(bytes));
  }

  /** The same for two names of one file. */
  private static @Nullable Object fileKey(Path file) throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
  }

  private Path staging() {
    return files().resolve("ingest");
  }
}

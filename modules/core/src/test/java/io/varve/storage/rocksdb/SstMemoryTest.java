package io.varve.storage.rocksdb;

import static io.varve.storage.ColumnFamily.VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.TableProperties;

/**
 * Tests that SST files can be written in little memory. RocksDB holds about four times the index of
 * a file in native memory until the file is finished, so the tests bound the index of each file.
 */
@ExtendWith(NoLeaks.class)
final class SstMemoryTest {
  private static final int MIB = 1 << 20;
  private static final int KEY_BYTES = 4_000;
  private static final int KEYS = 10_000;

  /** A quarter of the memory for one file, and one more block of the index. */
  private static final long MAX_INDEX_BYTES = 2 * MIB + (64 << 10);

  @TempDir private Path directory;

  enum Keys {
    COMMON_BEGINNING,
    COMMON_END,
    RANDOM;

    byte[] row(int number, int version) {
      byte[] row = new byte[KEY_BYTES + 1];
      if (this == RANDOM) {
        new Random(number).nextBytes(row);
      }
      int at = this == COMMON_BEGINNING ? KEY_BYTES - Integer.BYTES : 0;
      return ByteBuffer.wrap(row).putInt(at, 2 * number).put(KEY_BYTES, (byte) version).array();
    }
  }

  @ParameterizedTest
  @EnumSource
  void ingest_twoVersionsOfLongKeys_writesSmallIndexes(Keys keys) throws RocksDBException {
    try (StorageService storage = open()) {
      ingest(storage, keys, KEYS, 1, 2);

      assertThat(countRows(storage)).isEqualTo(2 * KEYS);
      assertThat(storage.stats().memory().blockCachePinnedBytes()).isLessThan(2 * MIB);
    }

    assertIndexesAreSmall();
  }

  /** The keys in the index of each input are short. Only the merged file needs them in full. */
  @ParameterizedTest
  @EnumSource
  void compact_versionsOfLongKeysAfterARestart_writesSmallIndexes(Keys keys)
      throws RocksDBException {
    try (StorageService storage = open()) {
      ingest(storage, keys, KEYS, 1);
      ingest(storage, keys, KEYS, 2);
    }

    try (StorageService storage = open()) {
      storage.compact(VERSIONS);

      assertThat(countRows(storage)).isEqualTo(2 * KEYS);
      assertThat(storage.stats().memory().blockCachePinnedBytes()).isLessThan(MIB / 4);
    }

    assertIndexesAreSmall();
  }

  @Test
  void compact_shortKeysWithValuesThatCompressWell_writesSmallIndexes() throws RocksDBException {
    byte[] value = new byte[7_000];
    try (StorageService storage = open()) {
      try (SstIngestion ingestion = storage.ingest(VERSIONS)) {
        for (int i = 0; i < 60_000; i++) {
          ingestion.put(ByteBuffer.allocate(200).putInt(i / 2).putInt(196, i).array(), value);
        }
        ingestion.commit();
      }
      storage.compact(VERSIONS);
    }

    assertIndexesAreSmall();
  }

  @Test
  void compact_fewLongKeys_keepsTheUsualBlocks() throws RocksDBException {
    try (StorageService storage = open()) {
      ingest(storage, Keys.RANDOM, 100, 1, 2);
      RocksDbTestStore.ingest(storage, VERSIONS, 0, 10_000);
    }

    assertThat(blockBytesAfterCompaction()).isLessThan(8 << 10);
  }

  @Test
  void compact_longKeysAreGone_returnsToTheUsualBlocks() throws RocksDBException {
    try (StorageService storage = open()) {
      ingest(storage, Keys.COMMON_END, 2_000, 1);
      RocksDbTestStore.ingest(storage, VERSIONS, 0, 10_000);
    }
    assertThat(blockBytesAfterCompaction()).isGreaterThan(16 << 10);

    try (StorageService storage = open()) {
      try (SstIngestion ingestion = storage.ingest(VERSIONS)) {
        for (int i = 0; i < 2_000; i++) {
          ingestion.delete(Keys.COMMON_END.row(i, 1));
        }
        ingestion.commit();
      }
      storage.compact(VERSIONS);
    }

    assertThat(blockBytesAfterCompaction()).isLessThan(8 << 10);
  }

  private StorageService open() {
    return RocksDbStorageService.open(
        RocksDbSettings.defaults(directory).withBlockCacheBytes(8 * MIB));
  }

  private static void ingest(StorageService storage, Keys keys, int count, int... versions) {
    try (SstIngestion ingestion = storage.ingest(VERSIONS)) {
      for (int i = 0; i < count; i++) {
        for (int version : versions) {
          ingestion.put(keys.row(i, version), new byte[1]);
        }
      }
      ingestion.commit();
    }
  }

  private static int countRows(StorageService storage) {
    int count = 0;
    try (StorageIterator rows = storage.iterate(VERSIONS)) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }

  private void assertIndexesAreSmall() throws RocksDBException {
    assertThat(files())
        .extracting(TableProperties::getIndexSize)
        .isNotEmpty()
        .allSatisfy(bytes -> assertThat(bytes).isLessThan(MAX_INDEX_BYTES));
  }

  private long blockBytesAfterCompaction() throws RocksDBException {
    try (StorageService storage = open()) {
      storage.compact(VERSIONS);
    }
    List<TableProperties> files = files();
    return files.stream().mapToLong(TableProperties::getDataSize).sum()
        / files.stream().mapToLong(TableProperties::getNumDataBlocks).sum();
  }

  private List<TableProperties> files() throws RocksDBException {
    List<TableProperties> files = new ArrayList<>();
    for (Path file : RocksDbTestStore.files(directory, ".sst")) {
      try (var options = new Options();
          var reader = new SstFileReader(options)) {
        reader.open(file.toString());
        files.add(reader.getTableProperties());
      }
    }
    return files;
  }
}

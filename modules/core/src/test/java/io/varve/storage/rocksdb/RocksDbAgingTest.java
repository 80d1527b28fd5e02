package io.varve.storage.rocksdb;

import static io.varve.storage.ColumnFamily.VERSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.ThreadMXBean;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the manifest, the open files and the memory of a long-running RocksDB stay bounded.
 */
@ExtendWith(NoLeaks.class)
final class RocksDbAgingTest {
  private static final int MIB = 1 << 20;

  /** The MANIFEST has two keys of each file, so long keys age it quickly. */
  private static final int LONG_KEY_BYTES = 50_000;

  @TempDir private Path directory;

  @Test
  void manifest_isReplacedWhileTheStoreIsOpen() throws IOException {
    try (StorageService storage = RocksDbStorageService.open(RocksDbSettings.defaults(directory))) {
      String first = manifest().getFileName().toString();
      for (int i = 0; i < 40; i++) {
        List<StorageFile> before = storage.files();
        ingest(storage, new byte[LONG_KEY_BYTES]);
        storage.write(new StorageBatch().put(ColumnFamily.META, new byte[1], new byte[1]));
        before.forEach(storage::verify); // a file that was replaced is not corrupt
      }

      assertThat(manifest().getFileName()).asString().isNotEqualTo(first);
      assertThat(directory.resolve("SYNCED")).content().startsWith(manifest().getFileName() + " ");
    }
    try (StorageService storage = RocksDbStorageService.open(RocksDbSettings.defaults(directory))) {
      assertThat(countRows(storage)).isOne();
    }
  }

  @Test
  void largeManifest_isVerifiedInBlocks() throws IOException {
    try (StorageService storage = RocksDbStorageService.open(RocksDbSettings.defaults(directory))) {
      ingest(storage, new byte[LONG_KEY_BYTES]);
    }
    Path manifest = manifest();
    byte[] block = Arrays.copyOf(Files.readAllBytes(manifest), 32 << 10);
    try (OutputStream file = Files.newOutputStream(manifest)) {
      for (int bytes = 0; bytes < 16 * MIB; bytes += block.length) {
        file.write(block);
      }
    }
    var thread = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long before = thread.getCurrentThreadAllocatedBytes();

    new ManifestVerifier(directory).requireIntact();
    new ManifestVerifier(directory).noteLength();
    RocksDbChecksums.verifyManifest(manifest, 16 * MIB);

    assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(8 * MIB);
    assertThat(directory.resolve("SYNCED")).content().contains(" " + 16 * MIB + " ");
  }

  /** Files of new keys overlap no others, so no compaction merges them. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void manyFiles_areNotAllOpen() throws IOException {
    int files = 320;
    RocksDbSettings settings = RocksDbSettings.defaults(directory).withBlockCacheBytes(8 * MIB);
    try (StorageService storage = RocksDbStorageService.open(settings)) {
      for (int i = 0; i < files; i++) {
        ingest(storage, RocksDbTestStore.key(i));
      }

      assertThat(countRows(storage)).isEqualTo(files);
      assertThat(RocksDbTestStore.files(directory, ".sst")).hasSizeGreaterThanOrEqualTo(files);
      assertThat(openFiles()).isBetween(1L, 256L);
    }
  }

  @Test
  void littleMemory_doesNotPostponeCompaction() {
    RocksDbSettings settings = RocksDbSettings.defaults(directory).withBlockCacheBytes(8 * MIB);
    try (StorageService storage = RocksDbStorageService.open(settings)) {
      storage.postponeCompaction(true);
      for (int i = 0; i < 9; i++) {
        ingest(storage, RocksDbTestStore.key(0));
      }

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> storage.stats().compactions().level0Files() < 4);
    }
  }

  /** The versions of a key differ only at their end, so the index needs each of them in full. */
  @Test
  void manyVersionsOfALongKey_pinLittleOfTheIndex() {
    int versions = 4_000;
    byte[] key = new byte[4_096 + Long.BYTES];
    try (StorageService storage = RocksDbStorageService.open(RocksDbSettings.defaults(directory))) {
      try (SstIngestion ingestion = storage.ingest(VERSIONS)) {
        for (int i = 0; i < versions; i++) {
          ingestion.put(ByteBuffer.wrap(key.clone()).putLong(4_096, i).array(), new byte[4_096]);
        }
        ingestion.commit();
      }
      storage.compact(VERSIONS);

      assertThat(countRows(storage)).isEqualTo(versions);
      assertThat(storage.stats().memory().blockCachePinnedBytes()).isLessThan(MIB / 4);
    }
  }

  private static void ingest(StorageService storage, byte[] key) {
    try (SstIngestion ingestion = storage.ingest(VERSIONS)) {
      ingestion.put(key, new byte[1]);
      ingestion.commit();
    }
  }

  private static int countRows(StorageService storage) {
    int count = 0;
    try (StorageIterator rows = storage.iterate(VERSIONS)) {
      for (rows.seek(new byte[0]); rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }

  private Path manifest() throws IOException {
    return directory.resolve(Files.readString(directory.resolve("CURRENT")).strip());
  }

  private long openFiles() throws IOException {
    long count = 0;
    for (File descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
      count += descriptor.getCanonicalFile().toPath().startsWith(directory.toRealPath()) ? 1 : 0;
    }
    return count;
  }
}

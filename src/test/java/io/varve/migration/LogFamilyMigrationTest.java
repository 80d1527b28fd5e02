package io.varve.migration;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.log.LogIdentity;
import io.varve.log.file.DiskLogDirectory;
import io.varve.log.file.LogDirectory;
import io.varve.log.file.LogFiles;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.recovery.RestorePreparer;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageIterator;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreOpener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.springframework.util.FileSystemUtils;

/** The migration of a store that 0.1.0 wrote, when something goes wrong. */
final class LogFamilyMigrationTest {
  @TempDir private Path release;

  private Path store;
  private RocksDbSettings engine;
  private InstantSource clock;
  private long flushed;
  private long last;

  @BeforeEach
  void unpack() throws IOException {
    ReleaseData.unpack("0.1.0", release);
    store = release.resolve("store");
    engine = RocksDbSettings.defaults(store.resolve("db"));
    clock = InstantSource.fixed(RecordedResponses.read(release.resolve("store.json")).time());
    try (var storage = RocksDbStorageService.openReadOnly(engine, release);
        StorageIterator log = storage.iterateRetiredFamily()) {
      flushed = ConversionState.read(storage).table().flushed();
      log.seekToLast();
      last = ByteBuffer.wrap(log.key()).getLong();
    }
    assertThat(last).isGreaterThan(flushed + 3);
  }

  @Test
  void run_dropsTheColumnFamilyWithItsFiles() {
    try (var storage = RocksDbStorageService.open(engine)) {
      assertThat(storage.files())
          .anyMatch(file -> file.name().endsWith(".sst") && file.rows() == null);

      Migrations.run(storage, engine.directory(), MvccSettings.defaults(store), clock);

      assertThat(storage.files())
          .noneMatch(file -> file.name().endsWith(".sst") && file.rows() == null);
      // RocksDB deletes the files on a background thread.
      await()
          .untilAsserted(
              () -> assertThat(storage.unlistedFiles()).noneMatch(name -> name.endsWith(".sst")));
    }
    assertOpensAt(last);
  }

  @Test
  void run_afterAKillDuringTheCopy_copiesAgain() throws IOException {
    Path other = release.resolve("other");
    FileSystemUtils.copyRecursively(store, other);
    var otherEngine = RocksDbSettings.defaults(other.resolve("db"));
    try (var storage = RocksDbStorageService.open(otherEngine)) {
      Migrations.run(storage, otherEngine.directory(), MvccSettings.defaults(other), clock);
    }
    FileSystemUtils.copyRecursively(other.resolve("log"), store.resolve("log"));
    try (Stream<Path> files = Files.walk(store.resolve("log"))) {
      for (Path segment : files.filter(file -> file.toString().endsWith(".log")).toList()) {
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), 5_000));
      }
    }

    assertOpensAt(last);
  }

  @Test
  void run_withoutRoomForTheLog_losesNothing() {
    LogDirectory full =
        new LogDirectory() {
          @Override
          public LogFiles open(LogIdentity identity) throws IOException {
            return new DiskLogDirectory(store.resolve("log")).open(identity);
          }

          @Override
          public void delete(String name) throws IOException {
            throw new IOException("No space left on device");
          }
        };
    MvccSettings settings = MvccSettings.defaults(store).with(new CommitLogOptions(full, 1 << 20));

    try (MvccStore opened = open(settings)) {
      assertThat(opened.state()).isEqualTo(StoreState.READ_ONLY);
      assertThat(opened.stateReason()).contains("space");
      assertThat(opened.visible().value()).isEqualTo(last);
    }

    assertOpensAt(last);
  }

  @Test
  void run_withAGapInTheLog_needsTheLossAccepted() throws Exception {
    removeRecord(last - 2);
    Files.delete(store.resolve("SYNCED")); // so that only the gap shows the loss

    assertThatThrownBy(() -> open(MvccSettings.defaults(store)).close())
        .hasMessageContainingAll("after revision " + (last - 3), "accept-data-loss");

    try (MvccStore opened = open(MvccSettings.defaults(store).withAcceptDataLoss(true))) {
      assertThat(opened.status().revisions().lost()).anyMatch(lost -> lost.contains(last));
    }
  }

  /** A checkpoint of 0.1.0 has the log records of the commits that ran while it was made. */
  @Test
  void run_onARestoredCopy_ignoresTheLaterCommits() {
    try (var copy = Migrations.openCopy(engine)) {
      Instant now = clock.instant();
      var _ =
          RestorePreparer.prepare(copy, new Revision(flushed), now, now, StoreId.of(7), last, null);
    }

    try (MvccStore opened = open(MvccSettings.defaults(store))) {
      assertThat(opened.status().revisions().lost()).anyMatch(lost -> lost.contains(last));
    }
    try (var storage = RocksDbStorageService.open(engine)) {
      assertThat(storage.hasRetiredFamily()).isFalse();
    }
  }

  private void assertOpensAt(long revision) {
    try (MvccStore opened = open(MvccSettings.defaults(store))) {
      assertThat(opened.state()).isEqualTo(StoreState.OPEN);
      assertThat(opened.status().revisions().lost()).isEmpty();
      assertThat(opened.visible().value()).isGreaterThanOrEqualTo(revision);
    }
  }

  private MvccStore open(MvccSettings settings) {
    return new StoreOpener(engine, settings, clock).open(MvccListener.NONE, null);
  }

  private void removeRecord(long revision) throws RocksDBException {
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (var familyOptions = new ColumnFamilyOptions();
        var options = new DBOptions()) {
      List<ColumnFamilyDescriptor> families =
          Stream.of("default", "meta", "versions", "log")
              .map(name -> new ColumnFamilyDescriptor(name.getBytes(US_ASCII), familyOptions))
              .toList();
      try (RocksDB db = RocksDB.open(options, engine.directory().toString(), families, handles)) {
        db.delete(handles.getLast(), MetaRow.longs(revision));
        handles.forEach(ColumnFamilyHandle::close);
      }
    }
  }
}

package io.varve.migration;

import static io.varve.migration.KilledMigration.row;
import static io.varve.migration.KilledMigration.rows;
import static io.varve.migration.OlderStore.OPENING_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.read.TableComparison;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that has all versions in its history, with keys and histories of awkward shapes. */
final class TableConversionTest {
  private static final long FLUSHED = 40;

  @TempDir private Path directory;

  private final List<Key> keys = new ArrayList<>();
  private final NavigableMap<byte[], byte[]> history = new TreeMap<>(Arrays::compareUnsigned);
  private final NavigableMap<byte[], byte[]> current = new TreeMap<>(Arrays::compareUnsigned);

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void conversion_killedAfterEachWrite_storesEachVersionOnce_andTheViewNeverChanges(int seed) {
    var random = new Random(seed);
    createRandomStore(random);
    StorageService expected = InMemoryStorageService.over(new InMemoryStorageService.State());
    ingest(expected, ColumnFamily.CURRENT, current);
    List<String> versions;
    try (var engine = RocksDbStorageService.open(database())) {
      versions = rows(VersionTables.iterateHistory(engine, KeyRange.ALL));
    }

    int kills =
        KilledMigration.run(
            database(),
            null,
            30_000,
            engine -> {
              StorageService view = Migrations.view(engine);
              assertThat(TableState.read(view).flushed()).isEqualTo(FLUSHED);
              assertThat(rows(VersionTables.union(view, KeyRange.ALL))).isEqualTo(versions);
              assertSameCurrentTable(view, expected, random);
            });

    assertThat(kills).isGreaterThan(8);
    try (var engine = RocksDbStorageService.open(database())) {
      assertThat(TableState.read(engine)).isEqualTo(new TableState(FLUSHED, current.size()));
      assertSameCurrentTable(engine, expected, random);
      long inline =
          current.values().stream().filter(row -> !CurrentRow.decode(row).isPointer()).count();
      assertThat((long) rows(VersionTables.iterateHistory(engine, KeyRange.ALL)).size())
          .isEqualTo(versions.size() - inline);
      TableComparison.run(engine);
    }
  }

  @Test
  void conversion_returnsTheSpaceOfTheMovedVersions() {
    createLargeStore();

    try (var engine = RocksDbStorageService.open(database())) {
      long before = engine.stats().liveSstBytes();
      Migrations.run(older(engine, engine, 1 << 20));

      assertThat(engine.stats().liveSstBytes()).isLessThan(before + before / 10);
    }
  }

  @Test
  void conversion_withoutSpace_changesNothing_andCountsTheFilesOfCheckpoints() throws IOException {
    createLargeStore();
    List<String> before;
    long needed;
    long alone;
    try (var engine = RocksDbStorageService.open(database())) {
      before = rows(engine);
      long stored = engine.stats().liveSstBytes();
      alone = new TableConversion(older(engine, engine, 1)).bytesNeeded();
      engine.checkpoint(directory.resolve("checkpoint"));
      needed = new TableConversion(older(engine, engine, 1)).bytesNeeded();
      assertThat(alone).isLessThan(stored);
      assertThat(needed).isGreaterThan(stored);

      OlderStore tooSmall = older(new SmallDisk(engine, alone), engine, 1);
      assertThatThrownBy(() -> Migrations.run(tooSmall))
          .hasFieldOrPropertyWithValue("code", ErrorCode.DISK_FULL)
          .hasMessageContaining(
              "needs %s bytes of free disk space, or %s once all checkpoints",
              needed + OPENING_BYTES, alone + OPENING_BYTES)
          .extracting(refusal -> ((StoreException) refusal).detail())
          .asString()
          .as("every caller sees the detail")
          .doesNotContain(" bytes");
    }

    try (var engine = RocksDbStorageService.open(database())) {
      assertThat(rows(engine)).isEqualTo(before);
      assertThat(
              Migrations.hasSpace(older(new SmallDisk(engine, alone + OPENING_BYTES), engine, 1)))
          .isFalse();
      try (Stream<Path> links = Files.list(directory.resolve("checkpoint"))) {
        for (Path link : links.toList()) {
          Files.delete(link);
        }
      }
      assertThat(Migrations.hasSpace(older(new SmallDisk(engine, alone), engine, 1)))
          .as("the opening takes space too")
          .isFalse();
      assertThat(
              Migrations.hasSpace(older(new SmallDisk(engine, alone + OPENING_BYTES), engine, 1)))
          .isTrue();
      Migrations.run(older(new SmallDisk(engine, needed), engine, 1 << 30));
      assertThat(TableState.read(engine).keys()).isEqualTo(history.size() - 1);
    }
  }

  private OlderStore older(StorageService storage, RocksDbStorageService engine, long batchBytes) {
    return new OlderStore(
        storage,
        engine,
        Migrations.sharedIn(database().directory()),
        null,
        InstantSource.system(),
        batchBytes);
  }

  private void assertSameCurrentTable(
      StorageService actual, StorageService expected, Random random) {
    for (Key key : keys) {
      byte[] row = CurrentRow.key(key);
      assertThat(actual.get(ColumnFamily.CURRENT, row)).isEqualTo(current.get(row));
    }
    for (int round = 0; round < 10; round++) {
      int first = random.nextInt(keys.size() - 1);
      Key end = random.nextBoolean() ? null : keys.get(random.nextInt(first + 1, keys.size()));
      var range = new KeyRange(random.nextBoolean() ? null : keys.get(first), end);
      try (StorageIterator one = new VersionTables(actual).iterateCurrent(range);
          StorageIterator other = new VersionTables(expected).iterateCurrent(range)) {
        for (int move = 0; move < 50; move++) {
          Consumer<StorageIterator> movement = movement(random, other.valid());
          movement.accept(one);
          movement.accept(other);
          assertThat(row(one)).isEqualTo(row(other));
        }
      }
    }
  }

  private Consumer<StorageIterator> movement(Random random, boolean isOnARow) {
    Key key = keys.get(random.nextInt(keys.size()));
    byte[] position =
        switch (random.nextInt(3)) {
          case 0 -> VersionedKeyCodec.lowerBound(key);
          case 1 -> VersionedKeyCodec.upperBound(key);
          default -> VersionedKeyCodec.encode(key, random.nextLong(1, FLUSHED));
        };
    return switch (random.nextInt(isOnARow ? 10 : 4)) {
      case 0 -> StorageIterator::seekToFirst;
      case 1 -> StorageIterator::seekToLast;
      case 2 -> rows -> rows.seek(position);
      case 3 -> rows -> rows.seekForPrev(position);
      case 4, 5, 6 -> StorageIterator::next;
      default -> StorageIterator::prev;
    };
  }

  /** Has versions above the flushed revision, as a flush leaves them that did not finish. */
  private void createRandomStore(Random random) {
    byte[] letters = {0, 1, -1};
    for (byte first : letters) {
      keys.add(Key.wrap(new byte[] {first}));
      for (byte second : letters) {
        keys.add(Key.wrap(new byte[] {first, second}));
        for (byte third : letters) {
          keys.add(Key.wrap(new byte[] {first, second, third}));
        }
      }
    }
    for (Key key : keys) {
      int gap = random.nextBoolean() ? 3 : 60;
      for (long at = random.nextInt(1, gap); at < FLUSHED + 20; at += random.nextInt(1, gap)) {
        int kind = random.nextInt(8);
        byte[] version =
            VersionValueCodec.encode(
                kind < 2 ? null : Value.of(at + "v".repeat(kind == 2 ? 2_100 : 10)));
        history.put(VersionedKeyCodec.encode(key, at), version);
        if (at <= FLUSHED) {
          current.remove(CurrentRow.key(key));
          if (kind >= 2) {
            current.put(CurrentRow.key(key), CurrentRow.of(at, version).encode());
          }
        }
      }
    }
    createStore();
  }

  private void createLargeStore() {
    var random = new Random(1);
    for (int i = 0; i < 8_000; i++) {
      byte[] value = new byte[1_500];
      random.nextBytes(value);
      history.put(
          VersionedKeyCodec.encode(Key.of("k" + i), 1),
          VersionValueCodec.encode(Value.wrap(value, null)));
    }
    createStore();
  }

  private void createStore() {
    history.put("\0\0flushed".getBytes(StandardCharsets.US_ASCII), MetaRow.longs(FLUSHED));
    try (var engine = RocksDbStorageService.open(database())) {
      engine.write(OlderStore.put("format", ByteBuffer.allocate(4).putInt(7).array()));
      engine.write(
          OlderStore.put("store-id", "0000000000000001".getBytes(StandardCharsets.US_ASCII)));
      ingest(engine, ColumnFamily.VERSIONS, history);
    }
  }

  private static void ingest(
      StorageService storage, ColumnFamily family, NavigableMap<byte[], byte[]> rows) {
    try (SstIngestion files = storage.ingest(family)) {
      rows.forEach(files::put);
      files.commit();
    }
  }

  private RocksDbSettings database() {
    return RocksDbSettings.defaults(directory.resolve("db")).withSstTargetBytes(512 << 10);
  }
}

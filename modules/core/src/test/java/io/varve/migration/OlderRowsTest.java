package io.varve.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.MirroredRange;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionState;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyRowCodec;
import io.varve.mvcc.mirror.MirroredRangeTable;
import io.varve.mvcc.prune.RetentionTable;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows of {@code meta} that earlier releases wrote. Never change the bytes of a row. */
final class OlderRowsTest {
  @TempDir private Path directory;

  private final StorageBatch rows = new StorageBatch();

  @BeforeEach
  void addFormatAndId() {
    put("format", "00000004");
    put("store-id", "30".repeat(16));
  }

  @Test
  void retention_becomesTheState() {
    put("retention", "0000000a00000000000493e0");
    put("group-floor", "0000000000000007");

    assertMigrated(
        storage -> {
          assertThat(RetentionTable.read(storage))
              .isEqualTo(
                  new RetentionState(
                      new RetentionPolicy(10, null, null, null),
                      List.of(),
                      SafePoints.NONE.raise(KeyRange.ALL, 7),
                      List.of()));
          assertThat(row(storage, "retention")).isEqualTo("none");
          assertThat(row(storage, "group-floor")).isEqualTo("none");
        });
  }

  @Test
  void retention_doesNotOverrideTheState() {
    String state = "03000000" + "00" + "01000001" + "00";
    put("retention", "0000000a00000000000493e0");
    put("group-floor", "0000000000000007");
    put("retention-state", state);

    assertMigrated(storage -> assertThat(row(storage, "retention-state")).isEqualTo(state));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0000000a", "000000000000000000000000", "00000001ffffffffffffffff"})
  void retention_damaged_isReported(String row) {
    put("retention", row);
    write();

    assertThatThrownBy(() -> Migrations.openCopy(database()).close())
        .hasFieldOrPropertyWithValue("code", ErrorCode.STORAGE_CORRUPTED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"in force", "lost", "replaced"})
  void mirroredRanges_leaveTheirIdempotencyRecord(String fate) {
    var id = IdempotencyId.of("varve", "mirrored ranges");
    byte[] ranges = HexFormat.of().parseHex("0000000161" + "00000002612f" + "00000002732f");
    var record = new IdempotencyRecord(id, Long.MAX_VALUE, ranges);
    ByteBuffer key = ByteBuffer.allocate(24).put(new MetaRow("outcome/").key());
    id.write(key);
    rows.put(
        ColumnFamily.META,
        key.array(),
        IdempotencyRowCodec.encodeRow(new CommittedIdempotencyRecord(record, 6, 0)));
    if (fate.equals("lost")) {
      put("lost/\0\0\0\0\0\0\0\5", "0000000000000010");
    } else if (fate.equals("replaced")) {
      put("mirrored-ranges", "");
    }

    List<MirroredRange> expected =
        fate.equals("in force")
            ? List.of(new MirroredRange("a", Key.of("a/"), Key.of("s/")))
            : List.of();
    assertMigrated(
        storage -> assertThat(new MirroredRangeTable(storage).ranges()).isEqualTo(expected));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void accounts_stayOnlyIfTheyMatchTheTotal(boolean matches) {
    String total = "0000000000000001" + "0000000000000019";
    String accounts = total + "0000000000000001" + "01fb" + total;
    put("outcome-accounts", accounts);
    put("outcome-total", matches ? total : "0000000000000002" + "0000000000000064");

    assertMigrated(
        storage ->
            assertThat(row(storage, "outcome-accounts")).isEqualTo(matches ? accounts : "none"));
  }

  @Test
  void expiries_stayOnlyIfTheirVersionIsStoredOrUnflushed() {
    for (String key : List.of("a", "b", "c", "d", "live")) {
      rows.put(ColumnFamily.META, expiry(2, key), new byte[0]);
    }
    rows.put(ColumnFamily.META, expiry(3, "unflushed"), new byte[0]);
    write();
    try (var engine = RocksDbStorageService.open(database());
        SstIngestion history = engine.ingest(ColumnFamily.VERSIONS)) {
      history.put("\0\0flushed".getBytes(StandardCharsets.US_ASCII), MetaRow.longs(2));
      history.put(
          VersionedKeyCodec.encode(Key.of("live"), 2), VersionValueCodec.encode(Value.of("v")));
      history.commit();
    }

    assertThat(KilledMigration.run(database(), null, 40, _ -> {})).isGreaterThan(6);

    try (var engine = RocksDbStorageService.open(database())) {
      assertThat(
              KilledMigration.rows(engine.iterate(ColumnFamily.META, new MetaRow("expiry/").key())))
          .map(row -> row.substring(0, row.indexOf('=')))
          .containsExactly(
              HexFormat.of().formatHex(expiry(2, "live")),
              HexFormat.of().formatHex(expiry(3, "unflushed")));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"00000000", "00000001", "0000000c"})
  void unknownFormat_isRefused_andNoRowChanges(String format) {
    put("format", format);
    put("group-floor", "0000000000000007");
    write();

    assertThatThrownBy(() -> Migrations.openCopy(database()).close())
        .hasFieldOrPropertyWithValue("code", ErrorCode.UNKNOWN_FORMAT)
        .hasMessageContainingAll(
            "format version " + Integer.parseInt(format, 16),
            "Run the version of Varve that wrote it");
    assertThatThrownBy(() -> Migrations.view(RocksDbStorageService.open(database())).close())
        .hasFieldOrPropertyWithValue("code", ErrorCode.UNKNOWN_FORMAT);
    try (var engine = RocksDbStorageService.open(database())) {
      assertThat(KilledMigration.rows(engine)).hasSize(3);
      assertThat(row(engine, "format")).isEqualTo(format);
    }
  }

  @Test
  void storeIdWithoutAFormat_isRefused() {
    rows.delete(ColumnFamily.META, new MetaRow("format").key());
    write();

    assertThatThrownBy(() -> Migrations.openCopy(database()).close())
        .hasFieldOrPropertyWithValue("code", ErrorCode.UNKNOWN_FORMAT);
  }

  /** Checks the view before the migration and after each kill, and then the migrated store. */
  private void assertMigrated(Consumer<StorageService> check) {
    write();
    var _ =
        KilledMigration.run(database(), null, 1, engine -> check.accept(Migrations.view(engine)));
    try (var engine = RocksDbStorageService.open(database())) {
      check.accept(engine);
      assertThat(row(engine, "format")).isEqualTo("0000000a");
    }
  }

  private static byte[] expiry(long revision, String key) {
    return ByteBuffer.allocate(23 + key.length())
        .put(new MetaRow("expiry/").key())
        .put(MetaRow.longs(1_000, revision))
        .put(key.getBytes(StandardCharsets.US_ASCII))
        .array();
  }

  private void put(String name, String hex) {
    rows.put(ColumnFamily.META, new MetaRow(name).key(), HexFormat.of().parseHex(hex));
  }

  private void write() {
    try (var engine = RocksDbStorageService.open(database())) {
      engine.write(rows);
    }
  }

  private static String row(StorageService storage, String name) {
    byte[] row = storage.get(ColumnFamily.META, new MetaRow(name).key());
    return row == null ? "none" : HexFormat.of().formatHex(row);
  }

  private RocksDbSettings database() {
    return RocksDbSettings.defaults(directory.resolve("db"));
  }
}

package io.varve.migration;

import static io.varve.migration.KilledMigration.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.schema.VersionTables;
import io.varve.offline.CheckCommand;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreOpener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The databases of each release, when their migration is killed or cannot run. {@link
 * ReleasedStoresIT} shows that a migration without a kill keeps everything.
 */
@Tag("system")
final class ReleasedDatabasesTest {
  private static final List<String> STORES = List.of("store", "cluster-node", "half-converted");
  private static final List<String> COPIES =
      List.of("checkpoint", "backup-file", "continuous-backup");

  @TempDir private static Path releases;

  @TempDir private Path temporary;

  @BeforeAll
  static void unpack() throws IOException {
    for (String release : ReleaseData.releases()) {
      ReleaseData.unpack(release, Files.createDirectory(releases.resolve(release)));
    }
  }

  static Stream<Arguments> all() throws IOException {
    return Stream.concat(stores(), existing(COPIES));
  }

  static Stream<Arguments> stores() throws IOException {
    return existing(STORES);
  }

  private static Stream<Arguments> existing(List<String> kinds) throws IOException {
    return ReleaseData.releases().stream()
        .flatMap(
            release ->
                kinds.stream()
                    .filter(kind -> Files.exists(releases.resolve(release).resolve(kind)))
                    .map(kind -> Arguments.of(release, kind)));
  }

  @ParameterizedTest
  @MethodSource("all")
  void migration_killedAfterEachWrite_endsInTheSameRows(String release, String kind)
      throws IOException {
    Path whole = copy(release, kind, "whole");
    Path killed = copy(release, kind, "killed");
    boolean isStore = STORES.contains(kind);
    List<String> expected;
    List<String> versions;
    long batchBytes;
    boolean isConverted;
    try (var engine = RocksDbStorageService.open(database(whole))) {
      isConverted = ConversionState.read(engine).boundary() == null;
      long bytes = engine.approximateBytes(ColumnFamily.VERSIONS, new byte[1], new byte[] {-1});
      batchBytes = bytes > 20_000 ? 1 << 20 : 10_000;
      MvccSettings settings = isStore ? MvccSettings.defaults(whole) : null;
      Migrations.run(
          new OlderStore(engine, engine, _ -> false, settings, InstantSource.system(), 1 << 30));
      expected = rows(engine);
      versions = versions(engine);
    }

    int kills =
        KilledMigration.run(
            database(killed),
            isStore ? MvccSettings.defaults(killed) : null,
            batchBytes,
            engine -> assertThat(versions(Migrations.view(engine))).isEqualTo(versions));

    assertThat(kills).isGreaterThanOrEqualTo(isConverted ? 0 : 4);
    try (var engine = RocksDbStorageService.open(database(killed))) {
      assertThat(rows(engine)).isEqualTo(expected);
      assertThat(engine.hasRetiredFamily()).isFalse();
    }
    if (isStore) {
      assertThat(content(killed, release, kind)).isEqualTo(content(whole, release, kind));
    }
  }

  @ParameterizedTest
  @MethodSource("stores")
  void check_findsNothing_andChangesNothing(String release, String kind) throws IOException {
    Path store = copy(release, kind, "store");
    Map<Path, Integer> before = files(store);
    var out = new ByteArrayOutputStream();

    boolean isIntact =
        new CheckCommand()
            .run(
                store,
                store.resolve("log"),
                store.resolve("checkpoints"),
                new PrintStream(out, true, StandardCharsets.UTF_8));

    assertThat(isIntact).as(out.toString(StandardCharsets.UTF_8)).isTrue();
    assertThat(files(store)).isEqualTo(before);
  }

  @Test
  void damagedStore_staysReadable_andIsMigratedOnceItIsRepaired() throws IOException {
    Path store = copy("0.4.0", "store", "damaged");
    Path largest;
    try (var engine = RocksDbStorageService.openReadOnly(database(store), temporary)) {
      largest =
          store
              .resolve("db")
              .resolve(
                  engine.files().stream()
                      .filter(
                          file ->
                              file.rows() != null && file.rows().family() == ColumnFamily.VERSIONS)
                      .max(Comparator.comparingLong(StorageFile::bytes))
                      .orElseThrow()
                      .name());
    }
    byte[] intact = Files.readAllBytes(largest);
    byte[] damaged = intact.clone();
    damaged[damaged.length / 2] ^= 1; // among the keys below middle/
    Files.write(largest, damaged);
    Path whole = copy("0.4.0", "store", "whole");
    var zone = KeyRange.prefix(Key.of("zone/"));

    try (MvccStore opened = open(store, "0.4.0", "store");
        MvccStore other = open(whole, "0.4.0", "store");
        Snapshot actual = opened.snapshot();
        Snapshot expected = other.snapshot()) {
      assertThat(opened.state()).isEqualTo(StoreState.READ_ONLY);
      assertThat(opened.needsReopening()).isFalse();
      assertThat(actual.scan(zone, ScanOptions.first(100)).entries())
          .isNotEmpty()
          .isEqualTo(expected.scan(zone, ScanOptions.first(100)).entries());
    }

    Files.write(largest, intact);
    assertThat(content(store, "0.4.0", "store")).isEqualTo(content(whole, "0.4.0", "store"));
  }

  /** Lists the live keys, and then all versions. */
  private static List<String> versions(StorageService storage) {
    var tables = new VersionTables(storage);
    List<String> all = new ArrayList<>(rows(tables.iterateCurrent(KeyRange.ALL)));
    all.addAll(rows(tables.iterateAll(KeyRange.ALL)));
    return all;
  }

  /** Returns the digest of the newest state, which includes the replayed commits. */
  private static String content(Path directory, String release, String kind) {
    try (MvccStore store = open(directory, release, kind)) {
      assertThat(store.state()).as(store.stateReason()).isEqualTo(StoreState.OPEN);
      return store.digest(store.visible(), () -> {}).sha256();
    }
  }

  private static MvccStore open(Path directory, String release, String kind) {
    Path recorded = releases.resolve(release).resolve(kind + ".json");
    var clock = InstantSource.fixed(RecordedResponses.read(recorded).time());
    return new StoreOpener(database(directory), MvccSettings.defaults(directory), clock)
        .open(MvccListener.NONE, null);
  }

  private static RocksDbSettings database(Path directory) {
    return RocksDbSettings.defaults(directory.resolve("db"));
  }

  /** Returns a new directory whose {@code db} is the database in a kind of data. */
  private Path copy(String release, String kind, String name) throws IOException {
    Path source = releases.resolve(release).resolve(kind);
    Path target = temporary.resolve(name);
    Files.createDirectories(target.resolve("db"));
    switch (kind) {
      case "checkpoint" ->
          FileSystemUtils.copyRecursively(last(source.resolve("checkpoints")), target);
      case "backup-file" -> {
        try (var tar = new TarArchiveInputStream(Files.newInputStream(last(source)))) {
          for (TarArchiveEntry file = tar.getNextEntry(); file != null; file = tar.getNextEntry()) {
            Files.copy(tar, file.resolveIn(target));
          }
        }
      }
      case "continuous-backup" -> {
        Path backup = last(source);
        JsonNode manifest = JsonMapper.shared().readTree(last(backup.resolve("checkpoints")));
        for (JsonNode file : manifest.get("files")) {
          Files.copy(
              backup.resolve("files").resolve(file.get("sha256").asString()),
              target.resolve("db").resolve(file.get("name").asString()));
        }
      }
      default -> FileSystemUtils.copyRecursively(source, target);
    }
    return target;
  }

  private static Path last(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.max(Comparator.naturalOrder()).orElseThrow();
    }
  }

  private static Map<Path, Integer> files(Path directory) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }
}

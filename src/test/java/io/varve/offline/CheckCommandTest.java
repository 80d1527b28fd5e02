package io.varve.offline;

import static java.io.OutputStream.nullOutputStream;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.varve.checkpoint.CheckpointFixture;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.read.Snapshot;
import io.varve.storage.BitRot;
import io.varve.storage.rocksdb.NoLeaks;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link CheckCommand}, which also follow the remedies that it names. */
@Timeout(120)
@ExtendWith(NoLeaks.class)
final class CheckCommandTest {
  private static final int KEYS = 200;

  @TempDir private Path data;
  @TempDir private Path elsewhere;

  private final CheckpointFixture.Engine engine = new CheckpointFixture.Engine();

  private MvccStore open(Path directory) {
    return MvccStoreFactory.open(
        engine.open(directory.resolve("db")),
        MvccSettings.defaults(directory),
        InstantSource.system(),
        StoreId.of(1),
        MvccListener.NONE);
  }

  private CheckpointService checkpoints(Supplier<MvccStore> store) {
    return new CheckpointService(
        store,
        new CheckpointSettings(data, data.resolve("checkpoints"), "1"),
        engine,
        InstantSource.system(),
        () -> StoreId.of(2));
  }

  private static Key key(int number) {
    return Key.of("k" + (100 + number));
  }

  /** Writes the keys in four commits, and flushes them to a file, which it returns. */
  private Path flushKeys(MvccStore store) {
    Random random = new Random(1);
    for (int first = 0; first < KEYS; first += KEYS / 4) {
      Write[] writes = new Write[KEYS / 4];
      for (int i = 0; i < writes.length; i++) {
        byte[] noise = new byte[1000];
        random.nextBytes(noise);
        writes[i] = new Write(key(first + i), Value.wrap(noise, null));
      }
      var _ = StoreCommits.commit(store, writes);
    }
    var _ = store.flush();
    return data.resolve("db").resolve(store.storage().files().getLast().name());
  }

  /** Runs the command, and asserts its verdict and that it has changed nothing. */
  private static String check(Path directory, boolean isIntact) {
    Map<String, String> before = CheckpointFixture.bytes(directory);
    var out = new ByteArrayOutputStream();
    boolean verdict =
        new CheckCommand()
            .run(
                directory,
                directory.resolve("log"),
                directory.resolve("checkpoints"),
                new PrintStream(out, true, UTF_8));
    assertThat(verdict).as(out.toString(UTF_8)).isEqualTo(isIntact);
    assertThat(CheckpointFixture.bytes(directory).equals(before)).as("unchanged").isTrue();
    return out.toString(UTF_8);
  }

  private static Matcher find(String pattern, String report) {
    Matcher found = Pattern.compile(pattern).matcher(report);
    assertThat(found.find()).as(report).isTrue();
    return found;
  }

  private static Path file(Path directory, String pattern) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> file.getFileName().toString().matches(pattern))
          .min(Comparator.naturalOrder())
          .orElseThrow();
    }
  }

  @Test
  void emptyStore_isIntact_andIsNotCheckedWhileItIsOpen() {
    try (MvccStore _ = open(data)) {
      StoreFailure.expect(
          ErrorCode.STORE_LOCKED,
          () -> new CheckCommand().run(data, data, data, new PrintStream(nullOutputStream())));
    }
    assertThat(check(data, true)).isEqualToIgnoringNewLines("No damage was found.");
    assertThatIllegalArgumentException().isThrownBy(() -> check(elsewhere, true));
  }

  @Test
  void damagedBlock_isLocated_andTheOtherKeysCanBeSaved() throws IOException {
    Path file;
    try (MvccStore store = open(data)) {
      file = flushKeys(store);
    }
    BitRot.flipBit(file, Files.size(file) / 2);

    String report = check(data, false);

    assertThat(report)
        .contains("Damaged: db/" + file.getFileName(), "This file has current versions.", "export");
    Matcher keys = find("keys from \"(.*)\" to \"(.*)\"", report);
    try (MvccStore store = open(data);
        Snapshot now = store.snapshot()) {
      ScanOptions all = ScanOptions.first(KEYS);
      int below = now.scan(new KeyRange(null, Key.of(keys.group(1))), all).entries().size();
      int above = now.scan(KeyRange.ALL.after(Key.of(keys.group(2)), false), all).entries().size();
      assertThat(below + above).isBetween(KEYS - 10, KEYS - 1);
    }
  }

  /** A data block, and the footer, without which the store does not open. */
  @ParameterizedTest
  @ValueSource(doubles = {0.5, 1})
  void intactCopyOfAFile_isNamed_andLosesNothing(double share) throws IOException {
    Path file;
    try (MvccStore store = open(data)) {
      file = flushKeys(store);
      var _ = checkpoints(() -> store).create(CheckpointOrigin.MANUAL);
    }
    byte[] content = Files.readAllBytes(file);
    Files.delete(file); // the checkpoint has a hard link
    Files.write(file, content);
    BitRot.flipBit(file, (long) (share * (content.length - 1)));

    String report = check(data, false);

    assertThat(report).contains("Findings: 1.", "Affects: The keys");
    Matcher copy = find("Copy (.*) over (.*), and start", report);
    Files.copy(Path.of(copy.group(1)), Path.of(copy.group(2)), REPLACE_EXISTING);
    check(data, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"MANIFEST-.*", "CURRENT", "missing SST file", "shared SST file"})
  void otherDamage_namesTheNewestIntactCheckpoint(String damaged) throws IOException {
    Path sst;
    String intact;
    try (MvccStore store = open(data)) {
      var _ = StoreCommits.commit(store, new Write(Key.of("old"), Value.of("v")));
      intact = checkpoints(() -> store).create(CheckpointOrigin.MANUAL).id();
      sst = flushKeys(store);
      if (damaged.startsWith("shared")) {
        var _ = checkpoints(() -> store).create(CheckpointOrigin.MANUAL);
      }
    }
    Path file = damaged.endsWith("file") ? sst : file(data.resolve("db"), damaged);
    if (damaged.startsWith("missing")) {
      Files.delete(file);
    } else {
      BitRot.flipBit(file, Files.size(file) / 2);
    }

    String report = check(data, false);

    assertThat(report).contains("Damaged: db/" + file.getFileName());
    assertThat(find("--varve.restore=(\\S+)\\.", report).group(1)).isEqualTo(intact);
    assertThat(checkpoints(() -> open(data)).restoreAtStart(intact)).isNotNull();
    try (MvccStore store = open(data);
        Snapshot now = store.snapshot()) {
      assertThat(now.get(Key.of("old"))).isNotNull();
      store.integrity().verifyFiles();
    }

    assertThat(report).doesNotContain("RESTORED");
    Files.writeString(data.resolve("db/CURRENT"), "damaged again");
    assertThat(check(data, false)).contains("Delete the file db/RESTORED first");
  }

  @Test
  void damagedLog_costsKeysOnlyAboveTheFlushedRevision() throws IOException {
    Path crashed = elsewhere.resolve("crashed");
    try (MvccStore store = open(data)) {
      for (int i = 1; i <= 6; i++) {
        var _ = StoreCommits.commit(store, new Write(key(i), Value.of("value " + i)));
        if (i == 3) {
          var _ = store.flush();
        }
      }
      CheckpointFixture.copy(data, crashed);
    }
    check(crashed, true);
    Path segment = file(crashed.resolve("log"), ".*\\.log");
    String content = Files.readString(segment, ISO_8859_1);

    BitRot.flipBit(segment, content.indexOf("value 2"));
    assertThat(check(crashed, false))
        .contains("Damaged: log/" + segment.getFileName(), "revisions 2 to 2", "Affects: No key")
        .contains("Findings: 1.");

    BitRot.flipBit(segment, content.indexOf("value 5"));
    assertThat(check(crashed, false))
        .contains("read-only at revision 4", "--varve.recovery.accept-data-loss=true");
  }

  @Test
  void copyOfACheckpoint_isVerifiedUnderAnyName() throws IOException {
    Path backup = elsewhere.resolve("backup");
    try (MvccStore store = open(data)) {
      var _ = flushKeys(store);
      String id = checkpoints(() -> store).create(CheckpointOrigin.MANUAL).id();
      CheckpointFixture.copy(data.resolve("checkpoints").resolve(id), backup);
    }
    check(backup, true);
    Path file = file(backup, ".*\\.sst");

    BitRot.flipBit(file, 0);

    assertThat(check(backup, false)).contains("checkpoint backup", "db/" + file.getFileName());
  }
}

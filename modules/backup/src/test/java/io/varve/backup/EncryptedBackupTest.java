package io.varve.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.backup.encryption.Keyset;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.ManualClock;
import io.varve.mvcc.read.StateDigest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.apache.commons.io.input.BrokenInputStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A continuous backup with a keyset. {@link BackupDamageTest} damages each of its objects. */
@NullMarked
final class EncryptedBackupTest {
  private final ManualClock clock = new ManualClock(1_800_000_000_000L);
  private final Path temp;
  private final Path keyset;
  private final BackupFixture source;

  EncryptedBackupTest(@TempDir Path temp) throws IOException {
    this.temp = temp;
    keyset = Files.writeString(temp.resolve("keyset"), Keyset.withNewKey(null));
    source = new BackupFixture(temp.resolve("source"), temp.resolve("bucket"), clock);
  }

  @AfterEach
  void close() {
    source.close();
  }

  private void runWith(@Nullable Path keys, boolean allowsUnencrypted) {
    source.close();
    source.encryption = new BackupEncryption(keys, allowsUnencrypted);
    source.start();
    write();
    write();
  }

  private void write() {
    var _ = source.put("payroll/" + clock.millis(), "confidential");
    source.upload();
  }

  private void outliveTheBackup() {
    for (int i = 0; i < 2; i++) {
      clock.advance(BackupFixture.KEEP_AGE);
      write();
    }
  }

  private Map<Path, String> bucket() throws IOException {
    Map<Path, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(source.bucket)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return all;
  }

  private void assertEncryptedAndRestorable() throws IOException {
    assertThat(source.backup().error()).isNull();
    assertThat(bucket().values())
        .isNotEmpty()
        .allSatisfy(
            object ->
                assertThat(object)
                    .startsWith("VARVEEN1")
                    .doesNotContain("payroll", "confidential", "rocksdb"));
    BackupLocation strict = source.location().with(new BackupEncryption(keyset, false));
    assertThat(strict.verify(_ -> {})).hasSize(1);
    try (var target = new BackupFixture(temp.resolve("target"), temp.resolve("unused"), clock)) {
      var _ = target.restore(strict, null);
      assertThat(target.digest()).isEqualTo(source.digest());
    }
  }

  @Test
  void objects_haveNoPlainText_andAreUploadedOnce() throws IOException {
    runWith(keyset, false);
    source.onCall = (call, path) -> assertThat(call).as(path).isNotEqualTo("replace");
    clock.advance(BackupFixture.INTERVAL);
    runWith(keyset, false);

    assertThat(source.catalog().checkpoints()).hasSize(2);
    assertEncryptedAndRestorable();
  }

  @ParameterizedTest
  @ValueSource(strings = {"unset", "other", "missing", "empty"})
  void wrongKeyset_changesNeitherTheBackupNorTheStore(String kind) throws IOException {
    runWith(keyset, false);
    Map<Path, String> before = bucket();
    Files.writeString(temp.resolve("other"), Keyset.withNewKey(null));
    Files.writeString(temp.resolve("empty"), "");
    clock.advance(BackupFixture.KEEP_AGE);

    runWith(kind.equals("unset") ? null : temp.resolve(kind), true);

    assertThat(source.backup().error()).contains("keyset");
    assertThat(bucket()).isEqualTo(before);
    StateDigest state = source.digest();
    assertThatThrownBy(() -> source.restore(source.location(), null))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.BACKUP_KEY_MISSING));
    assertThat(source.digest()).isEqualTo(state);
    runWith(keyset, false);
    assertEncryptedAndRestorable();
  }

  @Test
  void wrongKeyset_atRuntime_stopsUploads() throws IOException {
    runWith(keyset, false);
    Map<Path, String> before = bucket();
    String id = Files.readString(keyset).replaceAll("(?s).*\"keyId\": ?(\\d+).*", "$1");

    Files.writeString(keyset, Keyset.withNewKey(null));
    write();

    assertThat(source.backup().error()).contains("(keyId " + id + "), which is not in");
    assertThat(bucket()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wrongKeyset_duringACheckpointUpload_overwritesNoObject(boolean hasBegun) throws IOException {
    runWith(keyset, false);
    Map<Path, String> before = bucket();
    String right = Files.readString(keyset);
    Runnable swap = () -> Uncheck.get(() -> Files.writeString(keyset, Keyset.withNewKey(null)));
    clock.advance(BackupFixture.INTERVAL);
    source.backup().uploadLog();
    before.keySet().retainAll(bucket().keySet());

    if (hasBegun) {
      source.onCall =
          (call, path) -> {
            if (call.equals("created") && path.contains(BackupCheckpoint.UPLOADING)) {
              swap.run();
            }
          };
    } else {
      swap.run();
    }
    source.backup().uploadCheckpointIfDue();

    assertThat(source.backup().error()).contains("which is not in");
    assertThat(bucket()).containsAllEntriesOf(before);
    source.onCall = (_, _) -> {};
    Files.writeString(keyset, right);
    runWith(keyset, false);
    assertEncryptedAndRestorable();
  }

  @Test
  void rotation_endsTheNeedForTheOldKey() throws IOException {
    runWith(keyset, false);
    Files.writeString(keyset, Keyset.withNewKey(keyset));
    write();
    assertThat(source.catalog().checkpoints()).hasSize(2);
    assertThat(source.location().verify(_ -> {})).hasSize(1);
    outliveTheBackup();

    Files.writeString(keyset, Files.readString(keyset).replaceFirst("ENABLED", "DISABLED"));
    write();

    assertEncryptedAndRestorable();
  }

  @Test
  void plainBackup_isContinuedOnlyIfThatIsAllowed() throws IOException {
    runWith(null, false);
    Map<Path, String> before = bucket();
    assertThat(before.toString()).contains("payroll", "confidential");

    runWith(keyset, false);
    assertThat(source.backup().error()).contains("allow-unencrypted");
    assertThat(bucket()).isEqualTo(before);
    assertThatThrownBy(() -> source.restore(source.location(), null))
        .hasMessageContaining("is not encrypted");

    runWith(keyset, true);
    assertThat(source.location().verify(_ -> {})).hasSize(1);
    outliveTheBackup();
    assertEncryptedAndRestorable();
  }

  @Test
  void movedOrModifiedObject_isReportedAsDamaged() throws IOException {
    var plain = new DirectoryObjectStore(source.bucket);
    var objects = new BackupObjects(plain, new BackupEncryption(keyset, false), null);
    objects.create("a/log/1", ObjectStore.Content.of(new byte[] {7}));
    byte[] intact = plain.read("a/log/1", InputStream::readAllBytes);

    assertDamaged(objects, "b/log/1", intact);
    assertDamaged(objects, "a/log/2", intact);
    assertDamaged(objects, "a/log/1", Arrays.copyOf(intact, intact.length + 1));
    for (int i = 0; i < intact.length; i++) {
      byte[] changed = intact.clone();
      changed[i] ^= 1;
      assertDamaged(objects, "a/log/1", changed);
      assertDamaged(objects, "a/log/1", Arrays.copyOf(intact, i));
    }
  }

  private static void assertDamaged(BackupObjects objects, String path, byte[] stored) {
    objects.stored().replace(path, ObjectStore.Content.of(stored));
    assertThatThrownBy(
            () -> objects.read(path, InputStream::readAllBytes), "%s bytes", stored.length)
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BACKUP_DAMAGED));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4039, 4040, 4041, 8120, 8121, 100_000})
  void encryptedSize_isPredicted_andABrokenTransferIsAnIoError(int bytes) throws IOException {
    var encryption = new BackupEncryption(keyset, false);
    var stored = new ByteArrayOutputStream();
    try (OutputStream out = encryption.encrypt("name", stored)) {
      out.write(new byte[bytes]);
    }

    assertThat(stored.size()).isEqualTo(encryption.storedBytes("name", bytes));
    for (int received : List.of(30, stored.size() - 1)) {
      var broken =
          new SequenceInputStream(
              new ByteArrayInputStream(stored.toByteArray(), 0, received), new BrokenInputStream());
      assertThatThrownBy(() -> encryption.decrypt(broken, "It", "name"::equals).readAllBytes())
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void newStoreWithoutTheKeyset_writesNoPlainTextBesideAnEncryptedStore() throws IOException {
    runWith(keyset, false);
    try (var successor = new BackupFixture(temp.resolve("successor"), source.bucket, clock)) {
      successor.start();
      var _ = successor.put("payroll/new", "confidential");
      successor.upload();

      assertThat(successor.backup().error()).contains("keyset");
    }
    assertEncryptedAndRestorable();
  }
}

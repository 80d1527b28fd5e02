package io.varve.mvcc.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link SyncedRevisionFile}. */
final class SyncedRevisionFileTest {
  private static final StoreId ID = StoreId.of(0xAB);

  @TempDir Path directory;

  private final List<String> warnings = new ArrayList<>();

  private SyncedRevisionFile file() {
    return new SyncedRevisionFile(directory, ID);
  }

  @Test
  void raiseTo_goldenContent() throws IOException {
    file().raiseTo(258);

    assertThat(directory.resolve("SYNCED")).hasContent("73e8acf249110d81\n258\n");
    assertThat(directory.resolve("SYNCED.tmp")).doesNotExist();
    assertThat(file().read(warnings::add)).isEqualTo(258);
  }

  @Test
  void raiseTo_replacesTheFileOfTheRunBefore() {
    file().raiseTo(123_456);
    SyncedRevisionFile next = file();
    next.raiseTo(7);
    assertThat(next.read(warnings::add)).as("of another run").isEqualTo(7);
    next.raiseTo(6);

    assertThat(next.read(warnings::add)).isEqualTo(7);
  }

  @Test
  void raiseTo_leftOverTemporaryFile() throws IOException {
    Files.writeString(directory.resolve("SYNCED.tmp"), "a longer text that a crash left behind\n");
    file().raiseTo(7);

    assertThat(file().read(warnings::add)).isEqualTo(7);
  }

  @Test
  void raiseTo_directoryIsGone() {
    SyncedRevisionFile file = new SyncedRevisionFile(directory.resolve("absent"), ID);

    StoreFailure.expect(ErrorCode.STORAGE_IO, () -> file.raiseTo(7));
  }

  @Test
  void read_fileOfVersion020() throws IOException {
    Files.writeString(directory.resolve("SYNCED"), "00000000000000ab\n258\n");

    assertThat(file().read(warnings::add)).isEqualTo(258);
    assertThat(warnings).isEmpty();
  }

  @Test
  void read_noFile() {
    assertThat(file().read(warnings::add)).isZero();
  }

  @Test
  void read_fileOfAnotherStore() {
    new SyncedRevisionFile(directory, StoreId.of(1)).raiseTo(258);

    assertThat(file().read(warnings::add)).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "00000000000000ab",
        "00000000000000ab\n",
        "00000000000000ab\n25", // cut short: it may have been 258
        "73e8acf249110d81\n259\n", // one bit differs
        "00000000000000ab\n-1\n",
        "00000000000000ab\nabc\n",
        "00000000000000ab\n99999999999999999999\n",
        "00000000000000ab\n9007199254740992\n", // above 2^53 - 1
        "00000000000000ab\n258\n1\n",
        "\u00fc\n1\n"
      })
  void read_damagedFile(String content) throws IOException {
    Files.writeString(directory.resolve("SYNCED"), content);

    assertThat(file().read(warnings::add)).isZero();
    assertThat(warnings).singleElement().asString().contains("SYNCED is damaged");
  }
}

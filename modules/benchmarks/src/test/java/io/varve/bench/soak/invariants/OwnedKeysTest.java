package io.varve.bench.soak.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.bench.soak.store.Change;
import io.varve.bench.soak.store.StoredEntry;
import io.varve.bench.soak.store.Version;
import java.util.List;
import java.util.Scanner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a worker knows of its own keys, and what proves a store wrong about them. */
final class OwnedKeysTest {
  private final WrongResponses wrong = new WrongResponses();
  private final OwnedKeys keys = new OwnedKeys(List.of("a", "b"), wrong);

  private void put(String key, String value, long revision) {
    keys.acknowledged(List.of(new Change.Put(key, value)), revision, 0);
  }

  private void delete(String key, long revision) {
    keys.acknowledged(List.of(new Change.Delete(key)), revision, 0);
  }

  @Test
  void whatWasWritten_isRight() {
    keys.check("a", null, 0);
    put("a", "1", 3);
    keys.check("a", new StoredEntry("a", "1", 3), 0);
    keys.checkAll(List.of(new StoredEntry("a", "1", 3)), 0);
    delete("a", 4);
    keys.check("a", null, 0);
    keys.checkAll(List.of(), 0);
    assertThat(wrong.first()).isEmpty();
  }

  @Test
  void lostWrite() {
    put("a", "1", 3);
    keys.check("a", null, 0);
    assertThat(wrong.first()).singleElement().asString().startsWith("own write not read");
  }

  @Test
  void staleRead() {
    put("a", "1", 3);
    put("a", "2", 5);
    keys.check("a", new StoredEntry("a", "1", 3), 0);
    assertThat(wrong.count()).isOne();
  }

  @Test
  void rightValue_underAnotherRevision() {
    put("a", "1", 3);
    keys.check("a", new StoredEntry("a", "1", 4), 0);
    assertThat(wrong.count()).isOne();
  }

  @Test
  void deletedKey_isBack() {
    put("a", "1", 3);
    delete("a", 4);
    keys.check("a", new StoredEntry("a", "1", 3), 0);
    assertThat(wrong.count()).isOne();
  }

  @Test
  void scan_lacksAKey() {
    put("a", "1", 3);
    put("b", "2", 4);
    keys.checkAll(List.of(new StoredEntry("b", "2", 4)), 0);
    assertThat(wrong.first()).singleElement().asString().contains("a should be 1 at 3");
  }

  @Test
  void scan_holdsAKeyTwice() {
    put("a", "1", 3);
    keys.checkAll(List.of(new StoredEntry("a", "1", 3), new StoredEntry("a", "1", 3)), 0);
    assertThat(wrong.first()).singleElement().asString().startsWith("unknown entry");
  }

  @Test
  void writeInDoubt_mayBeThere() {
    put("a", "1", 3);
    keys.inDoubt(List.of(new Change.Put("a", "2")));
    keys.check("a", new StoredEntry("a", "2", 9), 0);
    assertThat(keys.past("a").getFirst()).isEqualTo(new OwnedKeys.Known(9, "2", 0));
    assertThat(wrong.first()).isEmpty();
  }

  @Test
  void writeInDoubt_mayBeMissing_andThenMustStayMissing() {
    put("a", "1", 3);
    keys.inDoubt(List.of(new Change.Put("a", "2")));
    keys.check("a", new StoredEntry("a", "1", 3), 0);
    assertThat(wrong.first()).isEmpty();
    keys.check("a", new StoredEntry("a", "2", 9), 0);
    assertThat(wrong.count()).isOne();
  }

  @Test
  void writeInDoubt_mustNotBringAnythingElse() {
    put("a", "1", 3);
    keys.inDoubt(List.of(new Change.Put("a", "2")));
    keys.check("a", null, 0);
    assertThat(wrong.count()).isOne();
  }

  @Test
  void deleteInDoubt_mayBeDone() {
    put("a", "1", 3);
    keys.inDoubt(List.of(new Change.Delete("a")));
    keys.check("a", null, 0);
    assertThat(keys.isPresent("a")).isFalse();
    assertThat(wrong.first()).isEmpty();
  }

  /**
   * The key is written at revisions 1 to 6, and deleted at 2 and 4. A version is shown by its
   * revision, and by a question mark too if it has another value.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // case, keep-versions, the last revision that is older than keep-age, history, is it right
    "all, 8, 6, 6 5 4 3 2 1, true",
    "the newest, 1, 6, 6, true",
    "nothing, 1, 6, '', false",
    "fewer than keep-versions, 2, 6, 6, false",
    "superseded within keep-age, 1, 5, 6, false",
    "an old tombstone went with its past, 8, 4, 6 5, true",
    "a recent tombstone went with its past, 8, 3, 6 5, false",
    "a tombstone went without its past, 8, 4, 6 5 3, false",
    "a hole under an old tombstone, 8, 4, 6 5 4 2, true",
    "a hole under a recent tombstone, 8, 3, 6 5 4 2, false",
    "a hole below keep-versions, 1, 6, 6 3, true",
    "a hole within keep-versions, 2, 6, 6 4, false",
    "a hole within keep-age, 1, 5, 6 4, false",
    "another value, 1, 6, 6 3?, false",
    "another order, 1, 6, 6 3 5, false",
    "a version twice, 1, 6, 6 5 5, false",
    "a version that nobody wrote, 1, 6, 7 6, false"
  })
  void history_lacksOnlyWhatPruneMayRemove(
      String name, int keepVersions, long cutoff, String history, boolean isRight) {
    for (long revision = 1; revision <= 6; revision++) {
      String value = version(Long.toString(revision)).value();
      Change change = value == null ? new Change.Delete("a") : new Change.Put("a", value);
      keys.acknowledged(List.of(change), revision, revision);
    }
    List<Version> found = new Scanner(history).tokens().map(OwnedKeysTest::version).toList();
    keys.checkHistory("a", found, keepVersions, nanos -> nanos > cutoff);
    assertThat(wrong.first()).hasSize(isRight ? 0 : 1);
  }

  private static Version version(String text) {
    long revision = Long.parseLong(text.substring(0, 1));
    return new Version(revision, revision == 2 || revision == 4 ? null : text);
  }

  @Test
  void history_mayHoldAWriteInDoubt_thatWasOverwrittenUnread() {
    put("a", "1", 3);
    keys.inDoubt(List.of(new Change.Put("a", "2")));
    put("a", "3", 7);
    keys.checkHistory("a", List.of(new Version(7, "3"), new Version(5, "2")), 8, _ -> true);
    assertThat(wrong.first()).isEmpty();
  }

  @Test
  void pastRead_ofAnotherVersion() {
    put("a", "1", 3);
    put("a", "2", 5);
    OwnedKeys.Known first = keys.past("a").getLast();
    keys.checkPast("a", first, new StoredEntry("a", "1", 3));
    assertThat(wrong.first()).isEmpty();
    keys.checkPast("a", first, new StoredEntry("a", "2", 5));
    assertThat(wrong.first()).singleElement().asString().startsWith("past read");
  }
}

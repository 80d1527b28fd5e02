package io.varve.memtable;

import static io.varve.log.codec.TestCommits.commit;
import static io.varve.log.codec.TestCommits.commitAt;
import static io.varve.log.codec.TestCommits.delete;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.model.history.Provenance;
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests for {@link MemTables}, {@link MemTableView} and {@link MemTable}. */
final class MemTablesTest {
  private static final Key A = Key.of("a");
  private static final Key B = Key.of("b");
  private static final long MANY_BYTES = 1L << 20;

  private final ReentrantLock commitLock = new ReentrantLock();
  private MemTables memTables = new MemTables(commitLock, MANY_BYTES);

  @Test
  void apply_withoutTheLock() {
    assertThatIllegalStateException().isThrownBy(() -> memTables.apply(commit(1)));
  }

  @Test
  void apply_revisionThatDoesNotRise() {
    MemTable memTable = new MemTable();
    memTable.apply(commit(2));

    assertThatIllegalStateException().isThrownBy(() -> memTable.apply(commit(2)));
    assertThatIllegalStateException().isThrownBy(() -> memTable.apply(commit(1)));
  }

  @Test
  void apply_countsHeapBytes() {
    MemTable memTable = new MemTable();
    assertThat(memTable.isEmpty()).isTrue();

    memTable.apply(commit(1, put("a", "12345"), delete("bb")));

    long user = 1 + 5 + 2;
    assertThat(memTable.bytes()).isEqualTo(user + 2L * MemTable.OVERHEAD_BYTES);
    assertThat(memTable.versions()).isEqualTo(2);
    assertThat(memTable.keyCount()).isEqualTo(2);
    assertThat(memTable.lastRevision()).isEqualTo(1);
    assertThat(memTable.isEmpty()).isFalse();
  }

  @Test
  void find_atEveryRevision() {
    apply(commit(1, put("a", "1")));
    apply(commit(3, put("a", "3")));
    memTables.freeze();
    apply(commit(5, delete("a")));
    MemTableView view = memTables.view();

    assertThat(view.find(A, 0)).isNull();
    assertThat(valueAt(view, 1)).isEqualTo("1");
    assertThat(valueAt(view, 2)).isEqualTo("1");
    assertThat(valueAt(view, 3)).isEqualTo("3");
    assertThat(valueAt(view, 4)).isEqualTo("3");
    assertThat(valueAt(view, 5)).isNull();
    assertThat(view.mayChange(A)).isTrue();
    assertThat(view.mayChange(B)).isFalse();
  }

  @Test
  void freeze_nothingToFreeze() {
    assertThat(memTables.freeze()).isNull();
    assertThat(memTables.view().unflushed()).hasSize(1);
  }

  @Test
  void freeze_returnsTheOldest() {
    apply(commit(1, put("a", "1")));
    MemTable first = memTables.freeze();
    assertThat(memTables.freeze()).as("the new one is empty").isSameAs(first);
    apply(commit(2, put("a", "2")));

    assertThat(memTables.freeze()).isSameAs(first);
    assertThat(memTables.view().unflushed()).hasSize(3);
    assertThat(memTables.view().oldestCommitMs()).isEqualTo(10);
  }

  @Test
  void drop_outOfOrder_throws() {
    apply(commit(1, put("a", "1")));
    memTables.freeze();
    apply(commit(2, put("a", "2")));
    memTables.freeze();
    MemTable second = memTables.view().unflushed().get(1);

    assertThatIllegalStateException().isThrownBy(() -> memTables.drop(second, 9));
  }

  @Test
  void drop_withoutOlderTransactions_discardsTheMemTable() {
    apply(commit(1, put("a", "1")));
    drop(1);

    assertThat(memTables.view().unflushed()).hasSize(1);
    assertThat(memTables.view().flushed()).isEmpty();
    assertThat(memTables.view().bytes()).isZero();
    assertThat(memTables.conflictHorizon()).isEqualTo(1);
  }

  @Test
  void drop_withAnOlderTransaction_keepsTheMemTableForConflictChecks() {
    apply(commit(1, put("a", "1")));
    apply(commit(2, put("b", "2")));
    drop(1);

    assertThat(memTables.view().find(A, 9)).as("readers look on disk").isNull();
    assertThat(memTables.view().mayChange(A)).isFalse();
    assertThat(memTables.view().bytes()).isZero();
    assertThat(memTables.conflictHorizon()).isZero();
    assertThat(memTables.newestAbove(B, 1)).isEqualTo(2);
    assertThat(memTables.newestAbove(A, 1)).isZero();
    assertThat(memTables.newestIn(KeyRange.ALL, 1)).isEqualTo(new WriteInRange(B, 2, true));
    assertThat(memTables.commit(2)).isNotNull();
  }

  @Test
  void drop_retainsABoundedNumberOfFlushedMemTables() {
    memTables = new MemTables(commitLock, 2 * MemTable.OVERHEAD_BYTES + 10);
    apply(commit(1, put("a", "1")));
    drop(0);
    apply(commit(2, put("a", "2")));
    drop(0);
    assertThat(memTables.view().flushed()).hasSize(2);
    assertThat(memTables.conflictHorizon()).isZero();

    apply(commit(3, put("a", "3")));
    drop(0);

    assertThat(memTables.view().flushed()).hasSize(2);
    assertThat(memTables.conflictHorizon()).as("older ones are told to run again").isEqualTo(1);
    assertThat(memTables.newestAbove(A, 1)).isEqualTo(3);
  }

  @Test
  void trim_discardsMemTablesThatNoTransactionNeeds() {
    apply(commit(1, put("a", "1")));
    drop(0);
    apply(commit(2, put("a", "2")));
    drop(0);
    apply(commit(3, put("a", "3")));

    memTables.trim(0);
    assertThat(memTables.view().flushed()).hasSize(2);
    memTables.trim(1);
    assertThat(memTables.view().flushed()).hasSize(1);
    assertThat(memTables.conflictHorizon()).isEqualTo(1);
    memTables.trim(Long.MAX_VALUE);
    assertThat(memTables.view().flushed()).isEmpty();
    assertThat(memTables.conflictHorizon()).isEqualTo(2);
    assertThat(memTables.newestAbove(A, 2)).as("what is not flushed stays").isEqualTo(3);
  }

  @Test
  void newestAbove_searchesAllMemTables() {
    apply(commit(1, put("a", "1")));
    drop(0);
    apply(commit(2, put("b", "2")));
    memTables.freeze();
    apply(commit(3, put("c", "3")));

    assertThat(memTables.newestAbove(A, 0)).isEqualTo(1);
    assertThat(memTables.newestAbove(A, 1)).isZero();
    assertThat(memTables.newestAbove(B, 1)).isEqualTo(2);
    assertThat(memTables.newestAbove(Key.of("c"), 2)).isEqualTo(3);
    assertThat(memTables.newestAbove(Key.of("c"), 3)).isZero();
    assertThat(memTables.newestAbove(Key.of("d"), 0)).isZero();
  }

  @Test
  void newestAbove_returnsTheLatestWriteOfTheKey() {
    apply(commit(1, put("a", "1")));
    apply(commit(2, put("a", "2")));
    memTables.freeze();
    apply(commit(3, put("a", "3")));

    assertThat(memTables.newestAbove(A, 0)).isEqualTo(3);
    assertThat(memTables.newestAbove(A, 2)).isEqualTo(3);
  }

  @Test
  void newestIn_respectsRangeAndRevisionBounds() {
    apply(commit(1, put("b", "1"), put("d", "1")));
    memTables.freeze();
    apply(commit(2, put("x", "2")));

    assertThat(memTables.newestIn(new KeyRange(B, Key.of("c")), 0))
        .isEqualTo(new WriteInRange(B, 1, true));
    assertThat(memTables.newestIn(new KeyRange(A, B), 0)).isNull();
    assertThat(memTables.newestIn(new KeyRange(B.successor(), Key.of("d")), 0)).isNull();
    assertThat(memTables.newestIn(KeyRange.ALL, 0))
        .isEqualTo(new WriteInRange(Key.of("x"), 2, true));
    assertThat(memTables.newestIn(KeyRange.ALL, 2)).isNull();
    assertThat(memTables.newestIn(new KeyRange(A, Key.of("e")), 1)).isNull();
  }

  /**
   * A check without the lock may run while a commit is applied. It need not see that commit, but it
   * must see everything before it, in older memtables too.
   */
  @Test
  void newestAbove_whileTheFirstCommitOfAMemTableIsApplied() {
    apply(commit(1, put("a", "1")));
    memTables.freeze();
    var looked = new int[1];
    var looking = new boolean[1];
    Runnable look =
        () -> {
          if (looking[0]) {
            return; // the check itself looks at the writes
          }
          looking[0] = true;
          looked[0]++;
          assertThat(memTables.newestAbove(A, 0)).isEqualTo(1);
          assertThat(memTables.newestIn(KeyRange.single(A), 0))
              .isEqualTo(new WriteInRange(A, 1, true));
          looking[0] = false;
        };

    apply(
        new Commit(
            2, 1, 20, Provenance.NONE, watched(List.of(put("b", "2"), put("c", "2")), look)));

    assertThat(looked[0]).isGreaterThan(3);
    assertThat(memTables.newestAbove(B, 1)).isEqualTo(2);
  }

  private static List<Write> watched(List<Write> writes, Runnable onAccess) {
    return new AbstractList<>() {
      @Override
      public Write get(int index) {
        onAccess.run();
        return writes.get(index);
      }

      @Override
      public int size() {
        onAccess.run();
        return writes.size();
      }
    };
  }

  @Test
  void commit_isFoundByItsRevision() {
    apply(commit(1, put("a", "1")));
    drop(0);
    apply(commit(4, put("a", "4")));
    memTables.freeze();
    apply(commit(7, put("a", "7")));

    for (long revision : new long[] {1, 4, 7}) {
      Commit found = memTables.commit(revision);
      assertThat(found == null ? 0 : found.revision()).isEqualTo(revision);
    }
    assertThat(memTables.commit(0)).isNull();
    assertThat(memTables.commit(5)).isNull();
    assertThat(memTables.commit(8)).isNull();
  }

  @Test
  void lastRecordAt_returnsTheLastRecordUpToTheTime() {
    MemTable memTable = new MemTable();
    assertThat(memTable.lastRecordAt(99)).isNull();
    memTable.apply(commitAt(1, 10));
    memTable.apply(commitAt(2, 10));
    memTable.apply(commitAt(3, 20));

    assertThat(memTable.lastRecordAt(9)).isNull();
    assertThat(revisionOf(memTable.lastRecordAt(10))).isEqualTo(2);
    assertThat(revisionOf(memTable.lastRecordAt(19))).isEqualTo(2);
    assertThat(revisionOf(memTable.lastRecordAt(20))).isEqualTo(3);
    assertThat(revisionOf(memTable.lastRecordAt(Long.MAX_VALUE))).isEqualTo(3);
  }

  private static long revisionOf(@Nullable LogRecord logged) {
    return logged == null ? 0 : logged.revision();
  }

  private void apply(Commit commit) {
    commitLock.lock();
    try {
      memTables.apply(commit);
    } finally {
      commitLock.unlock();
    }
  }

  /** As a flush does it. */
  private void drop(long oldestSnapshot) {
    MemTable oldest = memTables.freeze();
    if (oldest != null) {
      memTables.drop(oldest, oldestSnapshot);
    }
  }

  private static @Nullable String valueAt(MemTableView view, long snapshot) {
    VersionNode node = view.find(A, snapshot);
    Value value = node == null ? null : node.value();
    return value == null ? null : value.utf8();
  }
}

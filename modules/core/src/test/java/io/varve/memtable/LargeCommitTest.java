package io.varve.memtable;

import static io.varve.log.codec.TestCommits.commit;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.varve.log.Commit;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.log.packed.WriteMap;
import io.varve.model.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests large commits, which get their own memtable, and flushes of several memtables. */
final class LargeCommitTest {
  private static final Key A = Key.of("a");
  private static final MemTableLimits LIMITS = new MemTableLimits(80_000, 100, 1 << 20);

  private final ReentrantLock commitLock = new ReentrantLock();
  private final MemTables memTables = new MemTables(commitLock, 64 << 20);

  @Test
  void prepare_packsOnlyALargeCommit() {
    List<Write> few = List.of(put("a", "1"));
    List<Write> many = IntStream.range(0, 20).mapToObj(i -> put("k" + i, "v")).toList();

    assertThat(PreparedWrites.of(WriteSet.of(few), List.of(), 20).writes())
        .isNotInstanceOf(SortedWrites.class);
    PreparedWrites prepared = PreparedWrites.of(WriteSet.of(many), List.of(), 20);
    assertThat(prepared.writes()).isInstanceOf(SortedWrites.class);
    assertThat(prepared.writes()).isEqualTo(many.stream().sorted(Write.BY_KEY).toList());
  }

  @Test
  void insert_betweenSmallCommits_keepsTheRevisionOrder() {
    apply(commit(1, put("a", "1")));
    insert(commit(2, put("a", "2"), put("b", "2")));
    apply(commit(3, put("b", "3")));

    MemTableView view = memTables.view();
    assertThat(view.unflushed()).hasSize(3);
    assertThat(revisionsAt(view, "a")).containsExactly(0L, 1L, 2L, 2L);
    assertThat(revisionsAt(view, "b")).containsExactly(0L, 0L, 2L, 3L);
    assertThat(memTables.newestAbove(A, 1)).isEqualTo(2);
    assertThat(memTables.newestAbove(A, 2)).isZero();
    assertThat(memTables.newestAbove(Key.of("b"), 1)).isEqualTo(3);
    assertThat(view.bytes()).isEqualTo(4 + 2L * MemTable.OVERHEAD_BYTES + view.runBytes());
    assertThat(view.runBytes()).isPositive();
    Commit large = memTables.commit(2);
    assertThat(large).isNotNull();
  }

  @Test
  void insert_withAnEmptyActiveMemTable_keepsAllVersions() {
    insert(commit(1, put("a", "1")));
    insert(commit(2, put("a", "2")));

    assertThat(memTables.view().unflushed()).hasSize(3);
    assertThat(memTables.view().active().isEmpty()).isTrue();
    assertThat(revisionsAt(memTables.view(), "a")).containsExactly(0L, 1L, 2L);
  }

  @Test
  void insert_nonIncreasingRevision_throws() {
    apply(commit(2, put("a", "2")));

    assertThatIllegalStateException().isThrownBy(() -> insert(commit(2, put("a", "2"))));
    assertThatIllegalStateException().isThrownBy(() -> insert(commit(1, put("a", "1"))));
  }

  @Test
  void apply_manyShortRuns_limitsTheNumberOfMemTables() {
    for (long revision = 1; revision <= 100; revision++) {
      insert(commit(revision, put("a", "v")));
    }

    assertThat(memTables.view().unflushed()).hasSizeBetween(5, 30);
    assertThat(revisionsAt(memTables.view(), "a")).hasSize(101).doesNotHaveDuplicates().isSorted();
  }

  @Test
  void needsFlush_countsOnlyWritesSinceTheFreeze() {
    insert(commit(1, put("a", "x".repeat(90_000))));
    assertThat(memTables.needsFlush(LIMITS)).isTrue();

    memTables.freeze();

    assertThat(memTables.needsFlush(LIMITS)).isFalse();
    apply(commit(2, put("a", "x".repeat(50_000))));
    assertThat(memTables.needsFlush(LIMITS)).isFalse();
    insert(commit(3, put("a", "x".repeat(50_000))));
    assertThat(memTables.needsFlush(LIMITS)).isTrue();
  }

  @Test
  void immutableMemTables_areMergedIntoOneView() {
    apply(commit(1, put("a", "1"), put("c", "1")));
    insert(commit(2, put("b", "2"), put("a", "2")));
    apply(commit(3, put("a", "3")));
    apply(commit(4, put("a", "4"), put("d", "4")));
    memTables.freeze();

    ImmutableMemTables frozen = new ImmutableMemTables(memTables.view().immutable());

    List<String> lower = new ArrayList<>();
    List<String> upper = new ArrayList<>();
    frozen.forEachKey(
        (key, nodes) -> lower.add(described(key, nodes)),
        (key, nodes) -> upper.add(described(key, nodes)));
    assertThat(lower).containsExactly("a [4, 3, 2, 1]", "b [2]", "c [1]", "d [4]");
    assertThat(upper).isEmpty();
    assertThat(frozen.firstRevision()).isEqualTo(1);
    assertThat(frozen.lastRevision()).isEqualTo(4);
    assertThat(frozen.recordCount()).isEqualTo(4);
    assertThat(frozen.versionCount()).isEqualTo(7);
    List<Long> revisions = new ArrayList<>();
    frozen.forEachRecord(logged -> revisions.add(logged.revision()));
    assertThat(revisions).containsExactly(1L, 2L, 3L, 4L);
    assertThat(frozen.isLarge()).isFalse();
  }

  private static String described(Key key, List<VersionNode> newestFirst) {
    return key + " " + newestFirst.stream().map(node -> node.revision()).toList();
  }

  @Test
  void immutableMemTables_whenLarge_areIteratedByTwoThreads() {
    List<Write> writes =
        IntStream.range(0, 30_000).mapToObj(i -> put("k" + (100_000 + i), "v")).toList();
    insert(commit(1, writes.toArray(Write[]::new)));
    insert(commit(2, writes.toArray(Write[]::new)));
    memTables.freeze();

    ImmutableMemTables frozen = new ImmutableMemTables(memTables.view().immutable());

    assertThat(frozen.isLarge()).isTrue();
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    List<Key> lower = new ArrayList<>();
    List<Key> upper = new ArrayList<>();
    frozen.forEachKey((key, _) -> note(key, lower, threads), (key, _) -> note(key, upper, threads));
    assertThat(threads).hasSize(2);
    assertThat(lower).hasSizeBetween(12_000, 18_000);
    lower.addAll(upper);
    assertThat(lower).isEqualTo(writes.stream().map(Write::key).toList());
  }

  private static void note(Key key, List<Key> keys, Set<Thread> threads) {
    keys.add(key);
    threads.add(Thread.currentThread());
  }

  private static List<Long> revisionsAt(MemTableView view, String key) {
    List<Long> revisions = new ArrayList<>();
    long newest = view.unflushed().stream().mapToLong(MemTable::lastRevision).max().orElse(0);
    for (long snapshot = 0; snapshot <= newest; snapshot++) {
      VersionNode node = view.find(Key.of(key), snapshot);
      revisions.add(node == null ? 0 : node.revision());
    }
    return revisions;
  }

  private void insert(Commit commit) {
    apply(commit.with(WriteMap.pack(commit.writes())));
  }

  private void apply(Commit commit) {
    commitLock.lock();
    try {
      memTables.apply(commit);
    } finally {
      commitLock.unlock();
    }
  }
}

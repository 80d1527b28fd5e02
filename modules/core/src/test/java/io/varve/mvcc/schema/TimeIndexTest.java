package io.varve.mvcc.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Commit;
import io.varve.memtable.MemTable;
import io.varve.memtable.TestMemTables;
import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Provenance;
import io.varve.mvcc.table.Sweep;
import io.varve.storage.ColumnFamily;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link TimeIndex}. The bytes are on disk: never change an expected value. */
final class TimeIndexTest {
  private static final int ALL = Integer.MAX_VALUE;

  private final StorageService storage = InMemoryStorageService.create();
  private final TimeIndex index = new TimeIndex(storage);

  /** The last commit that {@link #commit} made. */
  private long previous;

  @Test
  void addFlushed_goldenBytes() {
    flush(commit(1, 1_000), commit(2, 1_000), commit(300, 1_999), commit(301, 5_250));

    assertThat(rows())
        .containsExactly(
            // 300, 1 ms before the end of its second; 298 back, 999 ms back
            "1=000000000000012c" + "01" + "aa02" + "e707", "5=000000000000012d" + "ee05");
  }

  @Test
  void addFlushed_mergesFlushesWithinOneSecond() {
    flush(commit(1, 900), commit(2, 1_000), commit(3, 1_400));
    flush(commit(4, 1_400), commit(5, 1_401));
    flush(commit(9, 1_999), commit(10, 2_000));

    assertThat(revisionsAt(899, 900, 999, 1_000, 1_399, 1_400, 1_401, 1_998, 1_999, 2_000))
        .containsExactly(0L, 1L, 1L, 2L, 2L, 4L, 5L, 5L, 9L, 10L);
    assertThat(timesOf(1, 2, 3, 4, 5, 9, 10))
        .containsExactly(900L, 1_000L, 1_400L, 1_400L, 1_401L, 1_999L, 2_000L);
  }

  @Test
  void addFlushed_memTablesOfOneBatchShareASecond() {
    flush(commit(1, 1_100));
    flush(
        List.of(
            TestMemTables.of(commit(2, 1_200), commit(3, 1_300)),
            TestMemTables.of(commit(4, 1_300)),
            TestMemTables.of(commit(5, 1_400), commit(6, 2_100))));

    assertThat(revisionsAt(1_099, 1_100, 1_200, 1_300, 1_400, 2_099, 2_100))
        .containsExactly(0L, 1L, 2L, 4L, 5L, 5L, 6L);
  }

  /** After a crash the same commits may come again, in smaller parts. */
  @Test
  void addFlushed_repeatedInSmallerBatches_writesTheSameRows() {
    flush(commit(1, 1_100), commit(2, 1_200));
    flush(commit(3, 1_200), commit(4, 1_300), commit(5, 2_500));
    List<String> before = rows();
    previous = 2;
    flush(commit(3, 1_200));

    assertThat(revisionsAt(1_199, 1_200, 9_999)).containsExactly(1L, 3L, 3L);

    flush(commit(4, 1_300), commit(5, 2_500));
    assertThat(rows()).isEqualTo(before);
  }

  /** What was flushed in part and then lost does not come back: other commits take its place. */
  @Test
  void addFlushed_removesTheTimesOfLostCommits() {
    flush(commit(1, 1_100), commit(2, 1_200));
    flush(commit(3, 1_200), commit(4, 1_300), commit(5, 2_500));
    previous = 2;
    flush(commit(17, 3_000));

    assertThat(revisionsAt(1_200, 1_999, 2_999, 3_000)).containsExactly(2L, 2L, 2L, 17L);
  }

  /** Where the log is lost, nobody tells a new start how late it was. */
  @Test
  void addFlushed_clockWasSetBack() {
    flush(commit(1, 5_100), commit(2, 5_700));
    flush(commit(3, 2_000), commit(4, 5_800));

    assertThat(revisionsAt(2_000, 5_100, 5_699, 5_700, 5_800)).containsExactly(0L, 1L, 1L, 3L, 4L);
    assertThat(timesOf(2, 3, 4)).containsExactly(5_700L, 5_700L, 5_800L);
  }

  @Test
  void lastRevisionAt_nothingFlushed() {
    assertThat(revisionsAt(Long.MIN_VALUE, -1, 0, Long.MAX_VALUE)).containsOnly(0L);
    assertThat(timesOf(1)).containsExactly(0L);
  }

  @Test
  void lastRevisionAt_before1970() {
    flush(commit(1, 0));

    assertThat(revisionsAt(-1, 0)).containsExactly(0L, 1L);
  }

  /** Rows that prune has shortened have the last revision alone. */
  @ParameterizedTest
  @CsvSource({"9999, 0", "10000, 0", "10999, 0", "11000, 2", "14999, 2", "15999, 2", "16000, 3"})
  void lastRevisionAt_shortenedRows_haveAPrecisionOfOneSecond(long timeMs, long revision) {
    write(10, "0000000000000002");
    write(15, "0000000000000003");

    assertThat(index.lastRevisionAt(timeMs)).isEqualTo(revision);
    assertThat(timesOf(1, 2, 3, 4)).containsExactly(10_000L, 10_000L, 15_000L, 0L);
  }

  @Test
  void lastRevisionAt_findsCommitsAppendedToAShortenedRow() {
    write(9, "0000000000000001");
    write(10, "0000000000000003");
    previous = 3;
    flush(commit(4, 10_300), commit(5, 10_500));

    assertThat(revisionsAt(10_000, 10_299, 10_300, 10_499, 10_500, 11_000))
        .containsExactly(1L, 1L, 4L, 4L, 5L, 5L);
    assertThat(timesOf(1, 2, 3, 4, 5)).containsExactly(9_000L, 10_000L, 10_000L, 10_300L, 10_500L);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void randomLookups_matchAListOfCommits(long seed) {
    Random random = new Random(seed);
    List<Commit> all = new ArrayList<>();
    long timeMs = 1_700_000_000_000L;
    for (int flush = 0; flush < 60; flush++) {
      Commit[] commits = new Commit[1 + random.nextInt(40)];
      for (int i = 0; i < commits.length; i++) {
        timeMs += random.nextInt(20) == 0 ? random.nextInt(100_000) : random.nextInt(3);
        long gap = random.nextInt(30) == 0 ? random.nextInt(100_000) : 0;
        commits[i] = commit(previous + 1 + gap, timeMs);
        all.add(commits[i]);
      }
      flush(commits);
    }

    long before = 0;
    for (int i = 0; i < all.size(); i++) {
      Commit commit = all.get(i);
      assertThat(index.timeOf(commit.revision())).isEqualTo(commit.timeMs());
      if (i > 0 && all.get(i - 1).timeMs() < commit.timeMs()) {
        before = all.get(i - 1).revision();
      }
      assertThat(index.lastRevisionAt(commit.timeMs() - 1)).isEqualTo(before);
    }
    assertThat(index.lastRevisionAt(timeMs)).isEqualTo(previous);
    try (TimeIndex.Search search = index.search()) {
      for (Commit commit : all.reversed()) {
        if (random.nextInt(4) == 0) {
          assertThat(search.timeOf(commit.revision())).isEqualTo(commit.timeMs());
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0, 0", "1, 1, 1", "2, 2, 2", "3, 2, 3", "4, 2, 4", "5, 2, 5"})
  void removeAbove_worksAtEveryRevision(long revision, long at1200, long atTheEnd) {
    flush(commit(1, 1_100), commit(2, 1_200), commit(3, 1_300), commit(4, 1_300), commit(5, 2_500));
    StorageBatch rows = new StorageBatch();
    index.removeAbove(rows, revision);
    storage.write(rows);

    assertThat(revisionsAt(1_200, 9_999)).containsExactly(at1200, atTheEnd);
  }

  @Test
  void sweep_keepsRetainedCommitsAndBoundaryRows() {
    flush(commit(1, 1_100), commit(2, 1_200));
    flush(commit(3, 2_100), commit(4, 2_200));
    flush(commit(5, 3_100), commit(6, 3_200));
    flush(commit(7, 4_100), commit(8, 4_200));
    flush(commit(9, 5_100), commit(10, 5_200));

    assertThat(sweep(0, 10, (above, upTo) -> above < 3 && upTo >= 3, ALL)).isZero();

    assertThat(revisionsAt(1_099, 1_200, 2_100, 3_999, 4_100, 4_200))
        .containsExactly(0L, 1L, 3L, 3L, 7L, 8L);
    assertThat(timesOf(1, 3, 7)).containsExactly(1_100L, 2_100L, 4_100L);
    assertThat(index.thinnedTo()).isEqualTo(4);
  }

  @Test
  void sweep_resumesAtTheReturnedPosition() {
    for (long second = 1; second <= 6; second++) {
      flush(commit(second, second * 1_000));
    }

    long next = sweep(0, 99, (_, _) -> false, 3);
    assertThat(revisionsAt(3_000, 4_000)).containsExactly(1L, 4L);

    assertThat(sweep(next, 99, (_, _) -> false, 3)).isZero();
    assertThat(revisionsAt(5_000, 6_000)).as("the last row stays").containsExactly(1L, 6L);
  }

  @Test
  void sweep_nothingToDo_writesNothing() {
    assertThat(sweep(0, 9, (_, _) -> false, ALL)).isZero();
    flush(commit(1, 1_100), commit(2, 2_200), commit(3, 3_300));
    List<String> before = rows();

    assertThat(sweep(0, 3, (_, _) -> false, ALL)).isZero();
    assertThat(sweep(0, 9, (_, _) -> true, ALL)).isZero();

    assertThat(rows()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00000000000001",
        "0000000000000000" + "00",
        "ffffffffffffffff",
        "0000000000000005" + "00",
        "0000000000000005" + "e907",
        "0000000000000005" + "80",
        "0000000000000005" + "01" + "06",
        "0000000000000005" + "01" + "01" + "e807"
      })
  void read_damagedRow(String row) {
    write(1, row);

    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> index.lastRevisionAt(1_000));
  }

  @Test
  void read_damagedPrecedingRow_reportsCorruption() {
    write(1, "00");

    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> index.lastRevisionAt(2_000));
    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> index.timeOf(1));
  }

  @Test
  void read_damagedRowKey_reportsCorruption() {
    storage.write(
        new StorageBatch().put(ColumnFamily.META, text("time/1234567"), new byte[Long.BYTES]));

    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> index.timeOf(0));
  }

  private Commit commit(long revision, long timeMs) {
    Commit commit = new Commit(revision, previous, timeMs, Provenance.NONE, List.of());
    previous = revision;
    return commit;
  }

  private void flush(Commit... commits) {
    flush(List.of(TestMemTables.of(commits)));
  }

  private void flush(List<MemTable> oldestFirst) {
    StorageBatch rows = new StorageBatch();
    index.addFlushed(rows, oldestFirst);
    storage.write(rows);
  }

  private List<Long> revisionsAt(long... timesMs) {
    return LongStream.of(timesMs).map(index::lastRevisionAt).boxed().toList();
  }

  private List<Long> timesOf(long... revisions) {
    return LongStream.of(revisions).map(index::timeOf).boxed().toList();
  }

  private void write(long second, String row) {
    byte[] key = ByteBuffer.allocate(13).put(text("time/")).putLong(second).array();
    storage.write(new StorageBatch().put(ColumnFamily.META, key, HexFormat.of().parseHex(row)));
  }

  /** The rows as second and value, and the progress of thinning. */
  private List<String> rows() {
    List<String> found = new ArrayList<>();
    try (StorageIterator rows = storage.iterate(ColumnFamily.META)) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        String name = new String(rows.key(), StandardCharsets.ISO_8859_1);
        boolean isSecond = name.startsWith("time/");
        found.add(
            (isSecond ? ByteBuffer.wrap(rows.key()).getLong(5) : name.substring("time-".length()))
                + "="
                + HexFormat.of().formatHex(rows.value()));
      }
    }
    return found;
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private long sweep(long fromSecond, long below, Sweep.Revisions kept, int maxRows) {
    return index.sweep(new Sweep(0, below, kept, (_, _) -> false, maxRows), fromSecond);
  }
}

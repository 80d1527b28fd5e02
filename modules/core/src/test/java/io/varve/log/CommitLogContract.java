package io.varve.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Retention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Specifies the behavior of every {@link CommitLog}. */
public abstract class CommitLogContract {
  private static final LogRetention KEEP_ALL = new LogRetention(Duration.ofDays(1), 1 << 30);
  private static final LogRetention KEEP_LITTLE = new LogRetention(Duration.ofDays(1), 0);

  private CommitLog log;

  /** An empty log that begins after {@code base}. */
  public abstract CommitLog create(long base);

  /** Makes every write and sync of the log fail from here on. */
  public abstract void breakDisk();

  @BeforeEach
  void open() {
    log = create(0);
  }

  @AfterEach
  void close() {
    log.close();
    stop();
  }

  /** Called when the log is closed. */
  public void stop() {}

  @Test
  void emptyLog_hasZeroBoundsAndNoRecords() {
    assertThat(log.bounds()).isEqualTo(new LogBounds(0, 0, 0, 0, 0));
    assertThat(TestLog.read(log, 0)).isEmpty();
    assertThat(log.get(1)).isNull();
    assertThat(log.sync(0)).isZero();
  }

  @Test
  void append_callsBackOnce_andItsRecordsAreReadable() {
    List<LogRecord> commits = TestLog.commits(1, 30);
    assertThat(TestLog.append(log, commits.subList(0, 10)).calls()).isEqualTo(1);
    assertThat(TestLog.append(log, commits.subList(10, 30)).calls()).isEqualTo(1);

    assertThat(TestLog.read(log, 0)).isEqualTo(commits);
    assertThat(TestLog.read(log, 17)).isEqualTo(commits.subList(17, 30));
    assertThat(log.get(23)).isEqualTo(commits.get(22));
    assertThat(log.get(31)).isNull();
    assertThat(log.bounds().first()).isEqualTo(1);
    assertThat(log.bounds().last()).isEqualTo(30);
    assertThat(log.bounds().lastTimeMs()).isEqualTo(300);
  }

  @Test
  void append_outOfSequence_isRefused() {
    TestLog.append(log, TestLog.commits(1, 3));
    assertThatIllegalStateException()
        .isThrownBy(
            () -> {
              TestLog.RecordingCallback outcome = TestLog.append(log, TestLog.commits(5, 6));
              if (outcome.hasFailed()) {
                throw new IllegalStateException(); // a log may say so by its callback
              }
            });
  }

  @Test
  void sync_makesDurable() {
    TestLog.append(log, TestLog.commits(1, 5));
    assertThat(log.sync(5)).isEqualTo(5);
    assertThat(log.bounds().durable()).isEqualTo(5);
    TestLog.append(log, TestLog.commits(6, 8));
    assertThat(log.sync(8)).isEqualTo(8);
    assertThat(TestLog.read(log, 0)).isEqualTo(TestLog.commits(1, 8));
  }

  @Test
  void revisionsWithGaps_areReadBack() {
    List<LogRecord> commits =
        List.of(TestLog.commit(5, 0, 10), TestLog.commit(9, 5, 10), TestLog.commit(40, 9, 10));
    TestLog.append(log, commits);
    log.sync(40);

    assertThat(TestLog.read(log, 0)).isEqualTo(commits);
    assertThat(TestLog.read(log, 6)).isEqualTo(commits.subList(1, 3));
    assertThat(log.get(9)).isEqualTo(commits.get(1));
    assertThat(log.get(10)).isNull();
  }

  @Test
  void recordsOfEveryKind_areReadBack() {
    List<LogRecord> records =
        List.of(
            TestLog.commit(1, 0, 10),
            new LogRecord.HoldChange(2, 1, 20, "00000000000000ff", null),
            new LogRecord.PageTokenSecret(3, 2, 30, new byte[] {1, 2}),
            new LogRecord.RetentionChange(4, 3, 40, new Retention(2, Duration.ofHours(1))));
    TestLog.append(log, records);
    log.sync(4);

    assertThat(TestLog.read(log, 0)).isEqualTo(records);
    assertThat(log.get(1)).isEqualTo(records.getFirst());
    assertThat(log.get(3)).as("no commit").isNull();
  }

  @Test
  void cursor_seesWhatIsAppendedLater() {
    List<LogRecord> commits = TestLog.commits(1, 400);
    List<LogRecord> seen = new ArrayList<>();
    try (LogCursor cursor = log.readAfter(0)) {
      for (int i = 0; i < 400; i += 50) {
        TestLog.append(log, commits.subList(i, i + 50));
        if (i % 100 == 0) {
          log.sync(i + 20);
        }
        for (LogRecord next = cursor.next(); next != null; next = cursor.next()) {
          seen.add(next);
        }
        assertThat(seen).isEqualTo(commits.subList(0, i + 50));
      }
    }
  }

  @Test
  @Tag("race")
  void cursor_besideAWriter_seesEachRecordOnce() throws Exception {
    int count = 3_000;
    CountDownLatch begun = new CountDownLatch(1);
    try (var reading = Executors.newSingleThreadExecutor()) {
      Future<List<LogRecord>> seen =
          reading.submit(
              () -> {
                List<LogRecord> records = new ArrayList<>();
                try (LogCursor cursor = log.readAfter(0)) {
                  begun.countDown();
                  while (records.size() < count) {
                    LogRecord next = cursor.next();
                    if (next != null) {
                      records.add(next);
                    }
                  }
                }
                return records;
              });
      begun.await();
      List<LogRecord> commits = TestLog.commits(1, count);
      for (int i = 0; i < count; i += 10) {
        TestLog.append(log, commits.subList(i, i + 10));
        if (i % 200 == 0) {
          log.sync(i + 5);
        }
      }
      assertThat(seen.get()).isEqualTo(commits);
    }
  }

  @Test
  void trim_removesOldRecordsOnly() {
    List<LogRecord> commits = TestLog.commits(1, 500);
    TestLog.append(log, commits);
    log.sync(500);

    assertThat(log.trimBelow(400, KEEP_ALL)).isEqualTo(1);
    long first = log.trimBelow(400, KEEP_LITTLE);
    assertThat(first).isBetween(2L, 401L);
    assertThat(log.bounds().first()).isEqualTo(first);
    assertThat(log.bounds().base()).isEqualTo(first - 1);
    assertThat(TestLog.read(log, first - 1)).isEqualTo(commits.subList((int) first - 1, 500));
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> log.readAfter(first - 2));
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> log.get(first - 1));
  }

  @Test
  void trim_behindACursor_doesNotAffectTheCursor() {
    TestLog.append(log, TestLog.commits(1, 500));
    try (LogCursor cursor = log.readAfter(0)) {
      for (LogRecord logged : TestLog.commits(1, 500)) {
        assertThat(cursor.next()).isEqualTo(logged);
      }
      log.sync(500);
      TestLog.append(log, TestLog.commits(501, 1000));
      log.sync(1000);
      assertThat(log.trimBelow(500, KEEP_LITTLE)).isGreaterThan(1);
      assertThat(cursor.next()).isEqualTo(TestLog.commit(501, 500, 100));
    }
  }

  @Test
  void trim_keepsTheNewest() {
    TestLog.append(log, TestLog.commits(1, 500));
    log.sync(500);

    log.trimBelow(500, KEEP_LITTLE);
    assertThat(log.bounds().last()).isEqualTo(500);
    assertThat(log.bounds().first()).isBetween(2L, 500L);
  }

  @Test
  void trim_keepsUnsyncedRecords() {
    TestLog.append(log, TestLog.commits(1, 200));
    long durable = log.bounds().durable();

    log.trimBelow(200, KEEP_LITTLE);
    assertThat(log.bounds().base()).isLessThanOrEqualTo(durable);
  }

  @Test
  void failure_isPermanent() {
    TestLog.append(log, TestLog.commits(1, 3));
    log.sync(3);
    breakDisk();

    TestLog.append(log, TestLog.commits(4, 5));
    StoreFailure.expect(ErrorCode.STORAGE_IO, () -> log.sync(5));
    assertThat(TestLog.append(log, TestLog.commits(6, 6)).hasFailed()).isTrue();
    StoreFailure.expect(ErrorCode.STORAGE_IO, () -> log.sync(5));
    assertThat(log.bounds().durable()).isEqualTo(3);
  }

  @Test
  void readAfter_belowTheBase_isRefused() {
    try (CommitLog later = create(100)) {
      assertThat(later.bounds().base()).isEqualTo(100);
      TestLog.append(later, TestLog.commits(101, 103));
      assertThat(TestLog.read(later, 100)).isEqualTo(TestLog.commits(101, 103));
      StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> later.readAfter(99));
    }
  }
}

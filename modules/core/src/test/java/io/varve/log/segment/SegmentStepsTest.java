package io.varve.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.log.AppendCallback;
import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogListener;
import io.varve.log.LogRecord;
import io.varve.log.LogRetention;
import io.varve.log.TestLog;
import io.varve.log.file.BreakableFiles;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import io.varve.log.file.ModelDisk;
import io.varve.model.StoreFailure;
import io.varve.model.api.ErrorCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests segments step by step: reads during a trim, syncs across several files, and large batches.
 */
final class SegmentStepsTest {
  private static final LogRetention KEEP_LITTLE = new LogRetention(Duration.ofDays(1), 0);

  private final ModelDisk disk = new ModelDisk(new Random(3));

  private SegmentedCommitLog create(LogFiles files, boolean syncsBatches) {
    return SegmentedCommitLog.create(files, TestLog.settings(syncsBatches, 1), 0, 0);
  }

  private static void append(CommitLog log, long from, long to) {
    for (long revision = from; revision <= to; revision += 5) {
      TestLog.append(log, TestLog.commits(revision, Math.min(to, revision + 4)));
    }
  }

  @Test
  void cursor_overtakenByTrim_failsWithRevisionPruned() {
    SegmentedCommitLog log = create(disk, true);
    append(log, 1, 100);
    try (LogCursor cursor = log.readAfter(0)) {
      assertThat(cursor.next()).isEqualTo(TestLog.commit(1, 0, 100));
      append(log, 101, 600);
      log.trimBelow(550, KEEP_LITTLE);
      append(log, 601, 900); // uses the files again
      StoreFailure.expect(
          ErrorCode.REVISION_PRUNED,
          () -> {
            while (cursor.next() != null) {
              // what is in memory already may still come
            }
          });
    }
  }

  /** The kernel would first read a page that is written only in part. */
  @Test
  void batchThatEntersAPage_writesAllOfIt() {
    SegmentedCommitLog log = create(disk, true);
    String name = disk.list().stream().filter(each -> !each.startsWith("spare")).findAny().get();
    disk.damage(name, bytes -> Arrays.fill(bytes, 4096, 4 * 4096, (byte) 7));

    TestLog.append(log, List.of(TestLog.commit(1, 0, 5_000)));

    assertThat(Arrays.copyOfRange(disk.bytes(name), 3 * 4096 - 2, 3 * 4096 + 1))
        .containsExactly(0, 0, 7);
    assertThat(TestLog.read(log, 0)).containsExactly(TestLog.commit(1, 0, 5_000));
  }

  /** Otherwise all later commits would wait for a writer that is gone. */
  @Test
  void callbackThatThrows_doesNotBlockLaterAppends() {
    SegmentedCommitLog log = create(disk, true);
    AtomicBoolean hasFailed = new AtomicBoolean();
    log.append(
        TestLog.commits(1, 1),
        new AppendCallback() {
          @Override
          public void done(long durableUpTo) {
            throw new IllegalStateException("of the test");
          }

          @Override
          public void failed(Throwable cause) {
            hasFailed.set(true);
          }
        });
    assertThat(hasFailed).isTrue();
    assertThat(TestLog.append(log, TestLog.commits(2, 2)).durable()).isEqualTo(2);
  }

  private static List<String> segments(LogFiles files) throws IOException {
    return files.list().stream()
        .filter(name -> !name.endsWith(SegmentName.TEMPORARY))
        .sorted()
        .toList();
  }

  /** Otherwise the next start finds a hole in the log. */
  @Test
  void trim_stopsAtASegmentThatCannotBeDeleted() throws IOException {
    BreakableFiles files = new BreakableFiles(disk);
    SegmentedCommitLog log = create(files, true);
    append(log, 1, 600);
    List<String> all = segments(files);
    files.failDeletes(true);
    log.trimBelow(550, KEEP_LITTLE);
    List<String> left = segments(files);
    assertThat(left).hasSizeGreaterThan(2);
    assertThat(all).endsWith(left.toArray(String[]::new));
    assertThatThrownBy(() -> log.trimBelow(550, KEEP_LITTLE)).hasMessageContaining("remove a file");

    files.failDeletes(false);
    append(log, 601, 900);
    log.trimBelow(850, KEEP_LITTLE);
    assertThat(segments(files)).hasSizeLessThan(3);
  }

  /** The file is already renamed when the sync of the directory fails. */
  @Test
  void segmentWhoseReuseFails_isRemovedByTheNextTrim() throws IOException {
    SegmentedCommitLog log = create(disk, true);
    append(log, 1, 600);
    disk.fill();
    for (long revision = 601; log.hasCapacity(1_000); revision++) { // uses up the spare file
      append(log, revision, revision);
    }
    disk.failForceAfter(0);

    log.trimBelow(550, KEEP_LITTLE);
    log.trimBelow(550, KEEP_LITTLE);

    assertThat(segments(disk)).hasSizeLessThan(5);
    assertThat(disk.list()).filteredOn(name -> name.startsWith("spare-")).hasSizeLessThan(2);
  }

  @Test
  void idleCursor_overtakenByTrim_failsWithRevisionPruned() {
    SegmentedCommitLog log = create(disk, true);
    append(log, 1, 10);
    try (LogCursor cursor = log.readAfter(10)) {
      assertThat(cursor.next()).isNull();
      append(log, 11, 600);
      log.trimBelow(550, KEEP_LITTLE);
      StoreFailure.expect(ErrorCode.REVISION_PRUNED, cursor::next);
    }
  }

  /** What follows the last record of a trimmed segment is still there. */
  @Test
  void cursor_atTheEndOfATrimmedSegment_continues() {
    SegmentedCommitLog log = create(disk, true);
    try (LogCursor waiting = log.readAfter(0)) {
      for (long revision = 1; revision <= 600; revision++) {
        LogRecord logged = TestLog.commit(revision, revision - 1, 100);
        try (LogCursor fresh = log.readAfter(revision - 1)) {
          TestLog.append(log, List.of(logged));
          log.trimBelow(revision, KEEP_LITTLE);
          assertThat(fresh.next()).isEqualTo(logged);
        }
        assertThat(waiting.next()).isEqualTo(logged);
        assertThat(waiting.next()).isNull();
      }
    }
    assertThat(log.bounds().base()).isGreaterThan(0);
  }

  /** A read step that has begun sees the segment as it was; the file is used again after it. */
  @Test
  void trimWhileASegmentIsRead_waitsForTheReader() {
    HookedFiles files = new HookedFiles(disk);
    SegmentedCommitLog log = create(files, true);
    append(log, 1, 600);
    String oldest = "000000000001-0000000000000000.log";
    List<Boolean> wasThere = new ArrayList<>();
    files.beforeRead =
        () -> {
          log.trimBelow(550, KEEP_LITTLE);
          append(log, 601, 900);
          wasThere.add(disk.list().contains(oldest));
        };
    try (LogCursor cursor = log.readAfter(0)) {
      assertThat(cursor.next()).isEqualTo(TestLog.commit(1, 0, 100));
    }
    assertThat(wasThere).containsExactly(true);
    assertThat(disk.list()).as("the last reader has let go").doesNotContain(oldest);
    assertThat(log.bounds().base()).isGreaterThan(0);
  }

  /** Sealed segments are forced before the one that follows them. */
  @Test
  void sync_coversEverySealedSegment() {
    SegmentedCommitLog log = create(disk, false);
    append(log, 1, 400);
    assertThat(log.bounds().durable()).isZero();
    assertThat(log.sync(400)).isEqualTo(400);
    disk.powerFailure();

    SegmentedCommitLog next =
        SegmentedCommitLog.open(disk, TestLog.settings(false, 2), TestLog.NOTHING_FLUSHED);
    assertThat(next.damage()).isNull();
    assertThat(TestLog.read(next, 0)).isEqualTo(TestLog.commits(1, 400));
  }

  @Test
  void batchThatIsLargerThanASegment_isWrittenInParts() {
    SegmentedCommitLog log = create(disk, true);
    assertThat(TestLog.append(log, TestLog.commits(1, 300)).durable()).isEqualTo(300);
    assertThat(disk.list().size()).isGreaterThan(2);
    assertThat(TestLog.read(log, 0)).isEqualTo(TestLog.commits(1, 300));
  }

  @Test
  void oversizedRecord_getsALargerSegment() {
    SegmentedCommitLog log = create(disk, true);
    LogRecord large = TestLog.commit(2, 1, 3 * (int) TestLog.SEGMENT_BYTES);
    assertThat(log.hasCapacity(SegmentedCommitLog.bytesFor(List.of(large)))).isFalse();
    assertThat(log.hasCapacity(SegmentedCommitLog.bytesFor(List.of(large)))).isTrue();

    TestLog.append(log, TestLog.commits(1, 1));
    assertThat(TestLog.append(log, List.of(large)).durable()).isEqualTo(2);
    assertThat(TestLog.append(log, TestLog.commits(3, 300)).durable()).isEqualTo(300);
    disk.powerFailure();

    SegmentedCommitLog next =
        SegmentedCommitLog.open(disk, TestLog.settings(true, 2), TestLog.NOTHING_FLUSHED);
    assertThat(next.bounds().last()).isEqualTo(300);
    assertThat(next.get(2)).isEqualTo(large);
  }

  /** What is not flushed goes to a new segment at a start, whatever its records are. */
  @Test
  void startWriting_copiesSmallAndLargeRecords() throws Exception {
    SegmentedCommitLog log = create(disk, true);
    List<LogRecord> records = new ArrayList<>(TestLog.commits(1, 200));
    records.add(TestLog.commit(201, 200, 700_000));
    records.add(TestLog.commit(202, 201, 700_000));
    records.add(TestLog.commit(203, 202, 2_000_000));
    records.addAll(TestLog.commits(204, 300));
    TestLog.append(log, records);
    disk.powerFailure();

    SegmentedCommitLog next =
        SegmentedCommitLog.open(disk, TestLog.settings(true, 2), TestLog.NOTHING_FLUSHED);
    next.startWriting(300, false);
    assertThat(TestLog.read(next, 0)).isEqualTo(records);
    disk.powerFailure();

    SegmentedCommitLog last =
        SegmentedCommitLog.open(disk, TestLog.settings(true, 3), TestLog.NOTHING_FLUSHED);
    assertThat(last.damage()).isNull();
    assertThat(TestLog.read(last, 0)).isEqualTo(records);
  }

  @Test
  void get_usesTheIndex() {
    HookedFiles files = new HookedFiles(disk);
    LogSettings small = TestLog.settings(true, 1);
    LogSettings large =
        new LogSettings(
            small.identity(),
            1 << 20,
            true,
            small.clock(),
            small.nonces(),
            small.writer(),
            small.preparer(),
            LogListener.NONE);
    try (SegmentedCommitLog log = SegmentedCommitLog.create(files, large, 0, 0)) {
      append(log, 1, 4_000);
      files.bytesRead = 0;
      assertThat(log.get(3_900)).isEqualTo(TestLog.commit(3_900, 3_899, 100));
      assertThat(files.bytesRead).isLessThan(4 << 16);
    }
  }

  /** Files that call back before the next read, and count. */
  private static final class HookedFiles implements LogFiles {
    private final LogFiles files;
    private @Nullable Runnable beforeRead;
    private long bytesRead;

    private HookedFiles(LogFiles files) {
      this.files = files;
    }

    @Override
    public List<String> list() throws IOException {
      return files.list();
    }

    @Override
    public LogFile open(String name) throws IOException {
      return files.open(name);
    }

    @Override
    public LogFile openToRead(String name) throws IOException {
      LogFile file = files.openToRead(name);
      return new LogFile() {
        @Override
        public long size() throws IOException {
          return file.size();
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
          file.write(source, position);
        }

        @Override
        public void read(ByteBuffer target, long position) throws IOException {
          Runnable hook = beforeRead;
          beforeRead = null;
          if (hook != null) {
            hook.run();
          }
          bytesRead += target.remaining();
          file.read(target, position);
        }

        @Override
        public void force() throws IOException {
          file.force();
        }

        @Override
        public void close() throws IOException {
          file.close();
        }
      };
    }

    @Override
    public void rename(String from, String to) throws IOException {
      files.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
      files.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
      files.syncDirectory();
    }
  }

  @Test
  void roll_wakesWaitingCommits_beforeTheNextSpareIsFilled() {
    List<Runnable> preparations = new ArrayList<>();
    var wakeUps = new AtomicInteger();
    var listener =
        new LogListener() {
          @Override
          public void capacityAvailable() {
            wakeUps.incrementAndGet();
          }
        };
    LogSettings usual = TestLog.settings(true, 1);
    var slowSpares =
        new LogSettings(
            usual.identity(),
            usual.segmentBytes(),
            true,
            usual.clock(),
            usual.nonces(),
            usual.writer(),
            preparations::add,
            listener);
    SegmentedCommitLog rolling =
        SegmentedCommitLog.create(new ModelDisk(new Random(1)), slowSpares, 0, 0);
    preparations.clear();

    for (long revision = 1; preparations.isEmpty(); revision++) {
      TestLog.append(rolling, TestLog.commits(revision, revision));
    }

    assertThat(wakeUps).hasValue(1);
  }
}

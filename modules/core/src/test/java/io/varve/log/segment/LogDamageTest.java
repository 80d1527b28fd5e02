package io.varve.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Commit;
import io.varve.log.LogCursor;
import io.varve.log.LogIdentity;
import io.varve.log.LogListener;
import io.varve.log.LogRecord;
import io.varve.log.LogRetention;
import io.varve.log.TestLog;
import io.varve.log.Write;
import io.varve.log.file.ModelDisk;
import io.varve.model.Key;
import io.varve.model.StoreFailure;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Provenance;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the recovery of damaged or truncated logs. A torn end is truncated, and other damage is
 * reported.
 */
final class LogDamageTest {
  private static final int COMMITS = 300;

  private final Random random = new Random(5);
  private final List<LogRecord> commits = TestLog.commits(1, COMMITS);

  /** A log of several segments that was written with a sync of each batch, and then killed. */
  private ModelDisk synced() {
    return written(true);
  }

  private ModelDisk written(boolean syncsBatches) {
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log =
        SegmentedCommitLog.create(disk, TestLog.settings(syncsBatches, 1), 0, 0);
    for (int i = 0; i < COMMITS; i += 3) {
      TestLog.append(log, commits.subList(i, i + 3));
    }
    disk.kill();
    return disk;
  }

  private static SegmentedCommitLog open(ModelDisk disk) {
    return open(disk, TestLog.NOTHING_FLUSHED);
  }

  private static SegmentedCommitLog open(ModelDisk disk, FlushState start) {
    return SegmentedCommitLog.open(disk, TestLog.settings(true, 2), start);
  }

  private static List<String> segments(ModelDisk disk) {
    return disk.list().stream().filter(name -> SegmentName.parse(name) != null).sorted().toList();
  }

  private static SegmentHeader header(ModelDisk disk, String name) {
    byte[] bytes = Arrays.copyOf(disk.bytes(name), SegmentHeader.BYTES);
    SegmentHeader header = SegmentHeader.decode(ByteBuffer.wrap(bytes));
    assertThat(header).isNotNull();
    return header;
  }

  /** Where the batches of a segment end. */
  private static int end(ModelDisk disk, String name) {
    List<String> names = segments(disk);
    int next = names.indexOf(name) + 1;
    if (next < names.size()) {
      return (int) header(disk, names.get(next)).predecessorEnd();
    }
    byte[] bytes = disk.bytes(name);
    int end = bytes.length;
    while (bytes[end - 1] == 0) {
      end--;
    }
    return (end + 7) & -8;
  }

  private void assertReadOnly(ModelDisk disk, String reason) {
    List<String> before = disk.list();
    SegmentedCommitLog log = open(disk);
    assertThat(log.damage()).contains(reason);
    long last = log.bounds().last();
    assertThat(TestLog.read(log, 0)).isEqualTo(commits.subList(0, (int) last));
    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> log.startWriting(last, false));
    assertThat(disk.list()).as("nothing is touched").isEqualTo(before);
  }

  /** Any one byte of what counts: the end is the same, or damage is told, and nothing is wrong. */
  @Test
  void flippedByte_anywhereInALog() {
    ModelDisk sound = synced();
    for (String name : segments(sound)) {
      int end = end(sound, name);
      boolean isNewest = name.equals(segments(sound).getLast());
      for (int at = 0; at < end; at += at < 200 ? 1 : 1 + random.nextInt(40)) {
        int place = at;
        ModelDisk disk = sound.copy(random);
        disk.damage(name, bytes -> bytes[place] ^= (byte) (1 << random.nextInt(8)));
        compareWithSound(disk, name + " at " + at, isNewest);
      }
    }
  }

  private void compareWithSound(ModelDisk disk, String what, boolean isNewest) {
    SegmentedCommitLog log;
    try {
      log = open(disk);
    } catch (StoreException e) {
      assertThat(e.code()).as(what).isEqualTo(ErrorCode.STORAGE_CORRUPTED);
      return;
    }
    long last = log.bounds().last();
    long base = log.bounds().base();
    assertThat(TestLog.read(log, base)).as(what).isEqualTo(commits.subList((int) base, (int) last));
    boolean isWhole = base == 0 && last == COMMITS;
    // An oldest segment without a header raises the base, and the store compares that with what it
    // has flushed. The last batch alone may be taken for one that was cut short: no later one says
    // that it was synced.
    boolean isLastBatch = isNewest && base == 0 && last == COMMITS - 3;
    assertThat(isWhole || isLastBatch || log.damage() != null || base > 0).as(what).isTrue();
  }

  @Test
  void tornEnd_atAnyByte_isCut() {
    ModelDisk sound = synced();
    String newest = segments(sound).getLast();
    int end = end(sound, newest);
    for (int cut = end - 500; cut <= end; cut++) {
      int from = cut;
      ModelDisk disk = sound.copy(random);
      disk.damage(newest, bytes -> Arrays.fill(bytes, from, end, (byte) 0));
      SegmentedCommitLog log = open(disk);
      long last = log.bounds().last();
      // Only the last batch can be torn; what is behind it was never there.
      if (last >= COMMITS - 3) {
        assertThat(log.damage()).isNull();
        log.startWriting(last, false);
        TestLog.append(log, List.of(TestLog.commit(last + 1, last, 50)));
        disk.powerFailure();
        assertThat(open(disk).bounds().last()).isEqualTo(last + 1);
      }
    }
  }

  @Test
  void cleanlyClosedLog_detectsDamageToItsLastBatch() {
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, TestLog.settings(true, 1), 0, 0);
    TestLog.append(log, commits.subList(0, 3));
    log.close();
    disk.kill();
    disk.damage(segments(disk).getFirst(), bytes -> bytes[SegmentHeader.BYTES + 50] ^= 1);

    assertReadOnly(disk, "revision 3 was on stable storage");
  }

  @Test
  void missingSegment_inTheMiddle() {
    ModelDisk disk = synced();
    disk.remove(segments(disk).get(1));
    assertReadOnly(disk, "is missing");
  }

  @Test
  void missingNewestSegment_opensReadOnly() {
    ModelDisk disk = synced();
    disk.remove(segments(disk).getLast());
    assertReadOnly(disk, "is missing");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4095, 4096, 9000})
  void truncatedSegment_makesTheLogReadOnly(int bytes) {
    ModelDisk disk = synced();
    String name = segments(disk).get(1);
    disk.put(name, Arrays.copyOf(disk.bytes(name), bytes));
    assertReadOnly(disk, "segment");
  }

  @Test
  void newestSegment_thatIsEmpty() {
    ModelDisk disk = synced();
    disk.put(segments(disk).getLast(), new byte[0]);
    assertReadOnly(disk, "has no header of this log");
  }

  @Test
  void duplicateSegment_underAnotherName() {
    ModelDisk disk = synced();
    SegmentName last = SegmentName.parse(segments(disk).getLast());
    assertThat(last).isNotNull();
    disk.put(
        new SegmentName(last.sequence() + 1, COMMITS).text(),
        disk.bytes(segments(disk).getFirst()));
    assertReadOnly(disk, "has no header of this log");
  }

  @Test
  void open_segmentsOfAnotherStore_reportsCorruption() {
    ModelDisk disk = new ModelDisk(random);
    LogSettings ours = TestLog.settings(true, 1);
    LogSettings theirs =
        new LogSettings(
            new LogIdentity(new StoreId("00000000000000ff"), 0xCDL),
            ours.segmentBytes(),
            true,
            ours.clock(),
            ours.nonces(),
            Runnable::run,
            Runnable::run,
            LogListener.NONE);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, theirs, 0, 0);
    TestLog.append(log, commits.subList(0, 3));
    disk.kill();

    StoreFailure.expect(ErrorCode.STORAGE_CORRUPTED, () -> open(disk));
  }

  @Test
  void acceptedDamage_truncatesTheLog() {
    ModelDisk disk = synced();
    disk.damage(segments(disk).get(1), bytes -> bytes[SegmentHeader.BYTES + 2_000] ^= 1);
    SegmentedCommitLog log = open(disk);
    long last = log.bounds().last();
    assertThat(last).isLessThan(COMMITS);

    log.startWriting(last, true);
    TestLog.append(log, List.of(TestLog.commit(1_000, last, 50)));
    disk.powerFailure();

    SegmentedCommitLog next = open(disk);
    assertThat(next.damage()).isNull();
    assertThat(next.bounds().last()).isEqualTo(1_000);
    assertThat(TestLog.read(next, 0)).hasSize((int) last + 1);
    assertThat(disk.list()).as("kept for a rescue").anyMatch(name -> name.endsWith(".abandoned"));
  }

  @Test
  void logBehindTheFlushedRevision_restartsAtThatRevision() {
    ModelDisk disk = synced();
    SegmentedCommitLog log = open(disk, new FlushState(COMMITS + 50, false));
    assertThat(log.bounds().last()).as("below what is flushed").isEqualTo(COMMITS);

    log.startWriting(COMMITS + 50, false);
    TestLog.append(log, TestLog.commits(COMMITS + 51, COMMITS + 52));
    disk.powerFailure();

    SegmentedCommitLog next = open(disk, new FlushState(COMMITS + 50, false));
    assertThat(next.bounds().base()).isEqualTo(COMMITS + 50);
    assertThat(TestLog.read(next, COMMITS + 50))
        .isEqualTo(TestLog.commits(COMMITS + 51, COMMITS + 52));
    assertThat(next.damage()).isNull();
  }

  /** Whatever is flushed can be damaged: those who read it hear so, and writes go on. */
  @Test
  void damageInFlushedRecords_failsOnlyTheirReads() {
    ModelDisk disk = synced();
    List<String> names = segments(disk);
    disk.damage(names.getFirst(), bytes -> bytes[SegmentHeader.BYTES + 1_000] ^= 1);
    long second = header(disk, names.get(1)).base();
    SegmentedCommitLog log = open(disk, new FlushState(COMMITS - 10, false));

    assertThat(log.damage()).isNull();
    log.startWriting(COMMITS, false);
    TestLog.append(log, TestLog.commits(COMMITS + 1, COMMITS + 1));
    assertThat(TestLog.read(log, second)).hasSize((int) (COMMITS + 1 - second));
    StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> TestLog.read(log, 0));
  }

  /** The damage is in the first batch, and in the one that ends at the settled revision. */
  @ParameterizedTest(name = "settled={0}")
  @ValueSource(longs = {20, 3})
  void damageInFlushedRecords_isSkippedByRecovery(long settled) {
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, TestLog.settings(true, 1), 0, 0);
    for (int i = 0; i < 30; i += 3) {
      TestLog.append(log, commits.subList(i, i + 3));
    }
    disk.kill();
    disk.damage(segments(disk).getFirst(), bytes -> bytes[SegmentHeader.BYTES + 100] ^= 1);

    SegmentedCommitLog next = open(disk, new FlushState(settled, false));
    assertThat(next.damage()).isNull();
    assertThat(next.passedDamage()).isNotNull();
    assertThat(next.bounds().last()).isEqualTo(30);
    assertThat(open(disk).damage()).as("not settled").isNotNull();

    next.startWriting(30, false);
    TestLog.append(next, TestLog.commits(31, 31));
    assertThat(TestLog.read(next, settled)).hasSize((int) (31 - settled));
  }

  /** Any byte of a header or of a flushed batch, be it the last one of its segment. */
  @Test
  void flippedByte_inAHeaderOrAFlushedBatch_costsNoLaterRecord() {
    ModelDisk sound = synced();
    long flushed = COMMITS - 3;
    for (String name : segments(sound)) {
      int end = end(sound, name) - (name.equals(segments(sound).getLast()) ? 600 : 0);
      for (int at = 0; at < end; at += at < 100 ? 7 : 1 + random.nextInt(400)) {
        int place = at;
        ModelDisk disk = sound.copy(random);
        disk.damage(name, bytes -> bytes[place] ^= 4);
        SegmentedCommitLog log = open(disk, new FlushState(flushed, false));

        assertThat(log.damage()).as("%s at %d", name, at).isNull();
        log.startWriting(COMMITS, false);
        assertThat(TestLog.read(open(disk, new FlushState(flushed, false)), flushed))
            .isEqualTo(commits.subList((int) flushed, COMMITS));
      }
    }
  }

  @Test
  void damagedHeaders_costNoRecord() {
    ModelDisk disk = synced();
    for (String name : segments(disk)) {
      disk.damage(name, bytes -> Arrays.fill(bytes, 0, SegmentHeader.BYTES, (byte) 0));
    }

    SegmentedCommitLog log = open(disk);

    assertThat(log.damage()).isNull();
    assertThat(TestLog.read(log, 0)).isEqualTo(commits);
  }

  /** A flipped bit is seen to stay within the last batch; zeros may hide later ones. */
  @Test
  void damagedEnd_isToleratedOnlyIfItHidesNoLaterRecord() {
    ModelDisk flipped = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(flipped, TestLog.settings(true, 1), 0, 0);
    Write write = new Write(Key.of("key"), Value.of("a value without zeros"));
    for (long revision = 1; revision <= 2; revision++) {
      TestLog.append(
          log, List.of(new Commit(revision, revision - 1, 1, Provenance.NONE, List.of(write))));
    }
    flipped.kill();
    ModelDisk zeroed = flipped.copy(random);
    String name = segments(flipped).getLast();
    int end = end(flipped, name);
    flipped.damage(name, bytes -> bytes[end - 8] ^= 1);
    zeroed.damage(name, bytes -> Arrays.fill(bytes, end - 8, end, (byte) 0));

    assertThat(open(flipped, new FlushState(2, false)).bounds().last()).isEqualTo(2);
    assertThat(open(zeroed, new FlushState(2, false)).bounds().last()).isEqualTo(1);
    assertThat(open(zeroed, new FlushState(2, true)).bounds().last()).isEqualTo(2);
  }

  @Test
  void closedLog_opensNoFileForALateReader() {
    ModelDisk disk = synced();
    SegmentedCommitLog log = open(disk);
    LogCursor early = log.readAfter(0);

    log.close();

    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, early::next);
    StoreFailure.expect(ErrorCode.STORE_UNAVAILABLE, () -> TestLog.read(log, 0));
    assertThat(log.bounds().last()).as("the status of a store still asks").isEqualTo(COMMITS);
  }

  /** The batches of an earlier use of a file never pass, wherever the new ones end. */
  @Test
  void recycledSegment_showsNothingOfItsOldBatches() {
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, TestLog.settings(true, 1), 0, 0);
    LogRetention keepLittle = new LogRetention(Duration.ofDays(1), 0);
    List<LogRecord> many = new ArrayList<>(TestLog.commits(1, 600));
    for (int i = 0; i < 600; i += 3) {
      TestLog.append(log, many.subList(i, i + 3));
      log.trimBelow(i, keepLittle);
    }
    disk.kill();

    SegmentedCommitLog next = open(disk, new FlushState(500, false));
    assertThat(next.damage()).isNull();
    assertThat(next.bounds().last()).isEqualTo(600);
    long base = next.bounds().base();
    assertThat(TestLog.read(next, base)).isEqualTo(many.subList((int) base, 600));
  }

  /** Pages of batches that no sync has covered reach the disk in any order: the log is cut. */
  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void unsyncedBatches_areTruncatedAtTheFirstMissingBatch(long seed) {
    random.setSeed(seed);
    ModelDisk disk = written(false);
    disk.powerFailure();

    SegmentedCommitLog log = open(disk);
    assertThat(log.damage()).isNull();
    long last = log.bounds().last();
    assertThat(TestLog.read(log, 0)).isEqualTo(commits.subList(0, (int) last));
  }

  @Test
  void fullDisk_isReportedByHasCapacity_beforeAnAppendFails() {
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, TestLog.settings(true, 1), 0, 0);
    disk.fill();
    long last = 0;
    while (log.hasCapacity(SegmentedCommitLog.bytesFor(TestLog.commits(last + 1, last + 1)))) {
      TestLog.append(log, TestLog.commits(last + 1, last + 1));
      last++;
    }
    assertThat(log.bounds().durable()).isEqualTo(last);
    assertThat(last).as("the spare was used too").isGreaterThan(60);

    disk.makeRoom();
    long needed = SegmentedCommitLog.bytesFor(TestLog.commits(last + 1, last + 1));
    assertThat(log.hasCapacity(needed)).as("asking makes a file ready").isFalse();
    assertThat(log.hasCapacity(needed)).isTrue();
    assertThat(TestLog.append(log, TestLog.commits(last + 1, last + 1)).hasFailed()).isFalse();
  }

  /**
   * What a failed sync did not write may be in the page cache: it is written again before it
   * counts.
   */
  @Test
  void recordsOnlyInThePageCache_areRewritten() {
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, TestLog.settings(true, 1), 0, 0);
    TestLog.append(log, commits.subList(0, 3));
    disk.failForceAfter(0);
    assertThat(TestLog.append(log, commits.subList(3, 6)).hasFailed()).isTrue();
    assertThat(log.bounds().durable()).isEqualTo(3);
    disk.kill();

    SegmentedCommitLog next = open(disk);
    assertThat(next.bounds().last()).as("the cache has them").isEqualTo(6);
    assertThat(next.bounds().durable()).as("the disk may not").isZero();
    next.startWriting(6, false);
    assertThat(next.bounds().durable()).isEqualTo(6);
    disk.powerFailure();
    assertThat(open(disk).bounds().last()).isEqualTo(6);
  }

  /** What closes a log tells how far it was synced, and may itself not have been. */
  @Test
  void unsyncedClosingBatch_isNotNeededForRecovery() {
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, TestLog.settings(true, 1), 0, 0);
    TestLog.append(log, commits.subList(0, 6));
    disk.failForceAfter(0);
    StoreFailure.expect(ErrorCode.STORAGE_IO, log::close);
    disk.kill();
    open(disk, new FlushState(6, false)).startWriting(6, false);
    disk.powerFailure();

    SegmentedCommitLog next = open(disk, new FlushState(6, false));
    assertThat(TestLog.read(next, 0)).isEqualTo(commits.subList(0, 6));
  }

  /** The next segment is there before the seal of the last one is synced. */
  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void unsyncedSeal_isNotNeededForRecovery(long seed) {
    random.setSeed(seed);
    ModelDisk disk = new ModelDisk(random);
    SegmentedCommitLog log = SegmentedCommitLog.create(disk, TestLog.settings(false, 1), 0, 0);
    int last = 0;
    while (segments(disk).size() == 1) {
      log.sync(last);
      TestLog.append(log, commits.subList(last, last + 1));
      last++;
    }
    int base = last - 1;
    disk.powerFailure();

    SegmentedCommitLog next = open(disk, new FlushState(base, false));
    assertThat(next.damage()).isNull();
    assertThat(TestLog.read(next, 0))
        .startsWith(commits.subList(0, base).toArray(LogRecord[]::new));
  }

  @Test
  void recovery_rewritesMoreRecordsThanFitInASegment() {
    ModelDisk disk = synced();
    SegmentedCommitLog log = open(disk);
    log.startWriting(COMMITS, false);
    assertThat(segments(disk)).hasSize(1);
    assertThat(TestLog.read(log, 0)).isEqualTo(commits);
    TestLog.append(log, TestLog.commits(COMMITS + 1, COMMITS + 200));
    disk.powerFailure();
    assertThat(TestLog.read(open(disk), 0)).isEqualTo(TestLog.commits(1, COMMITS + 200));
  }

  @Test
  void startsWithoutWrites_leaveNoFilesBehind() {
    ModelDisk disk = synced();
    for (int i = 0; i < 5; i++) {
      SegmentedCommitLog log = open(disk, new FlushState(COMMITS, false));
      int before = segments(disk).size();
      log.startWriting(COMMITS, false);
      assertThat(segments(disk).size()).isEqualTo(i == 0 ? before + 1 : before);
      disk.kill();
    }
  }
}

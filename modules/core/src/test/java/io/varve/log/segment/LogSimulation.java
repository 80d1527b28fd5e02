package io.varve.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.log.Commit;
import io.varve.log.LogBounds;
import io.varve.log.LogRecord;
import io.varve.log.LogRetention;
import io.varve.log.TestLog;
import io.varve.log.file.ModelDisk;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** One run of random operations on a log, compared with a list of what was appended. */
final class LogSimulation {
  private static final int STEPS = 300;

  private final Random random;
  private final ModelDisk disk;
  private final LogSettings settings;

  /** All that was appended and not lost, from the first record of the log on. */
  private final List<LogRecord> model = new ArrayList<>();

  private SegmentedCommitLog log;
  private long promised;

  private long flushed;
  private long settled;
  private boolean isFull;

  /** The log may have lost a record that was not promised, and takes no more. */
  private boolean hasFailed;

  LogSimulation(long seed) {
    random = new Random(seed);
    disk = new ModelDisk(random);
    settings = TestLog.settings(random.nextBoolean(), seed + 1);
    log = SegmentedCommitLog.create(disk, settings, 0, 0);
  }

  void run() {
    for (int step = 0; step < STEPS; step++) {
      step();
      if (hasFailed) {
        log.append(List.of(next(last())), new TestLog.RecordingCallback());
        assertThatThrownBy(() -> log.sync(last() + 1)).isInstanceOf(StoreException.class);
        crash();
      }
    }
    crash();
  }

  private void step() {
    int dice = random.nextInt(100);
    if (dice < 60) {
      append();
    } else if (dice < 70) {
      sync();
    } else if (dice < 76) {
      flushed = between(flushed, promised);
      settled = between(settled, flushed);
    } else if (dice < 82) {
      trim();
    } else if (dice < 88) {
      compare(log);
    } else if (dice < 90) {
      closeAndReopen();
    } else if (dice < 94) {
      crash();
    } else if (dice < 96) {
      disk.failChangeAfter(random.nextInt(6));
    } else if (dice < 98) {
      disk.failForceAfter(random.nextInt(4));
    } else {
      isFull = !isFull;
      if (isFull) {
        disk.fill();
      } else {
        disk.makeRoom();
      }
    }
  }

  private long between(long low, long high) {
    return low + random.nextLong(high - low + 1);
  }

  private long last() {
    return model.isEmpty() ? 0 : model.getLast().revision();
  }

  private LogRecord next(long previous) {
    long revision = previous + 1 + random.nextInt(3);
    if (random.nextInt(30) == 0) {
      return new LogRecord.HoldChange(revision, previous, revision * 10, "00000000000000ff", null);
    }
    int bytes = random.nextInt(20) == 0 ? random.nextInt(4_000) : random.nextInt(300);
    return TestLog.commit(revision, previous, bytes);
  }

  private void append() {
    List<LogRecord> batch = new ArrayList<>();
    long previous = last();
    for (int count = 1 + random.nextInt(5); count > 0; count--) {
      LogRecord next = next(previous);
      batch.add(next);
      previous = next.revision();
    }
    if (!log.hasCapacity(SegmentedCommitLog.bytesFor(batch))) {
      return; // its writers would be held back
    }
    TestLog.RecordingCallback outcome = TestLog.append(log, batch);
    model.addAll(batch);
    assertThat(outcome.calls()).isEqualTo(1);
    if (outcome.hasFailed()) {
      hasFailed = true;
    } else {
      assertThat(log.bounds().last()).isEqualTo(last());
      assertThat(outcome.durable()).isBetween(settings.syncsBatches() ? last() : 0, last());
      promised = Math.max(promised, outcome.durable());
    }
  }

  private void sync() {
    try {
      long durable = log.sync(last());
      assertThat(durable).isEqualTo(last());
      promised = durable;
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_IO);
      hasFailed = true;
    }
  }

  private void trim() {
    try {
      log.trimBelow(settled, new LogRetention(Duration.ofDays(1), random.nextInt(60_000)));
    } catch (StoreException e) {
      assertThat(e).hasMessageContaining("remove a file").hasMessageContaining("The disk");
    }
    assertThat(log.bounds().base()).isLessThanOrEqualTo(settled);
  }

  private void closeAndReopen() {
    try {
      log.close();
      promised = last();
      reopen();
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_IO);
      crash();
    }
  }

  private void crash() {
    if (random.nextBoolean()) {
      disk.kill();
    } else {
      disk.powerFailure();
    }
    reopen();
  }

  private void reopen() {
    disk.kill();
    disk.makeRoom();
    isFull = false;
    hasFailed = false;
    log = SegmentedCommitLog.open(disk, settings, new FlushState(flushed, false));
    LogBounds found = log.bounds();
    assertThat(log.damage()).isNull();
    assertThat(log.passedDamage()).isNull();
    assertThat(found.base()).isLessThanOrEqualTo(settled);
    assertThat(found.last()).isBetween(promised, last());
    model.removeIf(logged -> logged.revision() > found.last());
    assertThat(last()).isEqualTo(found.last());
    compare(log);
    if (random.nextInt(4) == 0) { // the start is cut short
      disk.failChangeAfter(random.nextInt(80));
    }
    try {
      log.startWriting(found.last(), false);
    } catch (StoreException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_IO);
      crash();
      return;
    }
    promised = last();
    assertThat(log.bounds().durable()).isEqualTo(promised);
    compare(log);
  }

  private void compare(SegmentedCommitLog reading) {
    long base = reading.bounds().base();
    long after = between(base, Math.max(base, last()));
    List<LogRecord> expected = model.stream().filter(logged -> logged.revision() > after).toList();
    assertThat(TestLog.read(reading, after)).isEqualTo(expected);
    if (!expected.isEmpty()) {
      LogRecord one = expected.get(random.nextInt(expected.size()));
      assertThat(reading.get(one.revision())).isEqualTo(one instanceof Commit ? one : null);
    }
  }
}

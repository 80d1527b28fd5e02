package io.varve.log;

import io.varve.log.segment.FlushState;
import io.varve.log.segment.LogSettings;
import io.varve.model.Key;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.history.Provenance;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;

/** Short ways to make logs and records in tests. */
@NullMarked
public final class TestLog {
  static final LogIdentity IDENTITY = new LogIdentity(new StoreId("00000000000000ab"), 0xCDL);
  public static final long SEGMENT_BYTES = 16 << 10;
  public static final FlushState NOTHING_FLUSHED = new FlushState(0, false);

  private TestLog() {}

  /** Runs everything in the thread of the caller. */
  public static LogSettings settings(boolean syncsBatches, long seed) {
    Random random = new Random(seed);
    return new LogSettings(
        IDENTITY,
        SEGMENT_BYTES,
        syncsBatches,
        () -> Instant.ofEpochMilli(1_000_000),
        random::nextLong,
        Runnable::run,
        Runnable::run,
        LogListener.NONE);
  }

  public static Commit commit(long revision, long previous, int valueBytes) {
    Value value = Value.wrap(new byte[valueBytes], null);
    return new Commit(
        revision,
        previous,
        revision * 10,
        new Provenance("t" + revision, null, null),
        List.of(new Write(Key.of("key-" + revision), value)));
  }

  /** Commits {@code from} to {@code to}. */
  public static List<LogRecord> commits(long from, long to) {
    List<LogRecord> commits = new ArrayList<>();
    for (long revision = from; revision <= to; revision++) {
      commits.add(commit(revision, revision - 1, 100));
    }
    return commits;
  }

  public static List<LogRecord> read(CommitLog log, long after) {
    List<LogRecord> records = new ArrayList<>();
    try (LogCursor cursor = log.readAfter(after)) {
      for (LogRecord next = cursor.next(); next != null; next = cursor.next()) {
        records.add(next);
      }
    }
    return records;
  }

  /** Remembers what became of a batch. */
  public static final class RecordingCallback implements AppendCallback {
    private final CompletableFuture<Long> durable = new CompletableFuture<>();
    private final AtomicInteger calls = new AtomicInteger();

    @Override
    public void done(long durableUpTo) {
      calls.incrementAndGet();
      durable.complete(durableUpTo);
    }

    @Override
    public void failed(Throwable cause) {
      calls.incrementAndGet();
      durable.completeExceptionally(cause);
    }

    /** How often it was called. */
    public int calls() {
      return calls.get();
    }

    public boolean hasFailed() {
      return durable.isCompletedExceptionally();
    }

    public long durable() {
      return durable.join();
    }

    private void await() {
      durable.handle((_, _) -> true).join();
    }
  }

  /** Appends and waits until the log has called back. */
  public static RecordingCallback append(CommitLog log, List<? extends LogRecord> batch) {
    RecordingCallback outcome = new RecordingCallback();
    log.append(batch, outcome);
    outcome.await();
    return outcome;
  }
}

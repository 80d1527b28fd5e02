package io.varve.log.segment;

import io.varve.log.AppendCallback;
import io.varve.log.CommitLog;
import io.varve.log.LogBounds;
import io.varve.log.LogCursor;
import io.varve.log.LogErrors;
import io.varve.log.LogRecord;
import io.varve.log.LogRetention;
import io.varve.log.SegmentReport;
import io.varve.log.codec.BatchCodec;
import io.varve.log.file.LogFiles;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A log in segment files, which {@link SegmentWriter} writes and syncs. */
public final class SegmentedCommitLog implements CommitLog {
  /*
   * A start has two steps. open() finds out what the files hold and changes nothing, so that a
   * store can be read whatever has happened to its log. startWriting() is called once the store has
   * decided to write: it makes a new segment with the records that are not flushed, and from then
   * on the log accepts new records. Every record that recovery has found is thus on stable storage
   * before the store relies on it.
   *
   * Only the thread of the writer syncs and switches files. AppendQueue decides which thread writes
   * a batch. Readers have files of their own.
   */
  private final LogFiles files;
  private final LogSettings settings;
  private final LogRecovery.@Nullable Recovered recovered;

  private volatile SegmentChain chain;
  private final SegmentPreallocator pool;
  private final SegmentRecycler recycler;

  /** The objects that write the log; null while the log is open for reading only. */
  private volatile @Nullable Writing writing;

  private final AtomicBoolean isClosed = new AtomicBoolean();

  private record Writing(SegmentWriter writer, AppendQueue queue) {}

  private SegmentedCommitLog(
      LogFiles files,
      LogSettings settings,
      SegmentChain chain,
      LogRecovery.@Nullable Recovered recovered) {
    this.files = files;
    this.settings = settings;
    this.chain = chain;
    this.recovered = recovered;
    this.pool = new SegmentPreallocator(files, settings);
    this.recycler = new SegmentRecycler(settings, pool);
  }

  /**
   * Makes a log that begins after revision {@code base}, ready to be written, and puts it on stable
   * storage. Throws {@code STORAGE_CORRUPTED} if the directory has a segment already.
   */
  public static SegmentedCommitLog create(
      LogFiles files, LogSettings settings, long base, long baseTimeMs) {
    try {
      var begun = new ActiveSegmentOpener(files, settings).create(base, baseTimeMs);
      SegmentedCommitLog log = new SegmentedCommitLog(files, settings, begun.chain(), null);
      log.writeTo(begun);
      return log;
    } catch (IOException e) {
      throw LogErrors.of("create the log", e);
    }
  }

  /**
   * Opens a log for reading. Throws {@code STORAGE_CORRUPTED} if the log does not exist, because a
   * missing log must never be silently replaced by an empty log.
   */
  public static SegmentedCommitLog open(LogFiles files, LogSettings settings, FlushState start) {
    try {
      LogRecovery.Recovered found = new LogRecovery(files, settings.identity(), start).run();
      return new SegmentedCommitLog(files, settings, new SegmentChain(found.segments()), found);
    } catch (IOException e) {
      throw LogErrors.of("read the log", e);
    }
  }

  /**
   * Why the log ends before a record that was on stable storage, or null if no such record is
   * missing.
   */
  public @Nullable String damage() {
    return recovered == null ? null : recovered.damage();
  }

  /** Describes damage that was skipped at startup because it loses no commit, or returns null. */
  public @Nullable String passedDamage() {
    return recovered == null ? null : recovered.passedDamage();
  }

  /** The name of the file in which the log ends. */
  public String lastSegment() {
    return chain.last().name();
  }

  /** The base of the oldest segment in {@code files}, by its name; 0 if there is none. */
  public static long baseOf(LogFiles files) throws IOException {
    return files.list().stream()
        .map(SegmentName::parse)
        .filter(Objects::nonNull)
        .mapToLong(SegmentName::base)
        .min()
        .orElse(0);
  }

  /**
   * Begins to write after the recovered records. Used once, after {@link #open}, by one thread,
   * with no cursor open.
   *
   * @param base the newest revision that the store has: either the last revision of the log, or a
   *     higher revision if the store has accepted that records were lost, in which case the log
   *     begins anew
   * @param acceptDamage whether a log with {@link #damage} may continue where it ends
   */
  public void startWriting(long base, boolean acceptDamage) {
    LogRecovery.Recovered found = recovered;
    if (isWriting() || found == null) {
      throw new IllegalStateException(
          "startWriting was called on a log that is already open for writing.");
    }
    if (found.damage() != null && !acceptDamage) {
      throw StoreErrors.corrupted(found.damage(), null);
    }
    try {
      writeTo(new ActiveSegmentOpener(files, settings).resume(found, base));
    } catch (IOException e) {
      throw LogErrors.of("open the log for writing", e);
    }
  }

  public boolean isWriting() {
    return writing != null;
  }

  private void writeTo(ActiveSegmentOpener.Opened begun) {
    chain = begun.chain();
    // Older segments may have values whose erasure the database regards as done, if the database is
    // a copy from another node.
    pool.reuseFrom(chain.last().header().sequence());
    SegmentWriter writer = new SegmentWriter(files, settings, pool, chain, begun.file());
    writing = new Writing(writer, new AppendQueue(settings, writer));
    pool.prepareLater(0);
  }

  @Override
  public LogBounds bounds() {
    Writing now = writing;
    // Flushed records were synced before their flush; other records may be only in the page cache.
    long found = recovered == null ? 0 : recovered.writeFrom().revision();
    // Read first: the durable revision must not be above the last one.
    long durable = now == null ? found : now.writer.durable();
    List<Segment> all = chain.all();
    Segment newest = all.getLast();
    long base = all.getFirst().header().base();
    long last = newest.last();
    return new LogBounds(
        base, last == base ? 0 : firstRevision(all.getFirst()), last, durable, newest.lastTimeMs());
  }

  private long firstRevision(Segment oldest) {
    long known = oldest.firstOfLog();
    if (known != 0) {
      return known;
    }
    try (var cursor =
        new SegmentedCursor(chain, recycler::drain, settings.listener(), oldest.header().base())) {
      BatchCodec.RawRecord first = cursor.nextRaw();
      if (first != null) {
        oldest.noteFirstOfLog(first.head().revision());
      }
      return first == null ? 0 : first.head().revision();
    } catch (StoreException _) {
      oldest.noteFirstOfLog(oldest.header().base() + 1); // damaged; no record can be below
      return oldest.firstOfLog();
    }
  }

  @Override
  public void append(List<? extends LogRecord> batch, AppendCallback done) {
    writing().queue.add(batch, done);
  }

  @Override
  public long sync(long upTo) {
    SegmentWriter writer = writing().writer;
    if (upTo <= writer.durable() && writer.failure() == null) {
      return writer.durable();
    }
    while (true) {
      // A sync may go before batches that wait, and the revision may be in one of them.
      boolean mayOvertake = writing().queue.bytes() > 0;
      long durable = onWriter(writer::sync, "sync the log");
      if (durable >= upTo || !mayOvertake) {
        return durable;
      }
    }
  }

  private interface Task {
    long run() throws IOException;
  }

  /** Runs a task on the thread of the writer; an interrupt does not end the wait. */
  private long onWriter(Task task, String operation) {
    CompletableFuture<Long> result = new CompletableFuture<>();
    settings
        .writer()
        .execute(
            () -> {
              try {
                result.complete(task.run());
              } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            });
    try {
      return result.join();
    } catch (CompletionException e) {
      throw LogErrors.of(operation, e);
    }
  }

  @Override
  public LogCursor readAfter(long revision) {
    return new SegmentedCursor(chain, recycler::drain, settings.listener(), revision);
  }

  @Override
  public synchronized long trimBelow(long revision, LogRetention keep) {
    long limit = Math.min(revision, writing().writer.durable());
    pool.limitReusableLater(settings.maxReusableFiles(chain.all(), keep));
    recycler.requireDrained();
    long tooOld = settings.clock().millis() - keep.keepAge().toMillis();
    long bytes = segmentBytes();
    while (chain.all().size() > 1) {
      Segment oldest = chain.first();
      boolean exceeds = oldest.lastTimeMs() < tooOld || bytes > keep.keepBytes();
      if (!exceeds || oldest.last() > limit) {
        break;
      }
      chain.removeFirst();
      bytes -= oldest.end();
      recycler.retire(oldest);
    }
    return bounds().first();
  }

  @Override
  public synchronized long baseAfterTrim(long revision, long keepBytes, boolean isSealed) {
    List<Segment> all = chain.all();
    long base = all.getFirst().header().base();
    long bytes = segmentBytes();
    for (Segment oldest : isSealed ? all : all.subList(0, all.size() - 1)) {
      if (bytes <= keepBytes || oldest.last() > revision) {
        break;
      }
      base = oldest.last();
      bytes -= oldest.end();
    }
    return base;
  }

  @Override
  public long seal() {
    Writing now = writing();
    try {
      pool.stopReuse(); // first, so that a full disk fails this call and not the log
    } catch (IOException e) {
      throw LogErrors.of("create a file of the log", e);
    }
    return onWriter(now.writer::seal, "continue the log in a new file");
  }

  @Override
  public boolean hasTrimmedFiles() {
    return !recycler.waiting().isEmpty();
  }

  private long segmentBytes() {
    return chain.all().stream().mapToLong(Segment::end).sum();
  }

  @Override
  public List<String> segments() {
    return chain.all().stream().map(Segment::name).toList();
  }

  @Override
  public SegmentReport verify(String name) {
    Segment segment =
        chain.all().stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
    if (segment == null) {
      return SegmentReport.NONE;
    }
    try {
      SegmentReport report = SegmentVerifier.verify(files, segment);
      if (!chain.has(segment) || isClosed.get()) {
        return SegmentReport.NONE; // the file was not pinned, so it may have been reused
      }
      if (!report.damage().isEmpty()) {
        segment.noteDamage();
      }
      return report;
    } catch (IOException e) {
      throw LogErrors.of("read segment " + name + " of the log", e);
    }
  }

  @Override
  public long bytes() {
    return pool.bytes() + chain.all().stream().mapToLong(Segment::fileBytes).sum();
  }

  @Override
  public boolean hasCapacity(long bytes) {
    Writing now = writing;
    if (now == null) {
      return false;
    }
    Segment newest = chain.last();
    long needed = SegmentPreallocator.fileBytes(now.queue.bytes() + BatchCodec.batchBytes(bytes));
    if (needed <= newest.fileBytes() - newest.end() || needed <= pool.readyBytes()) {
      return true;
    }
    pool.prepareLater(needed);
    return false;
  }

  /** The most bytes that records can take. */
  static long bytesFor(List<? extends LogRecord> batch) {
    return batch.stream()
        .mapToLong(logged -> BatchCodec.batchBytes(BatchCodec.recordBytes(logged)))
        .sum();
  }

  private Writing writing() {
    Writing now = writing;
    if (now == null) {
      throw new IllegalStateException("The log is open for reading only; call startWriting first.");
    }
    return now;
  }

  /** Closes the log. A second call has no effect. */
  @Override
  public void close() {
    if (isClosed.getAndSet(true)) {
      return;
    }
    try {
      Writing now = writing;
      if (now != null) {
        onWriter(
            () -> {
              try (pool) {
                now.writer.close();
              }
              return 0;
            },
            "close the log");
      }
    } finally {
      chain.all().forEach(Segment::close);
      recycler.waiting().forEach(Segment::close);
    }
  }
}

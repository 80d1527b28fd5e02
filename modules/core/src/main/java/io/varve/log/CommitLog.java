package io.varve.log;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The log of a store: every record in the order of its revision, each naming the one before it. A
 * start replays from it what the store has not flushed.
 *
 * <p>One thread at a time appends. Everything else may be called by any thread at any time. After
 * the first failure of a write or a sync, every later {@link #append} and {@link #sync} fails: what
 * the disk holds is not known from there on, and only a new start can tell.
 */
public interface CommitLog extends AutoCloseable {
  LogBounds bounds();

  /**
   * Adds records, the first of which follows the last one appended. Completes {@code done} exactly
   * once, in the order of the calls, before or after this method returns; never throws for a
   * failure of the disk.
   */
  void append(List<? extends LogRecord> batch, AppendCallback done);

  /**
   * Adds records as {@link #append} does, but may defer their write and sync to the caller. Returns
   * null, or a task that the caller must run next, once it holds no lock. The task takes as long as
   * the disk does, even if its thread is interrupted, and writes no other records.
   */
  default @Nullable Runnable appendOrDefer(List<? extends LogRecord> batch, AppendCallback done) {
    append(batch, done);
    return null;
  }

  /**
   * Adds records as {@link #append} does and waits until the log has them. Returns the newest
   * revision that is on stable storage. Throws {@code STORAGE_IO} if the disk fails.
   */
  default long write(List<? extends LogRecord> batch) {
    CompletableFuture<Long> written = new CompletableFuture<>();
    append(
        batch,
        new AppendCallback() {
          @Override
          public void done(long durableUpTo) {
            written.complete(durableUpTo);
          }

          @Override
          public void failed(Throwable cause) {
            written.completeExceptionally(cause);
          }
        });
    try {
      return written.join();
    } catch (CompletionException e) {
      throw LogErrors.of("write the log", e);
    }
  }

  /**
   * Puts every record up to {@code upTo} on stable storage. Returns the newest revision that is
   * there. Throws {@code STORAGE_IO} if the disk fails.
   */
  long sync(long upTo);

  /**
   * Reads forward from the first record above {@code revision}; sees everything that was appended
   * before the call. Throws {@code REVISION_PRUNED} if that record was trimmed.
   */
  LogCursor readAfter(long revision);

  /** The commit of {@code revision}; null if there is none here, or a record of another kind. */
  @Nullable Commit get(long revision);

  /**
   * Removes parts of the log, such as files, that hold only records up to {@code revision} and
   * exceed {@code keep}, oldest first. Returns the first revision that is left, or 0 if there is
   * none. Only durable records are removed, and the newest part always stays.
   */
  long trimBelow(long revision, LogRetention keep);

  /**
   * Continues the log in a new file, and never uses the files so far again. Returns the last
   * revision in those files: once the log is trimmed up to it, no file has an earlier record.
   * Throws {@code STORAGE_IO}.
   */
  default long seal() {
    return bounds().last();
  }

  /**
   * Whether a file that was trimmed is still on the disk, for instance because a cursor reads it.
   */
  default boolean hasTrimmedFiles() {
    return false;
  }

  /** Bytes that the log takes on disk, including files that are prepared for later records. */
  long bytes();

  /**
   * Whether a record of about {@code bytes} can be appended without waiting for another file; if
   * not, one is made. A caller that orders commits asks first, and makes its writers wait if there
   * is no capacity: a log without capacity for a record that was ordered has failed.
   */
  boolean hasCapacity(long bytes);

  /** The log on the disk of this node: this one, unless its records go to a cluster first. */
  default CommitLog local() {
    return this;
  }

  /** The names of the files that hold the records, oldest first. */
  default List<String> segments() {
    return List.of();
  }

  /**
   * Reads all of one of the {@link #segments}, unless it was trimmed. Delays no other call. Throws
   * {@code STORAGE_IO}.
   */
  default SegmentReport verify(String segment) {
    return SegmentReport.NONE;
  }

  /** The most bytes of a record that this log takes. */
  default long maxRecordBytes() {
    return Long.MAX_VALUE;
  }

  /** Syncs what was appended, unless the log has failed, and closes its files. */
  @Override
  void close();
}

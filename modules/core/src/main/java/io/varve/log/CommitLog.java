package io.varve.log;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The commit log of a store. The log holds all records in revision order, and each record names the
 * revision of the previous record. At startup, the store replays the records that it has not
 * flushed.
 *
 * <p>Only one thread at a time may append. Any thread may call the other methods at any time. After
 * the first failure of a write or a sync, every later {@link #append} and {@link #sync} fails,
 * because the content of the disk is unknown until the log is opened again.
 */
public interface CommitLog extends AutoCloseable {
  LogBounds bounds();

  /**
   * Adds records, the first of which follows the last one appended. Completes {@code done} exactly
   * once, in the order of the calls, before or after this method returns; never throws for a
   * failure of the disk, or because the log is closed.
   */
  void append(List<? extends LogRecord> batch, AppendCallback done);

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
   * Puts every record up to {@code upTo} on stable storage. Returns the newest revision that is on
   * stable storage. Throws {@code STORAGE_IO} if the disk fails.
   */
  long sync(long upTo);

  /**
   * Reads forward from the first record above {@code revision}; sees everything that was appended
   * before the call. Throws {@code REVISION_PRUNED} if that record was trimmed.
   */
  LogCursor readAfter(long revision);

  /**
   * Returns the commit with the given {@code revision}, or null if this log has no record with that
   * revision or the record is not a commit.
   */
  default @Nullable Commit get(long revision) {
    try (LogCursor cursor = readAfter(revision - 1)) {
      return cursor.next() instanceof Commit commit && commit.revision() == revision
          ? commit
          : null;
    }
  }

  /**
   * Removes parts of the log, such as files, that hold only records up to {@code revision} and
   * exceed {@code keep}, oldest first. Returns the first revision that is left, or 0 if there is
   * none. Only durable records are removed, and the newest part always stays.
   */
  long trimBelow(long revision, LogRetention keep);

  /**
   * Returns the {@link LogBounds#base} that the log would have after a trim by size alone, and
   * changes nothing.
   *
   * @param isSealed whether {@link #seal} would precede the trim
   */
  default long baseAfterTrim(long revision, long keepBytes, boolean isSealed) {
    return bounds().base();
  }

  /**
   * Continues the log in a new file, and never reuses the existing files. Returns the last revision
   * in the existing files. Once the log is trimmed up to that revision, no file contains an earlier
   * record. Throws {@code STORAGE_IO}.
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
   * Returns whether a record of about {@code bytes} can be appended without waiting for a new file.
   * If not, the log starts to create a file. A caller that orders commits must ask first, and make
   * its writers wait if there is no capacity, because the log fails if it has no capacity for a
   * record that is already ordered.
   */
  boolean hasCapacity(long bytes);

  /**
   * Returns the log on the disk of this node. That is this log itself, unless this log first sends
   * its records to a cluster.
   */
  default CommitLog local() {
    return this;
  }

  /** The names of the files that hold the records, oldest first. */
  default List<String> segments() {
    return List.of();
  }

  /**
   * Reads and checks one of the {@link #segments} completely, unless the segment was trimmed.
   * Delays no other call. Throws {@code STORAGE_IO}.
   */
  default SegmentReport verify(String segment) {
    return SegmentReport.NONE;
  }

  /**
   * Throws {@code TRANSACTION_TOO_LARGE} unless this log accepts a commit whose record has these
   * writes, and at most {@code otherBytes} besides.
   */
  default void requireFits(List<Write> writes, long otherBytes) {}

  /**
   * Lets a log that has far to go take the writes of a commit before the commit is ordered, so that
   * later commits need not wait for them. Either the append of a commit with this very list or
   * {@link #withdraw} must follow, even after an error. Throws {@code WRITE_STALL} if the writes
   * make no progress for {@code timeout}.
   */
  default void sendAhead(List<Write> writes, Duration timeout) throws InterruptedException {}

  /** Tells the log that no commit of these writes will follow. */
  default void withdraw(List<Write> writes) {}

  /** Syncs what was appended, unless the log has failed, and closes its files. */
  @Override
  void close();
}

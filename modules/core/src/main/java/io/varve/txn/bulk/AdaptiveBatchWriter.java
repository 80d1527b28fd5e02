package io.varve.txn.bulk;

import io.varve.log.packed.WriteMap;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.Waits;
import io.varve.txn.options.TransactionLimits;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes many entries in chunks whose size follows the throughput. Each chunk is one atomic commit;
 * within a chunk the last write to a key wins. Used by one thread.
 *
 * <p>Entries that arrive slowly need not wait for a full chunk. The writer has no thread of its
 * own, so the caller checks {@link #nanosLeft} and calls {@link #commitEarly}.
 *
 * <p>One chunk may be in the process of being logged while the next chunk is filled. If a chunk
 * fails, the writer throws, at the latest in {@link #finish}; earlier chunks stay committed. To
 * learn the outcome of a chunk sooner, wait for the revision of the {@link AdaptiveBatchChunk} that
 * the listener receives. To abandon a load, do not call {@link #finish}: the open chunk is dropped.
 */
public final class AdaptiveBatchWriter {
  private final Function<WriteMap, Supplier<Revision>> commit;
  private final AdaptiveBatchSettings settings;
  private final AdaptiveBatchSizer batch;
  private final TransactionLimits limits;
  private final LongSupplier nanoTime;
  private final Consumer<AdaptiveBatchChunk> listener;

  private WriteMap chunk = new WriteMap();
  private long chunkEntries;
  private long startedNanos;

  /** When the first entry of the open chunk arrived. */
  private long openedNanos;

  private long entries;

  /** Waits for the last chunk, which may not be committed yet. */
  private Supplier<Revision> last = () -> Revision.ZERO;

  /**
   * Creates a writer for one load.
   *
   * @param commit orders a chunk; the supplier it returns waits until the chunk is committed
   * @param expected the number of entries to come, or 0 if unknown
   * @param listener receives each chunk, in order, once the chunk is submitted; all earlier chunks
   *     are committed by then
   */
  public AdaptiveBatchWriter(
      Function<WriteMap, Supplier<Revision>> commit,
      AdaptiveBatchSettings settings,
      long expected,
      TransactionLimits limits,
      LongSupplier nanoTime,
      Consumer<AdaptiveBatchChunk> listener) {
    this.commit = commit;
    this.settings = settings;
    this.batch = new AdaptiveBatchSizer(settings, expected);
    this.limits = limits;
    this.nanoTime = nanoTime;
    this.listener = listener;
    this.startedNanos = nanoTime.getAsLong();
  }

  /** Adds a put, and commits the chunk if it is full. */
  public void put(Key key, Value value) {
    limits.check(value);
    add(key, value);
  }

  /** Adds a delete, and commits the chunk if it is full. */
  public void delete(Key key) {
    add(key, null);
  }

  private void add(Key key, @Nullable Value value) {
    limits.check(key);
    if (chunk.isEmpty()) {
      openedNanos = nanoTime.getAsLong();
    }
    chunk.put(key, value);
    entries++;
    chunkEntries++;
    if (chunk.size() >= batch.chunk() || chunk.bytes() >= settings.maxBytes()) {
      commitChunk(true);
    }
  }

  /** Bytes of keys and values in the open chunk. */
  public long pendingBytes() {
    return chunk.bytes();
  }

  /**
   * Nanoseconds until the open chunk should be committed as it is; {@link Long#MAX_VALUE} if no
   * chunk is open.
   */
  public long nanosLeft() {
    return chunk.isEmpty()
        ? Long.MAX_VALUE
        : Math.max(0, openedNanos + settings.maxDelay().toNanos() - nanoTime.getAsLong());
  }

  /**
   * Commits the open chunk as it is, if there is one. Its rate does not affect later chunk sizes.
   */
  public void commitEarly() {
    if (!chunk.isEmpty()) {
      commitChunk(false);
    }
  }

  private void commitChunk(boolean measured) {
    WriteMap writes = chunk;
    long written = chunkEntries;
    // Even if the commit fails, this chunk is not committed a second time.
    chunk = new WriteMap();
    chunkEntries = 0;
    Supplier<Revision> before = last;
    last = shared(commit.apply(writes));
    var _ = before.get();
    long nanos = nanoTime.getAsLong();
    if (measured) {
      batch.written(written, nanos - startedNanos);
    } else {
      batch.count(written, nanos - startedNanos);
    }
    startedNanos = nanos;
    listener.accept(batch.lastChunk(written, last));
  }

  /** Commits the remaining entries and returns the result of the load. */
  public AdaptiveBatchReport finish() {
    if (!chunk.isEmpty()) {
      commitChunk(true);
    }
    return batch.report(entries, last.get());
  }

  /**
   * Lets several threads wait for a commit that only one thread at a time may wait for, and
   * remembers its outcome. The task forgets {@code commit} once it has run, and with it the writes.
   */
  private static Supplier<Revision> shared(Supplier<Revision> commit) {
    var task = new FutureTask<>(commit::get);
    return () -> {
      synchronized (task) {
        task.run();
      }
      return Waits.resultOf(task);
    };
  }
}

package io.varve.mvcc.schema;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Key;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads rows of the current table in the background, on platform threads. Keys that wait at the
 * same time are read together. Thread-safe.
 */
final class CurrentRowReader {
  /*
   * A batch saves processor time, but RocksDB reads its blocks one after the other. The size of a
   * batch therefore follows the time of a read: on a slow disk, each key gets a thread.
   */
  private static final int MAX_THREADS = 16;
  private static final int MAX_BATCH = 8;
  private static final long BATCH_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  /** The newest batch counts for one part in this many of {@link #keyNanos}. */
  private static final int SMOOTHING = 16;

  private final StorageService storage;

  /** Its threads end by themselves, so it needs no shutdown. */
  private final Executor threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("varve-reads").daemon().factory());

  @GuardedBy("this")
  private final Queue<Request> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private int running;

  /** Whether a thread is on its way, and has not taken a batch yet. */
  @GuardedBy("this")
  private boolean isStarting;

  /** The mean time for one key. */
  @GuardedBy("this")
  private long keyNanos = BATCH_NANOS;

  private record Request(Key key, CompletableFuture<@Nullable CurrentRow> row) {}

  CurrentRowReader(StorageService storage) {
    this.storage = storage;
  }

  /** Returns the row of a key, or null if the key is not live. It is read after this call began. */
  CompletableFuture<@Nullable CurrentRow> read(Key key) {
    var request = new Request(key, new CompletableFuture<>());
    synchronized (this) {
      waiting.add(request);
    }
    addThreadIfNeeded();
    return request.row;
  }

  private void addThreadIfNeeded() {
    synchronized (this) {
      if (isStarting || running == MAX_THREADS || waiting.size() <= running * (batchSize() - 1)) {
        return;
      }
      isStarting = true;
      running++;
    }
    try {
      threads.execute(this::work);
    } catch (OutOfMemoryError _) {
      work(); // the process may have no more threads
    }
  }

  @GuardedBy("this")
  private int batchSize() {
    return Math.clamp(BATCH_NANOS / Math.max(1, keyNanos), 1, MAX_BATCH);
  }

  private void work() {
    List<Request> batch;
    synchronized (this) {
      isStarting = false;
      batch = take();
    }
    while (!batch.isEmpty()) {
      addThreadIfNeeded();
      long startedNanos = System.nanoTime();
      complete(batch);
      long eachNanos = (System.nanoTime() - startedNanos) / batch.size();
      synchronized (this) {
        keyNanos += (eachNanos - keyNanos) / SMOOTHING;
        batch = take();
      }
    }
  }

  /** Takes the next batch. If that is empty, the thread must end. */
  @GuardedBy("this")
  private List<Request> take() {
    int size = Math.min(waiting.size(), batchSize());
    List<Request> batch = new ArrayList<>(size);
    while (batch.size() < size) {
      batch.add(waiting.remove());
    }
    running -= size == 0 ? 1 : 0;
    return batch;
  }

  private void complete(List<Request> batch) {
    try {
      List<byte @Nullable []> rows =
          storage.getAll(
              ColumnFamily.CURRENT, batch.stream().map(one -> CurrentRow.key(one.key)).toList());
      for (int i = 0; i < rows.size(); i++) {
        byte[] row = rows.get(i);
        batch.get(i).row.complete(row == null ? null : CurrentRow.decode(row));
      }
    } catch (RuntimeException | Error e) {
      batch.forEach(request -> request.row.completeExceptionally(e));
    }
  }
}

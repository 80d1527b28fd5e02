package io.varve.spring.listener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.VarveValue;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a watch one batch ahead. A listener with one commit for each commit of its source would
 * fall behind concurrent writers. Thread-safe.
 */
final class WatchBatches implements AutoCloseable {
  /** A change counts as 1, plus 1 for this many bytes of its values. */
  private static final int BYTES_PER_WEIGHT = 4096;

  /** Only a batch of a single event is heavier. */
  private static final int MAX_WEIGHT = 500;

  private final WatchStream stream;

  @GuardedBy("this")
  private final List<WatchEvent> batch = new ArrayList<>();

  @GuardedBy("this")
  private long weight;

  private volatile boolean isClosed;
  private volatile @Nullable RuntimeException failure;

  /** Starts to read the events of {@code first}, and then those of {@code stream}. */
  WatchBatches(Iterator<WatchEvent> first, WatchStream stream) {
    this.stream = stream;
    Thread reader = new Thread(() -> readAll(first), Thread.currentThread().getName() + "-watch");
    reader.setDaemon(true);
    reader.start();
  }

  private void readAll(Iterator<WatchEvent> first) {
    try {
      while (!isClosed && first.hasNext()) {
        add(first.next());
      }
      while (stream.hasNext()) {
        add(stream.next());
      }
    } catch (RuntimeException e) {
      failure = e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      close();
    }
  }

  private synchronized void add(WatchEvent event) throws InterruptedException {
    long added = weigh(event);
    while (!isClosed && !batch.isEmpty() && weight + added > MAX_WEIGHT) {
      wait();
    }
    batch.add(event);
    weight += added;
    notifyAll();
  }

  private static long weigh(WatchEvent event) {
    if (event instanceof WatchEvent.Commit commit) {
      return 1 + commit.changes().stream().mapToLong(WatchBatches::weigh).sum();
    }
    return 1 + (event instanceof WatchEvent.SnapshotEntry it ? weigh(it.entry().value()) : 0);
  }

  private static long weigh(WatchEvent.Change change) {
    WatchEvent.Previous previous = change.previous();
    return 1 + weigh(change.written()) + (previous == null ? 0 : weigh(previous.value()));
  }

  private static long weigh(@Nullable VarveValue value) {
    return value == null ? 0 : value.length() / BYTES_PER_WEIGHT;
  }

  /** Waits for an event, and returns all that have arrived. Throws once the watch has ended. */
  synchronized List<WatchEvent> take() throws InterruptedException {
    while (batch.isEmpty() && !isClosed) {
      wait();
    }
    if (isClosed) {
      throw failure == null ? new IllegalStateException("The client is closed.") : failure;
    }
    List<WatchEvent> taken = List.copyOf(batch);
    batch.clear();
    weight = 0;
    notifyAll();
    return taken;
  }

  @Override
  public void close() {
    stream.close();
    synchronized (this) {
      isClosed = true;
      notifyAll();
    }
  }
}

package io.varve.client.watch;

import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveProblem;
import io.varve.client.internal.BackgroundThreads;
import io.varve.client.internal.UnhandledCaseError;
import io.varve.client.internal.http.TransportFailures;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory copy of a range of keys, which a watch keeps up to date. A typical use is a cache of
 * configuration.
 *
 * <pre>{@code
 * try (RangeCache config = varve.cache(VarveScan.prefix("config/"))) {
 *   config.awaitCurrent(Duration.ofSeconds(10));
 *   Optional<VarveEntry> limit = config.get("config/limit");
 * }
 * }</pre>
 *
 * <p>The cache applies each transaction atomically, so a reader never sees part of a transaction.
 * While the server is unreachable, the cache serves its last known state and keeps trying to
 * reconnect, until the cache is closed. Thread-safe.
 */
public final class RangeCache implements AutoCloseable {
  /** A listener that is notified when the entries of a cache change. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Called after a transaction or a reload of the whole range has changed the cache.
     *
     * @param changes the new entry of each key that changed; the entry is empty if the key was
     *     deleted
     */
    void changed(NavigableMap<VarveKey, Optional<VarveEntry>> changes);
  }

  private final WatchStream events;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
  private final Condition changed = lock.writeLock().newCondition();

  /** Only the thread of the cache writes the entries, so only other threads lock to read them. */
  private final NavigableMap<VarveKey, VarveEntry> entries = new TreeMap<>();

  /** The revision of the entries. It is written after the entries, while the lock is held. */
  private volatile long revision;

  /** Whether the first snapshot has been applied. */
  private volatile boolean isComplete;

  /**
   * A copy of the entries, or null if the entries have changed since the copy was made. Only a
   * thread that holds the write lock sets this field to null.
   */
  private volatile @Nullable NavigableMap<VarveKey, VarveEntry> copy;

  /**
   * Creates a cache that follows a stream which starts with a snapshot. Closing the cache closes
   * the stream.
   */
  RangeCache(WatchStream events) {
    this.events = events;
    BackgroundThreads.start("varve-cache", this::follow);
  }

  /**
   * Returns the cached entry of a key, or an empty result if the cache has no such key.
   *
   * @throws IllegalStateException if the cache has not finished its initial load; see {@link
   *     #awaitCurrent}
   */
  public Optional<VarveEntry> get(String key) {
    return get(VarveKey.of(key));
  }

  /**
   * Returns the cached entry of a key, or an empty result if the cache has no such key.
   *
   * @throws IllegalStateException if the cache has not finished its initial load; see {@link
   *     #awaitCurrent}
   */
  public Optional<VarveEntry> get(VarveKey key) {
    lock.readLock().lock();
    try {
      requireComplete();
      return Optional.ofNullable(entries.get(key));
    } finally {
      lock.readLock().unlock();
    }
  }

  /**
   * Returns an immutable map of all cached entries, as of a single revision. The first call after
   * each change copies the entries, and later calls return the same map.
   *
   * @throws IllegalStateException if the cache has not finished its initial load; see {@link
   *     #awaitCurrent}
   */
  public NavigableMap<VarveKey, VarveEntry> snapshot() {
    NavigableMap<VarveKey, VarveEntry> newest = copy;
    if (newest != null) {
      return newest;
    }
    lock.readLock().lock();
    try {
      requireComplete();
      newest = Collections.unmodifiableNavigableMap(new TreeMap<>(entries));
      copy = newest;
      return newest;
    } finally {
      lock.readLock().unlock();
    }
  }

  private void requireComplete() {
    if (!isComplete) {
      throw new IllegalStateException("The cache has no entries yet: call awaitCurrent first.");
    }
  }

  /**
   * Returns the revision up to which the cache has applied every commit, or 0 before the initial
   * load has finished.
   */
  public long revision() {
    return revision;
  }

  /**
   * Returns true if the cache has finished its initial load and is connected to the server. While
   * the cache is disconnected, reads return the last known state.
   */
  public boolean isCurrent() {
    return isComplete && events.isConnected();
  }

  /**
   * Waits until the cache has finished its initial load and is connected to the server; see {@link
   * #isCurrent}.
   *
   * @throws VarveException with the code {@link VarveProblem#CACHE_BEHIND} if the timeout passes
   *     first. If the connection has failed, that failure is the cause of the exception
   */
  public void awaitCurrent(Duration timeout) {
    await("is not current", this::isCurrent, timeout);
  }

  /**
   * Waits until the cache has applied every commit up to the revision {@code awaited}. To make sure
   * that you can read your own write from the cache, pass the revision of that write. If the write
   * was outside the cached range, the wait can take several seconds.
   *
   * @throws VarveException with the code {@link VarveProblem#CACHE_BEHIND} if the timeout passes
   *     first
   */
  public void await(long awaited, Duration timeout) {
    await("has not reached revision " + awaited, () -> revision() >= awaited, timeout);
  }

  private void await(String unmetCondition, BooleanSupplier isReached, Duration timeout) {
    long left = timeout.toNanos();
    lock.writeLock().lock();
    try {
      while (!isReached.getAsBoolean()) {
        if (left <= 0 || events.isClosed()) {
          throw behind(unmetCondition);
        }
        left = changed.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw TransportFailures.interrupted("Waiting for the cache", e);
    } finally {
      lock.writeLock().unlock();
    }
  }

  private VarveException behind(String unmetCondition) {
    VarveException failure = events.failure();
    String reason = failure == null ? "." : ", since its watch failed: " + failure.getMessage();
    return TransportFailures.retryable(
        VarveProblem.CACHE_BEHIND, "The cache " + unmetCondition + reason, failure);
  }

  /**
   * Registers a listener for future changes. The listener is called after each transaction that
   * changes the cache, and after each reload of the range that changes the cache. Listeners run in
   * the thread that updates the cache, so a listener must not call {@link #await(long, Duration)}
   * or {@link #awaitCurrent}.
   */
  public void onChange(Listener listener) {
    listeners.add(listener);
  }

  private void follow() {
    try (this) {
      NavigableMap<VarveKey, Optional<VarveEntry>> snapshot = new TreeMap<>();
      while (events.hasNext()) {
        WatchEvent event = events.next();
        if (event instanceof WatchEvent.SnapshotStart) {
          snapshot = new TreeMap<>();
        } else if (event instanceof WatchEvent.SnapshotEntry next) {
          snapshot.put(next.entry().key(), Optional.of(next.entry()));
        } else if (event instanceof WatchEvent.SnapshotEnd end) {
          apply(end.revision(), differences(snapshot));
          snapshot = new TreeMap<>();
        } else if (event instanceof WatchEvent.Commit commit) {
          apply(commit.revision(), changes(commit));
        } else if (event instanceof WatchEvent.Progress progress) {
          apply(progress.revision(), Collections.emptyNavigableMap());
        } else {
          throw new UnhandledCaseError(event);
        }
      }
    }
  }

  private NavigableMap<VarveKey, Optional<VarveEntry>> changes(WatchEvent.Commit commit) {
    NavigableMap<VarveKey, Optional<VarveEntry>> changes = new TreeMap<>();
    for (WatchEvent.DeletedRange deleted : commit.deletedRanges()) {
      var from = deleted.start() == null ? entries : entries.tailMap(deleted.start(), true);
      var present = deleted.end() == null ? from : from.headMap(deleted.end(), false);
      for (VarveKey key : present.keySet()) {
        changes.put(key, Optional.empty());
      }
    }
    for (WatchEvent.Change change : commit.changes()) {
      VarveKey key = change.key();
      changes.put(
          key,
          change
              .value()
              .map(value -> new VarveEntry(key, value, commit.revision(), commit.storeId())));
    }
    for (WatchEvent.Renewal renewal : commit.renewals()) {
      VarveKey key = renewal.key();
      get(key)
          .map(before -> before.value().expiringAt(renewal.expiresAt()))
          .map(value -> new VarveEntry(key, value, commit.revision(), commit.storeId()))
          .ifPresent(entry -> changes.put(key, Optional.of(entry)));
    }
    return changes;
  }

  /** Returns the changes that turn the cached entries into the given snapshot. */
  private NavigableMap<VarveKey, Optional<VarveEntry>> differences(
      NavigableMap<VarveKey, Optional<VarveEntry>> snapshot) {
    entries.forEach(
        (key, present) -> {
          if (!snapshot.remove(key, Optional.of(present))) {
            snapshot.putIfAbsent(key, Optional.empty());
          }
        });
    return snapshot;
  }

  private void apply(long reached, NavigableMap<VarveKey, Optional<VarveEntry>> changes) {
    Iterator<Listener> listening;
    lock.writeLock().lock();
    try {
      changes.forEach(
          (key, entry) ->
              entry.ifPresentOrElse(next -> entries.put(key, next), () -> entries.remove(key)));
      if (!changes.isEmpty()) {
        copy = null;
      }
      revision = reached;
      isComplete = true;
      // A listener that is added after the lock is released need not be notified, because it can
      // read these changes from the cache.
      listening = listeners.iterator();
      changed.signalAll();
    } finally {
      lock.writeLock().unlock();
    }
    if (!changes.isEmpty()) {
      notifyListeners(listening, Collections.unmodifiableNavigableMap(changes));
    }
  }

  private static void notifyListeners(
      Iterator<Listener> listening, NavigableMap<VarveKey, Optional<VarveEntry>> changes) {
    while (listening.hasNext()) {
      try {
        listening.next().changed(changes);
      } catch (RuntimeException e) {
        // The cache must keep running, so the thread's handler prints or logs the listener's
        // exception.
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    }
  }

  /** Stops updating the cache. Reads continue to return the last known state. */
  @Override
  public void close() {
    events.close();
    lock.writeLock().lock();
    try {
      changed.signalAll();
    } finally {
      lock.writeLock().unlock();
    }
  }
}

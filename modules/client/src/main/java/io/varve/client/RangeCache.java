package io.varve.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a range of keys in memory that follows the server, such as a cache of configuration.
 *
 * <pre>{@code
 * try (RangeCache config = varve.cache(Scan.prefix("config/"))) {
 *   config.awaitCurrent(Duration.ofSeconds(10));
 *   Optional<VarveEntry> limit = config.get("config/limit");
 * }
 * }</pre>
 *
 * <p>Readers see each transaction whole or not at all. While the server cannot be reached, the
 * cache keeps its last state; it tries to connect until it is closed. Any number of threads may use
 * it.
 */
public final class RangeCache implements AutoCloseable {
  /** Receives the changes of a cache. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Called after a transaction or a new snapshot has changed the cache.
     *
     * @param changes the new entry of each key that changed; empty for a deleted key
     */
    void changed(NavigableMap<VarveKey, Optional<VarveEntry>> changes);
  }

  private final WatchStream events;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
  private final Condition changed = lock.writeLock().newCondition();

  @GuardedBy("lock")
  private final NavigableMap<VarveKey, VarveEntry> entries = new TreeMap<>();

  /** Written after the entries, while the lock is held. */
  private volatile long revision;

  /** Whether the first snapshot has been applied. */
  private volatile boolean isComplete;

  /** A copy of the entries; null if they have changed since. Only a writer clears it. */
  private volatile @Nullable NavigableMap<VarveKey, VarveEntry> copy;

  /** Follows a stream that starts with a snapshot, and closes it in the end. */
  RangeCache(WatchStream events) {
    this.events = events;
    BackgroundThreads.start("varve-cache", this::follow);
  }

  /**
   * The entry of a key in the range, if there is one.
   *
   * @throws IllegalStateException before the cache is complete; see {@link #awaitCurrent}
   */
  public Optional<VarveEntry> get(String key) {
    return get(VarveKey.of(key));
  }

  /** The entry of a key in the range, if there is one. Throws as {@link #get(String)} does. */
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
   * All entries as of one revision. The map never changes. It is copied on the first call after a
   * change.
   *
   * @throws IllegalStateException before the cache is complete; see {@link #awaitCurrent}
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

  /** The revision up to which the cache has every commit; 0 before it is complete. */
  public long revision() {
    return revision;
  }

  /** Whether the cache is complete and connected. If not, reads return its last state. */
  public boolean isCurrent() {
    return isComplete && events.isConnected();
  }

  /**
   * Waits until the cache {@linkplain #isCurrent is current}.
   *
   * @throws VarveException with {@link Problem#CACHE_BEHIND} if it takes longer than {@code
   *     timeout}; the cause is the failure of the connection, if there is one
   */
  public void awaitCurrent(Duration timeout) {
    await("is not current", this::isCurrent, timeout);
  }

  /**
   * Waits until the cache has every commit up to the revision {@code awaited}. With the revision of
   * a write, this makes sure that the write can be read here. For a write outside of the range, it
   * can take some seconds.
   *
   * @throws VarveException as {@link #awaitCurrent}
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
    return new VarveException(
        Problem.of(0, Problem.CACHE_BEHIND, "The cache " + unmetCondition + reason, true),
        FailureKind.RETRYABLE,
        failure);
  }

  /**
   * Calls {@code listener} after each later transaction that changes the cache, and after a new
   * snapshot that differs from it. Listeners run in the thread that follows the server, so they
   * must not wait for the cache.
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
      for (VarveKey key : present(deleted)) {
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

  private List<VarveKey> present(WatchEvent.DeletedRange range) {
    lock.readLock().lock();
    try {
      NavigableMap<VarveKey, VarveEntry> from =
          range.start() == null ? entries : entries.tailMap(range.start(), true);
      return List.copyOf((range.end() == null ? from : from.headMap(range.end(), false)).keySet());
    } finally {
      lock.readLock().unlock();
    }
  }

  /** Turns a snapshot into the changes that lead to it. */
  private NavigableMap<VarveKey, Optional<VarveEntry>> differences(
      NavigableMap<VarveKey, Optional<VarveEntry>> snapshot) {
    lock.readLock().lock();
    try {
      for (Map.Entry<VarveKey, VarveEntry> present : entries.entrySet()) {
        Optional<VarveEntry> entry = Optional.of(present.getValue());
        if (!snapshot.remove(present.getKey(), entry)) {
          snapshot.putIfAbsent(present.getKey(), Optional.empty());
        }
      }
      return snapshot;
    } finally {
      lock.readLock().unlock();
    }
  }

  private void apply(long reached, NavigableMap<VarveKey, Optional<VarveEntry>> changes) {
    Iterator<Listener> listening;
    lock.writeLock().lock();
    try {
      for (Map.Entry<VarveKey, Optional<VarveEntry>> change : changes.entrySet()) {
        if (change.getValue().isPresent()) {
          entries.put(change.getKey(), change.getValue().get());
        } else {
          entries.remove(change.getKey());
        }
      }
      if (!changes.isEmpty()) {
        copy = null;
      }
      revision = reached;
      isComplete = true;
      // A listener that is added after the lock is released can read these changes.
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
        // The cache must go on; the thread's handler prints or logs what a listener throws.
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    }
  }

  /** Stops following the server. Reads still return the last state. */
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

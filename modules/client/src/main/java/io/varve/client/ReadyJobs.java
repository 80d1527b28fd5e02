package io.varve.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the ids of the jobs in a queue that may be available. A watch keeps the ids up to date.
 * Thread-safe.
 */
final class ReadyJobs implements AutoCloseable {
  /*
   * A superfluous id costs only a failed claim, whereas a missing id would leave a job undelivered.
   * The invariant is therefore that every available job is in the set, is being claimed or scanned,
   * or has an id at or after `unscanned`. The watch connects before a scan begins, and adds each
   * job that becomes available later. If the watch cannot resume, a new watch connects and the
   * whole queue is scanned again. To bound memory, the highest ids are dropped and left to a later
   * scan.
   */
  static final int MAX_IDS = 1_000;

  private final HttpTransport transport;
  private final VarveQueue queue;
  private final HttpEntryReader reader;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final NavigableSet<String> ids = new TreeSet<>();

  /** The lowest id at which the set may be missing jobs, or null if no job is missing. */
  @GuardedBy("lock")
  private @Nullable String unscanned = "";

  /** The server's refusal to open a watch, or null if the server has not refused. */
  @GuardedBy("lock")
  private @Nullable VarveException refusal;

  /**
   * The jobs that a transaction has acknowledged, but whose claim keys have not been deleted yet.
   * Tracking these jobs avoids a claim that would fail. Only the thread that follows the watch uses
   * this set.
   */
  private final Set<String> finished = new HashSet<>();

  private volatile WatchStream events;
  private volatile boolean isClosed;

  private ReadyJobs(HttpTransport transport, VarveQueue queue) {
    this.transport = transport;
    this.queue = queue;
    this.reader = new HttpEntryReader(transport, transport::send, "/v1", null);
    this.events = watch(transport, queue).open();
  }

  static ReadyJobs start(HttpTransport transport, VarveQueue queue) {
    ReadyJobs ready = new ReadyJobs(transport, queue);
    BackgroundThreads.start("varve-queue", ready::follow);
    return ready;
  }

  private static Watch watch(HttpTransport transport, VarveQueue queue) {
    return new Watch(transport, Scan.prefix(queue.prefix())).values(false);
  }

  /**
   * Removes and returns the lowest id. Returns null if no id becomes available within the timeout.
   */
  @Nullable String take(long timeoutNanos) throws InterruptedException {
    long leftNanos = timeoutNanos;
    while (true) {
      String from;
      lock.lockInterruptibly();
      try {
        while (ids.isEmpty() && unscanned == null && refusal == null && !isClosed) {
          if (leftNanos <= 0) {
            return null;
          }
          leftNanos = changed.awaitNanos(leftNanos);
        }
        requireOpen();
        if (refusal != null) {
          throw refusal;
        }
        from = unscanned;
        if (from == null || ids.lower(from) != null) {
          return ids.pollFirst();
        }
        unscanned = null;
      } finally {
        lock.unlock();
      }
      scan(from);
    }
  }

  /** Scans for the next jobs that have no lease, and adds their ids to the set. */
  private void scan(String from) {
    List<String> found = new ArrayList<>();
    String rest = from;
    try {
      List<String> jobs = ids(queue.jobPrefix(), from, null, MAX_IDS / 2);
      if (!jobs.isEmpty()) {
        String end = jobs.get(jobs.size() - 1) + '\0';
        NavigableSet<String> free = new TreeSet<>(jobs);
        ids(queue.claimPrefix(), from, end, Long.MAX_VALUE).forEach(free::remove);
        found.addAll(free);
        rest = jobs.size() < MAX_IDS / 2 ? null : end;
      } else {
        rest = null;
      }
    } finally {
      update(found, List.of(), rest);
    }
  }

  private List<String> ids(String prefix, String from, @Nullable String to, long limit) {
    // The prefix ends in a slash, and the digit 0 is the character after it.
    String end = to == null ? prefix.substring(0, prefix.length() - 1) + '0' : prefix + to;
    return reader
        .keys(Scan.range(prefix + from, end).pageSize(MAX_IDS / 2))
        .limit(limit)
        .map(key -> key.toString().substring(prefix.length()))
        .toList();
  }

  /** Puts an id back into the set after the request to claim its job has failed. */
  void add(String id) {
    update(List.of(id), List.of(), null);
  }

  private void update(
      Collection<String> added, Collection<String> removed, @Nullable String scanFrom) {
    lock.lock();
    try {
      ids.addAll(added);
      removed.forEach(ids::remove);
      String from = lower(unscanned, scanFrom);
      while (ids.size() > MAX_IDS) {
        from = lower(from, ids.pollLast());
      }
      unscanned = from;
      if (!ids.isEmpty() || from != null) {
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  private static @Nullable String lower(@Nullable String one, @Nullable String other) {
    return one == null || (other != null && other.compareTo(one) < 0) ? other : one;
  }

  private void follow() {
    try (this) {
      do {
        try (WatchStream current = events) {
          while (!isClosed && current.hasNext()) {
            if (current.next() instanceof WatchEvent.Commit commit) {
              apply(commit);
            }
          }
        } catch (VarveException e) {
          // The commit log was trimmed, the store was restored, or the caller was refused. A new
          // watch starts over.
        }
      } while (reconnect());
    }
  }

  /**
   * Opens a new watch, and retries for as long as necessary. Returns false if the consumer or its
   * client is closed.
   */
  private boolean reconnect() {
    Backoff backoff = transport.endlessBackoff();
    Duration pause = Duration.ZERO;
    while (!isClosed && !transport.isClosed() && backoff.pause(pause)) {
      try {
        events = watch(transport, queue).open();
        finished.clear();
        report(null);
        update(List.of(), List.of(), "");
        return true;
      } catch (VarveException e) {
        report(e.isTransient() ? null : e);
        pause = e.retryAfter();
      }
    }
    return false;
  }

  private void apply(WatchEvent.Commit commit) {
    Set<String> added = new HashSet<>();
    Set<String> removed = new HashSet<>();
    for (WatchEvent.Change change : commit.changes()) {
      String key = change.key().toString();
      if (key.startsWith(queue.jobPrefix())) {
        String id = key.substring(queue.jobPrefix().length());
        (change.deleted() ? removed : added).add(id);
        // The claim sorts before its job, so it is among the added ids if this commit deletes it.
        if (change.deleted() && !added.contains(id)) {
          finished.add(id);
        } else {
          finished.remove(id);
        }
      } else if (key.startsWith(queue.claimPrefix())) {
        String id = key.substring(queue.claimPrefix().length());
        boolean isFinished = finished.remove(id);
        if (!change.deleted()) {
          removed.add(id);
        } else if (!isFinished) {
          added.add(id);
        }
      }
    }
    if (finished.size() > MAX_IDS) {
      finished.clear();
    }
    update(added, removed, commit.deletedRanges().isEmpty() ? null : "");
  }

  private void report(@Nullable VarveException newRefusal) {
    lock.lock();
    try {
      refusal = newRefusal;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void requireOpen() {
    if (isClosed || transport.isClosed()) {
      throw new IllegalStateException("The consumer or its client is closed.");
    }
  }

  @Override
  public void close() {
    isClosed = true;
    events.close();
    report(null);
  }
}

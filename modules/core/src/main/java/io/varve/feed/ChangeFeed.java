package io.varve.feed;

import io.varve.log.Commit;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.capacity.HeapShare;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.LogPins;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Delivers each commit to the watchers of its keys once it is durable. Thread-safe. */
public final class ChangeFeed {
  /*
   * One thread reads each new commit once and routes it: an index of ranges finds the watchers, and
   * each has a bounded mailbox. A watcher whose mailbox is full loses the content of its mailbox,
   * leaves the index, and reads the log at its own pace until it is close to the newest commit.
   * Then it joins the index again, reads the log up to the point at which it joined, and continues
   * with its mailbox. So there are no gaps or repeats, and a slow watcher delays neither commits
   * nor other watchers.
   *
   * The commits of one step that changed the same range are routed together, as an EventGroup. The
   * busier the store, the larger the groups, and the less a commit costs for each watcher.
   *
   * The thread sleeps while there is nothing to route, and commits wake it only if it sleeps. So
   * the feed costs a busy store next to nothing, and costs a store without watchers nothing at all.
   */
  private static final long STEP_BYTES = 1 << 20;

  /** A watcher joins the index once it is within this distance of the newest routed revision. */
  private static final long NEAR_REVISIONS = 10_000;

  /**
   * The maximum heap bytes of the commits that one watcher gets at a time from the history instead
   * of the log.
   */
  private static final long REPLAY_BYTES = HeapShare.of(64, 4 << 20);

  private final CommitReader commits;
  private final CommitReader.Reader reader;
  private final FeedLimits limits;
  private final RandomGenerator random;
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final Thread router;

  /**
   * The watchers by range. Replaced under the lock of this feed, which is also held while commits
   * are routed. Read without the lock.
   */
  private volatile IntervalTree<Watcher> index = IntervalTree.empty();

  /** All commits up to this revision are in the mailboxes. Written under the lock of this feed. */
  private volatile long routed;

  private volatile boolean isAsleep;
  private volatile @Nullable FeedEndReason end;

  /**
   * Starts a feed at the newest commit. {@code random} need not be secure, but clients must not
   * know its values.
   */
  public ChangeFeed(CommitReader commits, FeedLimits limits, RandomGenerator random) {
    this.commits = commits;
    this.reader = commits.fromNewest();
    this.limits = limits;
    this.random = random;
    this.routed = reader.position();
    this.router = Thread.ofPlatform().name("varve-feed").daemon().unstarted(this::run);
    commits.onAdvance(this::wake);
    router.start();
  }

  /**
   * Watches the keys of {@code range}, starting after the given revision. The caller must close the
   * watcher. If the revision is below {@link #oldest}, this method scans the range, and skips the
   * trimmed commits provided that none of them has changed the range. If a trimmed commit has
   * changed the range, this method throws the error of {@link CommitReader#after}.
   */
  public Watcher watch(KeyRange range, Revision after) {
    CommitReader.Reader start = commits.afterEvenIfTrimmed(after);
    CommitReader.Batch unchanged = commits.fromHistory(range, start.position(), 0);
    Revision from = unchanged == null ? after : new Revision(unchanged.upTo());
    return add(new Watcher(this, range, commits.after(from), 0, null));
  }

  /**
   * Watches like {@link #watch(KeyRange, Revision)}, but rebuilds the commits that were trimmed
   * from the log {@linkplain CommitReader#fromHistory from the history}. Throws only if that fails
   * too.
   */
  public Watcher watchWithHistory(KeyRange range, Revision after) {
    CommitReader.Reader start = commits.afterEvenIfTrimmed(after);
    boolean isInHistory = commits.fromHistory(range, start.position(), REPLAY_BYTES) != null;
    return add(
        new Watcher(this, range, isInHistory ? start : commits.after(after), REPLAY_BYTES, null));
  }

  /**
   * Watches like {@link #watch(KeyRange, Revision)}, for a thread that serves many watchers. Only
   * the end of the feed ends such a watcher. Because such a watcher needs only keys, values and
   * revisions, commits that were trimmed from the log are rebuilt {@linkplain
   * CommitReader#fromHistory from the history}. If the rebuild fails, {@link Watcher#take} throws
   * REVISION_PRUNED.
   *
   * @param listener called when there may be commits to take, or the feed has ended; it must not
   *     block
   */
  public Watcher watch(KeyRange range, Revision after, Runnable listener) {
    return add(new Watcher(this, range, commits.afterEvenIfTrimmed(after), REPLAY_BYTES, listener));
  }

  private Watcher add(Watcher watcher) {
    watchers.add(watcher);
    FeedEndReason ended = end;
    if (ended != null) {
      watcher.end(ended);
    }
    return watcher;
  }

  /** The newest revision that can be sent to watchers. */
  public Revision newest() {
    return new Revision(commits.newest());
  }

  /** The revision before the oldest commit in the log. */
  public Revision oldest() {
    return new Revision(commits.base());
  }

  private void run() {
    while (end == null) {
      if (!routeNext()) {
        sleep();
      }
    }
    reader.close();
  }

  /** Routes some commits; returns false if there are no new ones or no watchers. */
  private boolean routeNext() {
    if (index.isEmpty()) {
      return false;
    }
    try {
      reader.seek(routed);
      CommitReader.Batch next = reader.next(STEP_BYTES);
      if (next.upTo() <= routed) {
        return false;
      }
      route(next);
    } catch (RuntimeException _) {
      // Each watcher meets the same failure when it reads the log, and reports it to its client.
      overflowAllWatchers();
    }
    return true;
  }

  private synchronized void route(CommitReader.Batch next) {
    EventsByRange pending = new EventsByRange(index);
    for (Commit commit : next.commits()) {
      if (commit.revision() > routed) {
        pending.add(new FeedEvent(commit));
      }
      if (pending.isFull()) {
        pending.forEach(this::deliver);
        pending = new EventsByRange(index);
      }
    }
    pending.forEach(this::deliver);
    routed = Math.max(routed, next.upTo());
  }

  private synchronized void deliver(List<Watcher> ofRange, List<EventGroup> groups) {
    for (Watcher watcher : ofRange) {
      if (!watcher.offer(groups)) {
        index = index.without(watcher.range(), watcher);
      }
    }
  }

  private synchronized void overflowAllWatchers() {
    index = IntervalTree.empty();
    watchers.forEach(Watcher::overflow); // first: a watcher that has not, believes routed
    routed = Math.max(routed, commits.newest());
  }

  private void sleep() {
    isAsleep = true;
    if (end == null && (index.isEmpty() || commits.newest() <= routed)) {
      LockSupport.park(this);
    }
    isAsleep = false;
  }

  private void wake() {
    if (isAsleep && !index.isEmpty()) {
      isAsleep = false;
      LockSupport.unpark(router);
    }
  }

  /** Whether a watcher at {@code position} is close enough to the newest revision to join. */
  boolean isNear(long position) {
    return index.isEmpty() || routed - position <= NEAR_REVISIONS;
  }

  /**
   * Adds {@code watcher} to the index, and returns the revision after which the watcher receives
   * all commits.
   */
  synchronized long join(Watcher watcher) {
    if (index.isEmpty()) {
      routed = Math.max(routed, commits.newest()); // there were no watchers to route to
    }
    // It is still there if it overflowed before it had joined, and no commit has come since.
    index =
        index.without(watcher.range(), watcher).with(watcher.range(), watcher, random.nextInt());
    LockSupport.unpark(router);
    return routed;
  }

  CommitReader.@Nullable Batch fromHistory(KeyRange range, long after, long maxBytes) {
    return commits.fromHistory(range, after, maxBytes);
  }

  LogPins.Pin pin(long revision) {
    return commits.pin(new Revision(revision));
  }

  /** All commits up to this revision are in the mailboxes of the watchers that have joined. */
  long routed() {
    return routed;
  }

  FeedLimits limits() {
    return limits;
  }

  /** Reserves heap for a group in the mailbox of a watcher; returns false if there is none. */
  boolean tryReserve(EventGroup group) {
    if (waitingBytes.addAndGet(group.retain()) > limits.allBytes()) {
      release(List.of(group));
      return false;
    }
    return true;
  }

  /** Releases the heap that {@link #tryReserve} has reserved for these groups of one watcher. */
  void release(List<EventGroup> groups) {
    long bytes = 0;
    for (int i = 0; i < groups.size(); i++) {
      bytes += groups.get(i).release();
    }
    waitingBytes.addAndGet(-bytes);
  }

  void leave(Watcher watcher) {
    watchers.remove(watcher);
    synchronized (this) {
      index = index.without(watcher.range(), watcher);
    }
  }

  /** Returns the current statistics. Visits every watcher. */
  public FeedStats stats() {
    int behind = 0;
    long oldestMs = Long.MAX_VALUE;
    for (Watcher watcher : watchers) {
      long sinceMs = watcher.oldestPendingMs();
      if (sinceMs != 0) {
        oldestMs = Math.min(oldestMs, sinceMs);
      }
      behind += watcher.needsCatchUp() ? 1 : 0;
    }
    boolean isAnyLate = oldestMs != Long.MAX_VALUE;
    return new FeedStats(watchers.size(), behind, isAnyLate ? oldestMs : 0, waitingBytes.get());
  }

  /** Ends the watchers that are open now, but not future ones. Returns how many it has ended. */
  public int endOpenWatchers(FeedEndReason reason) {
    int ended = 0;
    for (Watcher watcher : watchers) {
      if (watcher.end() == null && !watcher.hasListener()) {
        watcher.end(reason);
        ended++;
      }
    }
    return ended;
  }

  /** Whether {@link #end} was called. */
  public boolean isEnded() {
    return end != null;
  }

  /**
   * Ends all watchers, including future ones. A second call has no effect, and does not change the
   * reason.
   */
  public void end(FeedEndReason reason) {
    if (end == null) {
      end = reason;
    }
    watchers.forEach(watcher -> watcher.end(reason));
    LockSupport.unpark(router);
  }
}

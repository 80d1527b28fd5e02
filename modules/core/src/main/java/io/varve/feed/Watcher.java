package io.varve.feed;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.Commit;
import io.varve.model.KeyRange;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.LogPins;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Follows the commits that change keys of a range. Used by one thread at a time, except for the
 * feed, which fills its mailbox.
 */
public final class Watcher implements AutoCloseable {
  private static final long NOT_JOINED = -1;

  /**
   * The factor by which the mailbox is larger for a watcher that must wait for its turn on a shared
   * thread.
   */
  private static final int SHARED_THREAD_FACTOR = 4;

  /**
   * Bytes read from the log in one step, and held in the heap while they are sent to the client.
   */
  private static final long STEP_BYTES = 64 << 10;

  private final ChangeFeed feed;
  private final KeyRange range;
  private final CommitReader.Reader reader;
  private final @Nullable Runnable listener;

  /**
   * The maximum heap bytes of the commits that this watcher accepts from the history instead of the
   * log.
   */
  private final long replayBytes;

  /** All commits up to this revision were taken. Written by the thread that takes. */
  private volatile long position;

  /** Commits after this revision arrive in the mailbox. Written by the thread that takes. */
  private volatile long joinedAt = NOT_JOINED;

  /**
   * The time of the oldest commit that this watcher has not taken, as far as it is known; see
   * {@link #oldestPendingMs}.
   */
  private volatile long oldestMs;

  @GuardedBy("this")
  private List<EventGroup> mailbox = new ArrayList<>(0);

  @GuardedBy("this")
  private int mailboxEvents;

  @GuardedBy("this")
  private long mailboxBytes;

  /**
   * The groups that were last taken from the mailbox. These groups count toward the limits until
   * they are sent.
   */
  @GuardedBy("this")
  private List<EventGroup> taken = List.of();

  /**
   * Whether the mailbox has overflowed. An overflowed mailbox is empty and accepts no more events.
   */
  @GuardedBy("this")
  private boolean isOverflowed;

  /** Used by the thread that takes. */
  private LogPins.@Nullable Pin pin;

  private volatile @Nullable Thread waiting;
  private volatile @Nullable FeedEndReason end;

  Watcher(
      ChangeFeed feed,
      KeyRange range,
      CommitReader.Reader reader,
      long replayBytes,
      @Nullable Runnable listener) {
    this.replayBytes = replayBytes;
    this.listener = listener;
    this.feed = feed;
    this.range = range;
    this.reader = reader;
    this.position = reader.position();
  }

  /**
   * The commits that a watcher takes at a time.
   *
   * @param groups commits that changed keys of the range, oldest first; may be empty
   * @param upTo with these events, all commits up to this revision were delivered
   * @param logBytes heap bytes of the commits that were read from the log for this batch
   */
  public record Batch(List<EventGroup> groups, long upTo, long logBytes) {
    /** Returns the commits of all groups. */
    public List<FeedEvent> events() {
      List<FeedEvent> events = new ArrayList<>();
      groups.forEach(group -> events.addAll(group.events()));
      return events;
    }
  }

  /**
   * Prevents the log from trimming the commits that this watcher has not taken, until the watcher
   * has caught up for the first time. The protection lasts for at most an hour, and does not apply
   * while the disk is full.
   */
  public void pinLog() {
    if (pin == null) {
      pin = feed.pin(position);
    }
  }

  private void unpinLog() {
    if (pin != null) {
      pin.close();
      pin = null;
    }
  }

  boolean hasListener() {
    return listener != null;
  }

  /** Makes {@link #take} read the commits after an earlier position again. */
  public void rewind(long revision) {
    if (revision < position) {
      position = revision;
      overflow();
    }
  }

  /** All commits up to this revision were taken. */
  public long position() {
    return position;
  }

  KeyRange range() {
    return range;
  }

  /**
   * Whether this watcher is reading the log, or will read the log once its client has received the
   * current batch.
   */
  public synchronized boolean needsCatchUp() {
    return isOverflowed || isBehind();
  }

  /**
   * Returns the time of the oldest commit that this watcher has not taken, in milliseconds since
   * 1970, or 0 if the watcher has taken all commits. While the watcher reads the log, the result is
   * the time of the commit that was read last.
   */
  synchronized long oldestPendingMs() {
    if (needsCatchUp()) {
      return oldestMs;
    }
    return mailbox.isEmpty() ? 0 : timeMsOf(mailbox.getFirst());
  }

  private static long timeMsOf(EventGroup group) {
    return group.events().getFirst().timeMs();
  }

  /** Whether {@link #take} reads the log, which may take a while. */
  public boolean isBehind() {
    return position < joinedAt || joinedAt == NOT_JOINED;
  }

  /**
   * Whether the log was trimmed beyond the position of this watcher, so that {@link #take} may have
   * to scan the watched range.
   */
  public boolean isTrimmed() {
    return position < feed.oldest().value() && needsCatchUp();
  }

  /**
   * The heap bytes that this watcher holds between two batches, or 0 if it holds at most 64 KiB.
   */
  public long bufferBytes() {
    return reader.bufferBytes();
  }

  /** The reason why the feed has ended, or null. Clients can resume later at their positions. */
  public @Nullable FeedEndReason end() {
    return end;
  }

  /**
   * Takes the available commits without waiting. Throws REVISION_PRUNED if the next commits were
   * trimmed from the log, and the history cannot supply them.
   */
  public Batch take() {
    return take(_ -> true);
  }

  /**
   * Takes the available commits like {@link #take()}. Events from the mailbox are already within
   * the limits of the feed. For events from the log, this method calls {@code hasCapacity} with the
   * heap bytes that this watcher would hold until the next call. If {@code hasCapacity} returns
   * false, the batch is empty, and the next call reads the events again.
   */
  public Batch take(LongPredicate hasCapacity) {
    return take(hasCapacity, Long.MAX_VALUE);
  }

  /**
   * Takes commits like {@link #take(LongPredicate)}, but does not take commits above the revision
   * {@code limit}.
   */
  public Batch take(LongPredicate hasCapacity, long limit) {
    long maxRevision = Math.max(position, limit);
    releaseTaken();
    if (joinedAt == NOT_JOINED && feed.isNear(position)) {
      joinedAt = feed.join(this);
    }
    if (isBehind()) {
      return readLog(hasCapacity, maxRevision);
    }
    unpinLog();
    reader.close();
    long routed = feed.routed(); // read before the mailbox, which has all up to there
    List<EventGroup> drained = drainMailbox(maxRevision);
    if (drained == null) {
      joinedAt = NOT_JOINED;
      return readLog(hasCapacity, maxRevision);
    }
    List<EventGroup> groups = new ArrayList<>(drained.size());
    for (EventGroup group : drained) {
      groups.addAll(group.between(position, maxRevision)); // it may have some of them already
    }
    long last = groups.isEmpty() ? position : groups.getLast().lastRevision();
    position = Math.max(last, Math.min(routed, maxRevision));
    return new Batch(groups, position, 0);
  }

  private Batch readLog(LongPredicate hasCapacity, long maxRevision) {
    CommitReader.Batch next = readNext();
    long limit = joinedAt == NOT_JOINED ? maxRevision : Math.min(joinedAt, maxRevision);
    List<FeedEvent> events = new ArrayList<>();
    long bytes = 0;
    for (Commit commit : next.commits()) {
      FeedEvent event = new FeedEvent(commit);
      bytes += event.bytes();
      if (commit.revision() <= limit && event.touches(range)) {
        events.add(event);
      }
      oldestMs = commit.timeMs();
    }
    if (!hasCapacity.test(
        reader.bufferBytes() + events.stream().mapToLong(FeedEvent::bytes).sum())) {
      reader.close();
      return new Batch(List.of(), position, bytes);
    }
    position = Math.min(next.upTo(), limit);
    return new Batch(EventGroup.split(events), position, bytes);
  }

  private CommitReader.Batch readNext() {
    reader.seek(position);
    try {
      return reader.next(STEP_BYTES);
    } catch (StoreException e) {
      reader.close();
      CommitReader.Batch rebuilt =
          e.code() == ErrorCode.REVISION_PRUNED
              ? feed.fromHistory(range, position, replayBytes)
              : null;
      if (rebuilt == null) {
        throw e;
      }
      return rebuilt;
    }
  }

  /**
   * Returns the groups in the mailbox, and removes them except for the groups that reach beyond
   * {@code maxRevision}. If the mailbox has overflowed, this method returns null and resets the
   * mailbox, so that the watcher can join the index again.
   */
  private synchronized @Nullable List<EventGroup> drainMailbox(long maxRevision) {
    if (!mailbox.isEmpty()
        && reader.isWithheld(mailbox.getFirst().events().getFirst().revision())) {
      overflow();
    }
    if (isOverflowed) {
      isOverflowed = false;
      return null;
    }
    List<EventGroup> groups = mailbox;
    clearMailbox();
    int whole = groups.size();
    while (whole > 0 && groups.get(whole - 1).lastRevision() > maxRevision) {
      whole--;
    }
    taken = groups.subList(0, whole);
    for (EventGroup left : groups.subList(whole, groups.size())) {
      addToMailbox(left);
    }
    return groups;
  }

  @GuardedBy("this")
  private void addToMailbox(EventGroup group) {
    mailbox.add(group);
    mailboxEvents += group.events().size();
    mailboxBytes += group.bytes();
  }

  @GuardedBy("this")
  private void clearMailbox() {
    mailbox = new ArrayList<>(0);
    mailboxEvents = 0;
    mailboxBytes = 0;
  }

  private synchronized void releaseTaken() {
    feed.release(taken);
    taken = List.of();
  }

  /**
   * Puts groups into the mailbox. Returns false if the mailbox has overflowed, in which case the
   * caller must offer no more groups.
   */
  synchronized boolean offer(List<EventGroup> groups) {
    if (isOverflowed) {
      return false;
    }
    for (EventGroup group : groups) {
      if (!fits(group) || !feed.tryReserve(group)) {
        oldestMs = timeMsOf(mailbox.isEmpty() ? group : mailbox.getFirst());
        overflow();
        return false;
      }
      addToMailbox(group);
    }
    wake();
    return true;
  }

  @GuardedBy("this")
  private boolean fits(EventGroup group) {
    int factor = listener == null ? 1 : SHARED_THREAD_FACTOR;
    return mailbox.isEmpty()
        || (mailboxEvents + group.events().size() <= factor * feed.limits().watcherEvents()
            && mailboxBytes + group.bytes() <= factor * feed.limits().watcherBytes());
  }

  synchronized void overflow() {
    isOverflowed = true;
    feed.release(mailbox);
    clearMailbox();
    wake();
  }

  void end(FeedEndReason reason) {
    end = reason;
    wake();
  }

  private void wake() {
    if (listener != null) {
      listener.run();
    }
    Thread thread = waiting;
    if (thread != null) {
      waiting = null;
      LockSupport.unpark(thread);
    }
  }

  /** Waits until there may be commits to take, the feed has ended, or {@code limit} has elapsed. */
  public void await(Duration limit) throws InterruptedException {
    releaseTaken();
    waiting = Thread.currentThread();
    if (end == null && !hasMore()) {
      LockSupport.parkNanos(this, limit.toNanos());
    }
    waiting = null;
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /** Whether {@link #take} has something to do. */
  public synchronized boolean hasMore() {
    return isOverflowed || !mailbox.isEmpty() || isBehind();
  }

  /** Frees the last batch and the buffers of the log, for a watcher that must wait for its turn. */
  public void releaseBuffers() {
    releaseTaken();
    reader.close();
  }

  /** Releases all resources of the watcher. Idempotent. */
  @Override
  public void close() {
    feed.leave(this);
    overflow();
    releaseTaken();
    unpinLog();
    reader.close();
  }
}

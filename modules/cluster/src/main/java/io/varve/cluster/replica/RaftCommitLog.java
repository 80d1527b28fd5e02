package io.varve.cluster.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.raft.RaftEntry;
import io.varve.cluster.raft.RaftOptions;
import io.varve.log.AppendCallback;
import io.varve.log.Commit;
import io.varve.log.CommitLog;
import io.varve.log.LogBounds;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.LogRetention;
import io.varve.log.SegmentReport;
import io.varve.log.Write;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.codec.RecordListCodec;
import io.varve.model.Invariant;
import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log of a store in a cluster. A record is complete when a majority of the members have it on
 * stable storage. Committed records are stored in a log on the local disk, and are read from that
 * log.
 */
public final class RaftCommitLog implements CommitLog {
  /*
   * Records queue up while a batch of them is in flight, and are proposed together once that is
   * committed. Several batches at a time would be smaller, each with a sync on every member: with
   * 32 writers, two at a time made a fifth fewer commits, and four a third fewer. Any failure ends
   * the log, since it is unknown which records the others have. The store is then opened again, as
   * a follower.
   *
   * The writes of a large commit travel in parts, which take turns with the batches. They are sent
   * before the commit is ordered, because every later commit waits for an ordered one. The commit
   * then follows without its writes. If its writes were not sent ahead, as when the commit generates
   * keys, they are sent once the commit is the oldest waiting record.
   */

  /** The maximum bytes of a batch. A single larger append forms a batch of its own. */
  static final int MAX_BATCH_BYTES = 1 << 20;

  /** A commit above this size is sent in parts. */
  private static final int MAX_WHOLE_BYTES = 2 * MAX_BATCH_BYTES;

  /** The bytes that one entry can hold beside its heads and the fields of Ratis. */
  private static final long MAX_ENTRY_BYTES = RaftOptions.ENTRY_BYTES.getSize() - 2048;

  /** A member can hold a commit of this fraction of its heap, beside the commit that it flushes. */
  private static final int COMMITS_PER_HEAP = 3;

  private final CommitLog local;
  private final Executor proposing;
  private final ReplicatedStore store;

  @GuardedBy("this")
  private final Deque<Appended> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private @Nullable Proposal inFlight;

  /** The writes that are being sent, or that wait in the Raft log for their commit. */
  @GuardedBy("this")
  private @Nullable OutgoingParts outgoing;

  @GuardedBy("this")
  private boolean isTurnOfPart;

  /** Committed proposals whose callers are being notified. */
  @GuardedBy("this")
  private final Deque<Proposal> completing = new ArrayDeque<>();

  @GuardedBy("this")
  private @Nullable Throwable failure;

  /** Whether a thread is notifying the waiting callers of the failure. */
  @GuardedBy("this")
  private boolean isFailing;

  /** Bytes that are not in the local log yet. Written under the lock, read without it. */
  private volatile long bytes;

  private volatile @Nullable Leadership leadership;

  /**
   * A batch of records that waits to be committed by the cluster.
   *
   * @param batch the records, which are proposed together
   * @param bytes their size
   * @param done is notified of the result
   */
  record Appended(List<? extends LogRecord> batch, int bytes, AppendCallback done) {}

  /**
   * The right to propose.
   *
   * @param term the term for which it is valid
   * @param proposer brings a proposal to the cluster, and returns at once; the log is told of the
   *     result by {@link RaftCommitLog#committed} or {@link RaftCommitLog#fail}
   */
  public record Leadership(long term, Consumer<Proposal> proposer) {}

  /**
   * A log that cannot be appended to yet.
   *
   * @param local the local log, which has the committed records; closed with this log
   * @param proposing encodes proposals, one at a time
   */
  RaftCommitLog(CommitLog local, Executor proposing, ReplicatedStore store) {
    this.store = store;
    this.local = local;
    this.proposing = proposing;
  }

  /** Makes the log take records from now on. Called once. */
  void lead(Leadership right) {
    leadership = right;
    proposing.execute(this::propose); // an earlier log may have left parts in this term
  }

  @Override
  public void requireFits(List<Write> writes, long otherBytes) {
    long all = LogRecordCodec.operationsSize(writes) + otherBytes;
    if (all <= MAX_ENTRY_BYTES) {
      return;
    }
    if (!store.allowsNewRecords()) {
      throw tooLarge(
          "The commit",
          all,
          MAX_ENTRY_BYTES,
          "until all nodes of the cluster are upgraded. Finish the upgrade");
    }
    long heapBytes = store.smallerHeapBytes();
    if (all > heapBytes / COMMITS_PER_HEAP) {
      throw tooLarge(
          "The commit",
          all,
          Math.max(MAX_ENTRY_BYTES, heapBytes / COMMITS_PER_HEAP),
          "because another node has less memory than the leader. Give all nodes the same"
              + " VARVE_MEMORY");
    }
    long undivided = otherBytes + writes.stream().mapToLong(Write::bytes).max().orElse(0);
    if (undivided > MAX_ENTRY_BYTES) {
      throw tooLarge(
          "The largest value of the commit, with its jobs, deleted ranges and stored response,",
          undivided,
          MAX_ENTRY_BYTES,
          "in a cluster. Make them smaller");
    }
  }

  private static StoreException tooLarge(String what, long bytes, long limit, String remedy) {
    return LimitErrors.commitTooLarge(
        "%s takes %s bytes; the limit is %s %s, or divide the commit."
            .formatted(what, bytes, limit, remedy),
        limit,
        bytes);
  }

  @Override
  public synchronized void sendAhead(List<Write> writes, Duration timeout)
      throws InterruptedException {
    if (outgoing != null
        || leadership == null
        || !needsParts(writes, LogRecordCodec.operationsSize(writes))) {
      return;
    }
    OutgoingParts own = beginParts(writes);
    proposing.execute(this::propose);
    while (failure == null && own.equals(outgoing) && own.hasNext()) {
      int before = own.sent();
      long deadlineNanos = System.nanoTime() + timeout.toNanos();
      while (failure == null && own.equals(outgoing) && own.sent() == before) {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (leftNanos <= 0) {
          throw LimitErrors.logStall(timeout.toMillis());
        }
        TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
      }
    }
    if (failure != null) {
      throw StoreErrors.unavailable(ReplicatedStore.NOT_LEADING);
    }
  }

  @Override
  public synchronized void withdraw(List<Write> writes) {
    if (outgoing != null && outgoing.isOf(writes)) {
      outgoing = null;
      proposing.execute(this::propose);
    }
  }

  private boolean needsParts(List<Write> writes, long recordBytes) {
    return recordBytes > MAX_WHOLE_BYTES && writes.size() > 1 && store.allowsNewRecords();
  }

  @GuardedBy("this")
  private OutgoingParts beginParts(List<Write> writes) {
    OutgoingParts begun = new OutgoingParts(store.nextPartsId(), writes);
    outgoing = begun;
    return begun;
  }

  @Override
  public void append(List<? extends LogRecord> batch, AppendCallback done) {
    int size = RecordListCodec.size(batch);
    boolean begins;
    synchronized (this) {
      waiting.add(new Appended(batch, size, done));
      bytes += size;
      begins = mayPropose();
    }
    if (begins) {
      proposing.execute(this::propose);
    } else {
      failRest();
    }
  }

  @GuardedBy("this")
  private boolean mayPropose() {
    return inFlight == null && failure == null && (!waiting.isEmpty() || hasPartToSend());
  }

  /** Whether writes are left to send, or the Raft log has parts whose commit will not follow. */
  @GuardedBy("this")
  private boolean hasPartToSend() {
    return outgoing == null ? store.position().parts().isOpen() : outgoing.hasNext();
  }

  private void propose() {
    Proposal next = take();
    if (next != null) {
      leading().proposer.accept(next);
    }
  }

  private Leadership leading() {
    Leadership right = leadership;
    if (right == null) {
      throw new IllegalStateException(
          "Cannot append to the Raft log: this store is not the leader.");
    }
    return right;
  }

  /** Takes a part or a batch; null if nothing waits, or a proposal is in flight. */
  private synchronized @Nullable Proposal take() {
    if (!mayPropose()) {
      return null;
    }
    Commit large = waiting.isEmpty() ? null : largeCommitOf(waiting.getFirst());
    if (large != null) {
      OutgoingParts parts =
          outgoing != null && outgoing.isOf(large.writes()) ? outgoing : beginParts(large.writes());
      inFlight = parts.hasNext() ? takePart() : takeLarge(large, parts);
    } else {
      inFlight = waiting.isEmpty() || (isTurnOfPart && hasPartToSend()) ? takePart() : takeBatch();
    }
    return inFlight;
  }

  /** Returns the commit of an append if it travels in parts, and otherwise null. */
  @GuardedBy("this")
  private @Nullable Commit largeCommitOf(Appended appended) {
    return appended.batch.size() == 1
            && appended.batch.getFirst() instanceof Commit commit
            && ((outgoing != null && outgoing.isOf(commit.writes()))
                || needsParts(commit.writes(), appended.bytes))
        ? commit
        : null;
  }

  @GuardedBy("this")
  private Proposal takePart() {
    isTurnOfPart = false;
    notifyAll();
    RaftEntry.Part part = outgoing == null ? RaftEntry.Part.DISCARD : outgoing.next();
    RaftEntry entry = new RaftEntry(leading().term, List.of(), part);
    return new Proposal(this, entry, List.of(), outgoing == null ? null : outgoing.writes());
  }

  @GuardedBy("this")
  private Proposal takeLarge(Commit commit, OutgoingParts parts) {
    outgoing = null;
    List<LogRecord> rest = List.of(commit.with(List.of()));
    RaftEntry entry = new RaftEntry(leading().term, rest, parts.next());
    return new Proposal(this, entry, List.of(waiting.removeFirst()), parts.writes());
  }

  @GuardedBy("this")
  private Proposal takeBatch() {
    isTurnOfPart = true;
    List<Appended> taken = new ArrayList<>();
    List<LogRecord> records = new ArrayList<>();
    int size = 0;
    while (!waiting.isEmpty()
        && largeCommitOf(waiting.getFirst()) == null
        && (size == 0 || size + waiting.getFirst().bytes <= MAX_BATCH_BYTES)) {
      size += waiting.getFirst().bytes;
      records.addAll(waiting.getFirst().batch);
      taken.add(waiting.removeFirst());
    }
    return new Proposal(this, new RaftEntry(leading().term, records), taken, null);
  }

  /**
   * Handles a proposal that the cluster has committed. Called in commit order, by one thread at a
   * time. Returns false if the log has failed: the store must get the records in another way.
   *
   * @param records the whole records that take effect with the proposal; none for a part
   */
  boolean committed(Proposal proposal, List<LogRecord> records) {
    boolean begins;
    synchronized (this) {
      if (failure != null) {
        return false; // the waiting callers are told that the outcome is unknown
      }
      Invariant.check(inFlight == proposal, "proposals are decided in order");
      inFlight = null;
      if (!records.isEmpty()) {
        completing.add(proposal);
      }
      begins = mayPropose();
    }
    if (begins) {
      proposing.execute(this::propose);
    }
    if (records.isEmpty()) {
      return true;
    }
    local.append(
        records,
        new AppendCallback() {
          @Override
          public void done(long durableHere) {
            proposal.done();
            completed(proposal);
          }

          @Override
          public void failed(Throwable cause) {
            proposal.waiting().forEach(each -> each.failed(cause));
            completed(proposal);
            fail(cause);
          }
        });
    return true;
  }

  /** The oldest proposal whose callers still wait; null if there is none. */
  synchronized @Nullable Proposal oldestProposal() {
    return completing.isEmpty() ? inFlight : completing.getFirst();
  }

  private void completed(Proposal proposal) {
    synchronized (this) {
      completing.remove(proposal);
      bytes = Math.max(0, bytes - proposal.recordBytes());
    }
    failRest();
  }

  /** Ends the log. The waiting callers are told that the outcome is unknown. */
  void fail(Throwable cause) {
    synchronized (this) {
      failure = failure == null ? cause : failure;
      outgoing = null;
      notifyAll();
    }
    failRest();
  }

  /**
   * If the log has failed, notifies all waiting callers, after the callers of earlier proposals
   * have been notified.
   */
  private void failRest() {
    for (List<AppendCallback> next = takeFailed(); !next.isEmpty(); next = takeFailed()) {
      for (AppendCallback each : next) {
        each.failed(failure());
      }
      synchronized (this) {
        isFailing = false;
      }
    }
  }

  private synchronized Throwable failure() {
    return Objects.requireNonNull(failure);
  }

  private synchronized List<AppendCallback> takeFailed() {
    if (failure == null || !completing.isEmpty() || isFailing) {
      return List.of();
    }
    List<AppendCallback> taken = new ArrayList<>();
    if (inFlight != null) {
      taken.addAll(inFlight.waiting());
    }
    waiting.forEach(appended -> taken.add(appended.done));
    inFlight = null;
    waiting.clear();
    bytes = 0;
    isFailing = !taken.isEmpty();
    return List.copyOf(taken);
  }

  @Override
  public CommitLog local() {
    return local;
  }

  @Override
  public LogBounds bounds() {
    return local.bounds();
  }

  @Override
  public long sync(long upTo) {
    return local.sync(upTo);
  }

  @Override
  public LogCursor readAfter(long revision) {
    return local.readAfter(revision);
  }

  @Override
  public @Nullable Commit get(long revision) {
    return local.get(revision);
  }

  @Override
  public long trimBelow(long revision, LogRetention keep) {
    return local.trimBelow(revision, keep);
  }

  @Override
  public long baseAfterTrim(long revision, long keepBytes, boolean isSealed) {
    return local.baseAfterTrim(revision, keepBytes, isSealed);
  }

  @Override
  public List<String> segments() {
    return local.segments();
  }

  @Override
  public SegmentReport verify(String segment) {
    return local.verify(segment);
  }

  @Override
  public long bytes() {
    return local.bytes();
  }

  @Override
  public boolean hasCapacity(long more) {
    return local.hasCapacity(bytes + more);
  }

  @Override
  public void close() {
    fail(StoreErrors.unavailable("The store is closed."));
    local.close();
  }
}

package io.varve.cluster.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.raft.RaftOptions;
import io.varve.log.AppendCallback;
import io.varve.log.Commit;
import io.varve.log.CommitLog;
import io.varve.log.LogBounds;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.LogRetention;
import io.varve.log.SegmentReport;
import io.varve.log.codec.RecordListCodec;
import io.varve.model.Invariant;
import io.varve.model.StoreErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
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
   */

  /** The maximum bytes of a batch. A single larger append forms a batch of its own. */
  static final int MAX_BATCH_BYTES = 1 << 20;

  /** An upper bound on the overhead of a Raft entry, beyond its records. */
  private static final int ENTRY_HEAD_BYTES = 1024;

  private final CommitLog local;
  private final Executor proposing;

  @GuardedBy("this")
  private final Deque<Appended> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private @Nullable Proposal inFlight;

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
  public RaftCommitLog(CommitLog local, Executor proposing) {
    this.local = local;
    this.proposing = proposing;
  }

  /** Makes the log take records from now on. Called once. */
  void lead(Leadership right) {
    leadership = right;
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
    return inFlight == null && !waiting.isEmpty() && failure == null;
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

  /**
   * Takes the waiting records, up to the size of a batch; null if there are none, or a batch is in
   * flight.
   */
  private synchronized @Nullable Proposal take() {
    if (!mayPropose()) {
      return null;
    }
    List<Appended> taken = new ArrayList<>();
    int size = 0;
    while (!waiting.isEmpty()
        && (size == 0 || size + waiting.getFirst().bytes <= MAX_BATCH_BYTES)) {
      size += waiting.getFirst().bytes;
      taken.add(waiting.removeFirst());
    }
    Proposal proposal = new Proposal(this, leading().term, taken);
    inFlight = proposal;
    return proposal;
  }

  /**
   * Handles a proposal that the cluster has committed. Called in commit order, by one thread at a
   * time. Returns false if the log has failed: the store must get the records in another way.
   */
  boolean committed(Proposal proposal) {
    boolean begins;
    synchronized (this) {
      if (failure != null) {
        return false; // the waiting callers are told that the outcome is unknown
      }
      Invariant.check(inFlight == proposal, "proposals are decided in order");
      inFlight = null;
      completing.add(proposal);
      begins = mayPropose();
    }
    if (begins) {
      proposing.execute(this::propose);
    }
    local.append(
        proposal.entry().records(),
        new AppendCallback() {
          @Override
          public void done(long durableHere) {
            proposal.done();
            completed(proposal);
          }

          @Override
          public void failed(Throwable cause) {
            proposal.failed(cause);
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
    return taken;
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

  /**
   * Returns the size of the largest record, given that one entry of the Raft log must hold a whole
   * record and some fields of Ratis.
   */
  @Override
  public long maxRecordBytes() {
    return RaftOptions.ENTRY_BYTES.getSize() - ENTRY_HEAD_BYTES;
  }

  @Override
  public void close() {
    fail(StoreErrors.unavailable("The store is closed."));
    local.close();
  }
}

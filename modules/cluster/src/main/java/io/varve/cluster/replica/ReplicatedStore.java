package io.varve.cluster.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cluster.migration.FormatGate;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.raft.RaftEntry;
import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import io.varve.log.LogReplication;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.Replica;
import io.varve.store.StoreManager;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the committed entries of the Raft log to the store, and lets the store lead or follow.
 * Thread-safe.
 */
public final class ReplicatedStore implements LogReplication, AutoCloseable {
  /*
   * One thread brings the entries of the cluster, in their order. While the store leads, each is a
   * proposal of its own log, which notifies the waiting callers. While it follows, each is appended
   * to its log and applied.
   *
   * Commits that a leader has ordered, but the cluster has not committed, are in its memtable and
   * may never take effect. So when it stops leading, the store is opened again from its own log.
   * Entries wait meanwhile.
   */
  private static final Logger log = LoggerFactory.getLogger(ReplicatedStore.class);

  static final String NOT_LEADING = "This node is no longer the leader. Try again.";

  private static final long RETRY_MS = 100;

  private final Path dataDirectory;
  private final FollowerStoreInstaller replacer;
  private final SnapshotTransfer snapshots;
  private final ExecutorService proposing = thread("varve-propose");
  private final ExecutorService roleChanges = thread("varve-cluster");

  /** Held while an entry is applied, and while the role changes. */
  private final ReentrantLock applying = new ReentrantLock();

  private final Condition roleChanged = applying.newCondition();
  private final AppliedIndexTracker position;
  private final Quarantine quarantine;
  private final DivergenceMarker divergence;

  /** Null until the node has joined its cluster. */
  private volatile BooleanSupplier retentionCheck = () -> false;

  private volatile LongSupplier smallestHeap = () -> Long.MAX_VALUE;

  /**
   * Only this process appends parts in a term that it leads, so a counter makes their ids unique.
   */
  private final AtomicLong partsIds = new AtomicLong();

  /** Set once, before anything is applied. */
  private @Nullable StoreManager sessions;

  /** The log of the store that is open. */
  private volatile @Nullable RaftCommitLog current;

  /** The log of the store while it leads. Written under {@link #applying}, read without it. */
  private volatile @Nullable RaftCommitLog leading;

  /** The store while it leads. */
  private volatile @Nullable Replica leadingReplica;

  /**
   * The number of step-downs that were requested and are not complete. Each step-down may reopen
   * the store.
   */
  private final AtomicInteger stepDowns = new AtomicInteger();

  private volatile boolean closed;

  /**
   * Creates the replication of a store that is not open yet.
   *
   * @param dataDirectory the data directory, with the engine's files in {@code db}
   */
  public ReplicatedStore(Path dataDirectory, ClusterSettings settings) {
    this.dataDirectory = dataDirectory.toAbsolutePath().normalize();
    this.replacer = new FollowerStoreInstaller(this, dataDirectory);
    this.quarantine = new Quarantine(dataDirectory, settings);
    this.divergence = new DivergenceMarker(settings);
    this.position = new AppliedIndexTracker(applying, this::sessions, quarantine);
    this.snapshots = new SnapshotTransfer(dataDirectory, this::copyTo);
  }

  /** Returns the snapshots that are sent to other members, and received from them. */
  SnapshotTransfer snapshots() {
    return snapshots;
  }

  /** Returns how far the store has applied and flushed the Raft log. */
  public AppliedIndexTracker position() {
    return position;
  }

  public FollowerStoreInstaller replacer() {
    return replacer;
  }

  public Quarantine quarantine() {
    return quarantine;
  }

  public DivergenceMarker divergence() {
    return divergence;
  }

  /** Sets the source of {@link #membersAgreeOnRetention}, which must not block. */
  public void setRetentionCheck(BooleanSupplier membersAgree) {
    retentionCheck = membersAgree;
  }

  @Override
  public boolean membersAgreeOnRetention() {
    return retentionCheck.getAsBoolean();
  }

  /** Sets the source of the smallest heap among the other members, which must not block. */
  public void setHeapCheck(LongSupplier smallestHeapBytes) {
    smallestHeap = smallestHeapBytes;
  }

  /** The smallest heap of a member if it is below that of this node; else the largest long. */
  long smallerHeapBytes() {
    long bytes = smallestHeap.getAsLong();
    return bytes < Runtime.getRuntime().maxMemory() ? bytes : Long.MAX_VALUE;
  }

  long nextPartsId() {
    return partsIds.incrementAndGet();
  }

  @Override
  public boolean allowsNewRecords() {
    return FormatGate.isOpenAt(sessions().latest().store().formatVersion());
  }

  /** A task that overtakes {@link #close} is dropped, because that method fails its commits. */
  private static ExecutorService thread(String name) {
    return new ThreadPoolExecutor(
        1,
        1,
        0,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(),
        Thread.ofPlatform().name(name).daemon().factory(),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  /** Copies the store with everything applied so far; returns the position of the copy. */
  public AppliedIndex copyTo(Path target) {
    quarantine.requireTrusted();
    AppliedIndex copied = position.flushAndPersist();
    MvccStore store = sessions().store();
    var _ = store.checkpoint(target);
    store.integrity().verifyManifest(); // the receiver could take corruption there for a torn write
    return copied;
  }

  /**
   * Replaces the store with the snapshot that the leader has sent, and verifies it. Ratis has
   * dropped the log of the old store by now, so a corrupt snapshot is retained until the store is
   * repaired.
   */
  void installSnapshot() {
    log.info(
        "This node is new or too far behind for the Raft log, and installs a snapshot from the"
            + " leader");
    replacer.replace(snapshots::install);
    try {
      sessions().store().integrity().verifyFiles();
    } catch (StoreException e) {
      log.warn(
          "The snapshot from the leader has failed its verification: {} If it is corrupt, this node"
              + " repairs itself with a copy from another node",
          StoreErrors.damage(e));
    }
  }

  /** Whether a copy of a store is on this disk, on its way to or from another node. */
  public boolean hasCopiesInTransit() {
    return snapshots.hasFiles() || DurableFiles.hasFiles(quarantine.workDirectory());
  }

  /** Whether the Raft log must keep its entries, for a copy that is sent or awaited. */
  public boolean needsRaftLog() {
    return quarantine.retainsRaftLog() || snapshots.isSending();
  }

  @Override
  public long revisionAt(byte[] noted) {
    return AppliedIndex.read(ByteBuffer.wrap(noted)).revision();
  }

  @Override
  public boolean trustsOwnLog() {
    return !quarantine.isClosed();
  }

  @Override
  public Path placeholderAfter(StoreException failure) {
    return quarantine.placeholderAfter(failure);
  }

  /** Installs a snapshot that had arrived when the process was killed. */
  @Override
  public void prepare() {
    divergence.requireNoneRecorded();
    SnapshotRecovery.run(dataDirectory);
    quarantine.prepare();
  }

  @Override
  public CommitLog over(CommitLog local) {
    RaftCommitLog opened = new RaftCommitLog(local, proposing, this);
    current = opened;
    return opened;
  }

  /** To be called once, when the store is open and before the node joins its cluster. */
  public void start(StoreManager store) {
    sessions = store;
    replacer.closeIfQuarantined();
    position.rewind();
  }

  /** Returns the manager of the store; call only after {@link #start}. */
  public StoreManager sessions() {
    if (sessions == null) {
      throw new IllegalStateException("The store is not open yet.");
    }
    return sessions;
  }

  /** Whether the store takes writes. */
  public boolean isLeading() {
    return stepDowns.get() == 0 && sessions().state() == StoreState.OPEN;
  }

  /** False if the store must not serve even reads that accept an older state. */
  public boolean isTrusted() {
    return !quarantine.isActive() && !divergence.isFound();
  }

  /** The oldest proposal whose callers still wait; null if there is none or the store follows. */
  public @Nullable Proposal oldestProposal() {
    RaftCommitLog leader = leading;
    return leader == null ? null : leader.oldestProposal();
  }

  /** Whether a snapshot is being created for a follower, which waits for all proposals. */
  public boolean isSnapshotWaitingForCommit() {
    return snapshots.isChanging() && oldestProposal() != null;
  }

  /**
   * Waits until reads see the entries up to {@code index}. Returns false if the deadline passes
   * first, or the store is not open.
   */
  public boolean awaitApplied(long index, long deadlineNanos) throws InterruptedException {
    if (!position.await(index, deadlineNanos)) {
      return false;
    }
    // The store of a leader shows a commit a moment after its entry is applied.
    Revision revision = new Revision(position.applied().revision());
    try {
      return sessions()
          .store()
          .awaitVisible(revision, Duration.ofNanos(deadlineNanos - System.nanoTime()));
    } catch (StoreException e) {
      log.debug("The store is not open at the moment", e);
      return false;
    }
  }

  /**
   * The oldest revision that is being read on this node, or at which a read of the newest state may
   * start.
   */
  public long oldestRead() {
    return sessions().latest().store().replica().oldestRead();
  }

  /**
   * Applies an entry. Called for one entry at a time. Waits while the store is being reopened.
   *
   * @param local the proposal if this process made it, else null
   */
  void apply(TermIndex termIndex, RaftEntry entry, @Nullable Proposal local) {
    applying.lock();
    try {
      awaitRole();
      if (!takesEntries()) {
        return; // it comes again after the next start of the Raft server
      }
      if (entry.term() != termIndex.getTerm()) {
        log.info(
            "Skipping Raft entry {}: it was proposed in term {}, but logged in term {}. Its writes"
                + " were not acknowledged, and do not take effect",
            termIndex.getIndex(),
            entry.term(),
            termIndex.getTerm());
        position.skip(termIndex);
        return;
      }
      List<LogRecord> records =
          position.parts().add(entry, local == null ? null : local.allWrites());
      RaftCommitLog leader = leading;
      if (local == null || local.log() != leader || !leader.committed(local, records)) {
        endLeadership(); // whatever it has ordered since is not what the cluster has
        follow(records);
      }
      if (records.isEmpty()) {
        position.skip(termIndex);
        return;
      }
      LogRecord first = records.getFirst();
      position.termStarts().add(entry.term(), first.revision(), first.timeMs());
      position.advance(termIndex, records.getLast().revision());
    } finally {
      applying.unlock();
    }
  }

  /**
   * Applies an entry that raises the format of the store, in order with those of {@link #apply}.
   */
  void raiseFormat(TermIndex termIndex, int format) {
    applying.lock();
    try {
      awaitRole();
      if (takesEntries()) {
        sessions().latest().store().raiseFormat(format); // after a failure the entry comes again
        position.skip(termIndex);
        log.info("All members read format {}, which this store has from now on", format);
      }
    } finally {
      applying.unlock();
    }
  }

  @GuardedBy("applying")
  private void awaitRole() {
    while (stepDowns.get() > 0) {
      roleChanged.awaitUninterruptibly();
    }
  }

  /**
   * Applies the records, and tries again until the store has them, because the cluster cannot take
   * committed records back.
   */
  private void follow(List<LogRecord> records) {
    while (takesEntries()) {
      try {
        Replica replica = sessions().store().replica();
        checkRepeated(records, replica);
        if (!divergence.isFound()) {
          apply(records, replica);
        }
        return;
      } catch (StoreException e) {
        if (e.code() == ErrorCode.STORAGE_CORRUPTED) {
          throw e; // the node restarts, and entries come again from the persisted position
        }
        log.debug("The store does not take records at the moment", e);
        pause();
      }
    }
  }

  private boolean takesEntries() {
    return !closed && !quarantine.isClosed() && !divergence.isFound();
  }

  /**
   * Reports a divergence if the records contradict the newest record of the store. Earlier records
   * are not compared, because a start repeats thousands of them, and the histories differ at their
   * end if they differ at all.
   */
  private void checkRepeated(List<LogRecord> records, Replica replica) {
    long applied = replica.applied().value();
    for (LogRecord each : records) {
      if (each.revision() == applied) {
        divergence.compare(applied, replica.timeMsOf(applied), each.timeMs());
      } else if (each.previous() < applied && applied < each.revision()) {
        divergence.report(
            "This node has revision %s, which the cluster has skipped.".formatted(applied));
      }
    }
  }

  /** Applies the records that the store lacks; throws as {@link Replica#apply} does. */
  public static void apply(List<LogRecord> records, Replica replica) {
    long revision = replica.applied().value();
    int from = 0;
    while (from < records.size() && records.get(from).revision() <= revision) {
      from++;
    }
    if (from == records.size()) {
      return;
    }
    if (records.get(from).previous() != revision) {
      throw StoreErrors.corrupted(
          "the Raft log continues after revision %s, but the store ends at revision %s."
              .formatted(records.get(from).previous(), revision),
          null);
    }
    replica.apply(records.subList(from, records.size()));
  }

  private void pause() {
    try {
      var _ = roleChanges.awaitTermination(RETRY_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Lets the store lead. Called when the store has applied all entries that were committed before
   * this term. Throws {@code STORAGE_CORRUPTED} if the store lacks some of those entries because
   * its own log has failed meanwhile, and {@code STORE_UNAVAILABLE} if the store cannot accept
   * writes.
   *
   * @param isElected whether the term still lasts; the result must become false before {@link
   *     #stepDown} is called for that term
   */
  public void lead(RaftCommitLog.Leadership right, BooleanSupplier isElected) {
    applying.lock();
    try {
      awaitRole();
      // A step-down can overtake this call, and no second one would come. An ended store has
      // skipped entries.
      if (closed || divergence.isFound() || !isElected.getAsBoolean()) {
        return;
      }
      quarantine.requireTrusted();
      endLeadership(); // leading twice would reset the revisions beneath ordered commits
      Replica replica = sessions().store().replica();
      long decided = position.applied().revision();
      if (replica.applied().value() < decided) {
        throw StoreErrors.corrupted(
            "the store ends at revision %s, but the cluster has committed revision %s."
                .formatted(replica.applied(), decided),
            null);
      }
      RaftCommitLog writing = current;
      if (writing == null) {
        throw StoreErrors.unavailable("The store is not open. Try again later.");
      }
      writing.lead(right);
      if (!replica.lead()) {
        throw StoreErrors.unavailable(sessions().stateReason());
      }
      leading = writing;
      leadingReplica = replica;
      log.info(
          "This node is the leader in term {}, starting at revision {}",
          right.term(),
          replica.applied());
      Thread.ofVirtual().name("varve-settle").start(() -> initializeLeader(replica));
    } finally {
      applying.unlock();
    }
  }

  /**
   * Initializes the state of a new leader. Waits for the cluster, which may have another leader by
   * then.
   */
  private void initializeLeader(Replica replica) {
    try {
      replica.initializeLeader();
      var _ = sessions().current().pageSecret(); // followers sign page tokens with it too
    } catch (StoreException e) {
      log.debug("Cannot initialize the new leader; the next leader does it", e);
    }
  }

  /** Raises the safe point of the cluster up to {@code atMost}, if this store leads. */
  public void raiseSafePoint(long atMost) {
    Replica replica = leadingReplica;
    if (replica != null) {
      replica.raiseSafePoint(atMost);
    }
  }

  /** Lets the store follow. Returns at once; nothing is applied until the store is ready. */
  void stepDown() {
    if (!closed) {
      stepDowns.incrementAndGet();
      roleChanges.execute(this::follow);
    }
  }

  /**
   * Ends leadership if this log is the leading log. The cluster may have missed a proposal, so the
   * log cannot continue.
   */
  public void proposalFailed(RaftCommitLog proposing) {
    if (proposing == leading) {
      stepDown();
    }
  }

  /** Applies nothing from now on, since the store is about to be closed. */
  public void stopApplying() {
    closed = true;
  }

  /** Whether {@link #stopApplying} or {@link #close} was called. */
  public boolean isStopped() {
    return closed;
  }

  private void follow() {
    applying.lock();
    try {
      endLeadership();
    } finally {
      stepDowns.decrementAndGet();
      roleChanged.signalAll();
      applying.unlock();
    }
  }

  /** Opens the store again as a follower if it leads. */
  @GuardedBy("applying")
  private void endLeadership() {
    RaftCommitLog ended = leading;
    leading = null;
    leadingReplica = null;
    if (ended != null) {
      log.info("This node is no longer the leader, and reopens its store as a follower");
      if (ended == current) { // else it was opened again already, after an error
        sessions().forceReopen(NOT_LEADING);
      }
    }
  }

  /** Ends the threads of this object. The store is closed afterward. */
  @Override
  public void close() {
    closed = true;
    roleChanges.shutdown();
    proposing.shutdown();
    RaftCommitLog open = current;
    if (open != null) {
      open.fail(StoreErrors.shuttingDown());
    }
  }
}

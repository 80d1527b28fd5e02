package io.varve.cluster.replica;

import io.varve.cluster.corrections.TornWriteRepair;
import io.varve.cluster.model.StartRefusedException;
import io.varve.cluster.raft.RaftEntry;
import io.varve.cluster.read.LeaseExpiryWait;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state machine through which Ratis uses a store. */
public final class RaftStateMachine extends BaseStateMachine {
  private static final Logger log = LoggerFactory.getLogger(RaftStateMachine.class);

  private final ReplicatedStore store;

  private final Listener listener;

  /**
   * Whether this node bootstraps the cluster, in which case its store becomes the store of the
   * cluster.
   */
  private final BooleanSupplier isFirst;

  /** Learns of changes in Raft. No method may block. */
  public interface Listener {
    /**
     * Called once all entries before a term that this node leads are applied. The term may already
     * be over.
     */
    default void onElected(long term, BooleanSupplier isElected) {}

    /** Called when the local Raft log cannot be written. Ratis itself continues regardless. */
    default void onLogFailure() {}

    /** Called when the leader or the members may have changed. */
    default void onChange() {}
  }

  private final LeaseExpiryWait leases =
      new LeaseExpiryWait(
          () -> division().getInfo().getCurrentTerm(),
          () -> division().getRaftLog().getLastCommittedIndex(),
          LeaseExpiryWait::sleep);

  private volatile boolean isPaused;

  /** The term of the last configuration entry. Every leader begins its term with such an entry. */
  private long startedTerm;

  /** Creates a state machine that continues from the flushed position of {@code store}. */
  public RaftStateMachine(ReplicatedStore store, Listener listener, BooleanSupplier isFirst) {
    this.store = store;
    this.listener = listener;
    this.isFirst = isFirst;
    setLastAppliedTermIndex(store.position().flushed().entry());
  }

  /**
   * Refuses to replace a store that has data of its own and was never in a cluster. Also refuses a
   * Raft log that is corrupt, or whose store no longer exists, because the log alone lacks the data
   * that preceded its first entry.
   */
  @Override
  public void initialize(RaftServer server, RaftGroupId cluster, RaftStorage storage)
      throws IOException {
    super.initialize(server, cluster, storage);
    if (store.snapshots().isReady()) {
      reinitialize(); // the last Raft server stopped between the arrival and the installation
    }
    if (store.position().hasStandaloneData() && !isFirst.getAsBoolean()) {
      throw new StartRefusedException(
          "This node has a store of its own, which joining the cluster would overwrite. Start it"
              + " with an empty data directory, or list it as the first member of a new cluster.");
    }
    List<LogSegmentPath> segments = LogSegmentPath.getLogSegmentPaths(storage);
    if (store.position().flushed().equals(AppliedIndex.START)
        && !isFirst.getAsBoolean()
        && !segments.isEmpty()) {
      throw new StartRefusedException(
          "The store of this node is gone, but its Raft log still exists and is not enough without"
              + " it. Delete the Raft log too (varve.cluster.dir), and add the node to the cluster"
              + " again.");
    }
    for (LogSegmentPath segment : segments) {
      TornWriteRepair.recover(segment);
    }
  }

  /**
   * Returns the position from which Ratis continues after a start. The store persists its own
   * state, and skips the entries that it already has. Snapshots for other members also start at
   * this position.
   */
  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    AppliedIndex flushed = store.position().flushed();
    return flushed.entry().getIndex() < 0 ? null : store.snapshots().at(flushed);
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return store.snapshots();
  }

  @Override
  public LifeCycle.State getLifeCycleState() {
    return isPaused ? LifeCycle.State.PAUSED : LifeCycle.State.RUNNING;
  }

  /**
   * Persists the snapshot that has arrived, before Ratis deletes the log that it covers; {@link
   * #reinitialize} follows when the last entry is applied.
   */
  @Override
  public void pause() {
    if (isPaused) { // Ratis would acknowledge this snapshot, but forget to install it
      throw StoreErrors.unavailable(
          "This node still installs an earlier snapshot. Try again later.");
    }
    store.snapshots().persistArrived();
    isPaused = true;
  }

  @Override
  public void reinitialize() {
    store.installSnapshot();
    setLastAppliedTermIndex(store.position().flushed().entry());
    isPaused = false;
  }

  @Override
  public TransactionContext startTransaction(RaftClientRequest request) {
    return TransactionContext.newBuilder()
        .setStateMachine(this)
        .setClientRequest(request)
        .setStateMachineContext(request.getMessage())
        .build();
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    TermIndex position = TermIndex.valueOf(entry);
    Proposal local =
        transaction.getStateMachineContext() instanceof Proposal proposal ? proposal : null;
    try {
      leases.await(position.getTerm(), position.getIndex());
      ByteString content = entry.getStateMachineLogEntry().getLogData();
      if (local != null || RaftEntry.hasRecords(content)) {
        store.apply(
            position,
            local == null ? RaftEntry.decode(content.asReadOnlyByteBuffer()) : local.entry(),
            local);
      } else if (RaftEntry.formatIn(content) != 0) {
        store.raiseFormat(position, RaftEntry.formatIn(content));
      } else {
        store.position().skip(position);
      }
    } catch (RuntimeException e) {
      if (!store.isStopped()) { // Ratis waits forever if this fails while it stops
        throw e;
      }
    }
    updateLastAppliedTermIndex(position);
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    TermIndex position = TermIndex.valueOf(term, index);
    store.position().skip(position);
    updateLastAppliedTermIndex(position);
  }

  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto members) {
    leases.await(term, index);
    startedTerm = term;
    listener.onChange();
  }

  @Override
  public void notifyLeaderReady() {
    long term = startedTerm;
    listener.onElected(term, () -> isElectedIn(term));
  }

  /**
   * The division of this state machine. A node removes its Raft group only while the group has no
   * entries.
   */
  private RaftServer.Division division() {
    try {
      return getServer().join().getDivision(getGroupId());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Whether this node is the elected leader of the term. Takes no lock of Ratis, because Ratis
   * holds some locks while it waits for this thread to end.
   */
  private boolean isElectedIn(long term) {
    try {
      DivisionInfo node = getServer().join().getDivision(getGroupId()).getInfo();
      return node.isLeader() && node.getCurrentTerm() == term;
    } catch (IOException _) {
      return false; // the node has left its cluster
    }
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failed) {
    log.error(
        "Cannot write the Raft log ({}). This node stops serving and restarts its Raft server."
            + " Check the disk of varve.cluster.dir for free space and errors",
        cause.getMessage());
    listener.onLogFailure();
  }

  @Override
  public void notifyNotLeader(Collection<TransactionContext> pending) {
    store.stepDown();
    listener.onChange();
  }

  @Override
  public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
    listener.onChange();
  }
}

package io.varve.cluster.replica;

import io.varve.cluster.model.Member;
import io.varve.cluster.peer.PeerRegistry;
import io.varve.cluster.proto.PeerCall;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftEntry;
import io.varve.cluster.raft.RaftOptions;
import io.varve.cluster.raft.RaftSampler;
import io.varve.cluster.raft.RaftSegment;
import io.varve.log.LogRecord;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Removes the entries before an erasure from the Raft log of this node, and exchanges the progress
 * of erasures with the other members. Thread-safe; one thread at a time calls {@link #purge}.
 *
 * <p>Ratis deletes only whole segments that are closed, and closes a segment only when it is full
 * or a new term begins. After an erasure, the leader therefore appends enough empty entries to fill
 * a segment.
 */
public final class RaftLogEraser {
  private static final int PADDING_BYTES = 1 << 20;

  /**
   * How long the leader keeps its log for a follower that responds, so that the follower needs no
   * snapshot.
   */
  private static final Duration FOLLOWER_TIMEOUT = Duration.ofSeconds(10);

  private final LocalRaftServer node;
  private final PeerRegistry peers;
  private final ReplicatedStore store;
  private final Map<RaftPeerId, Long> reports = new ConcurrentHashMap<>();

  private volatile long erasedTo;

  /**
   * The newest erasure after which this node has written padding, or for which this node needs no
   * padding.
   */
  private long paddedTo;

  private long paddedNanos = System.nanoTime();

  public RaftLogEraser(LocalRaftServer node, PeerRegistry peers, ReplicatedStore store) {
    this.node = node;
    this.peers = peers;
    this.store = store;
  }

  /** Sets the progress that this node reports to the members that ask. */
  public void report(long revision) {
    erasedTo = revision;
  }

  public long reported() {
    return erasedTo;
  }

  /**
   * Asks the other members how far they have erased. For a member that does not respond, its last
   * response is used.
   */
  public Map<String, Long> reportsOfOthers() {
    List<RaftPeerId> others =
        node.members().stream().map(RaftPeer::getId).filter(id -> !id.equals(node.id())).toList();
    reports.keySet().retainAll(others);
    others.stream().map(this::ask).toList().forEach(CompletableFuture::join);
    Map<String, Long> byNode = new TreeMap<>();
    others.forEach(id -> byNode.put(Member.idOf(id), reports.getOrDefault(id, 0L)));
    return byNode;
  }

  private CompletableFuture<Void> ask(RaftPeerId id) {
    return peers
        .call(id, PeerCall.ERASED_TO, node.term())
        .thenAccept(revision -> reports.merge(id, revision, Math::max))
        .exceptionally(_ -> null);
  }

  /**
   * Takes the next step to delete the entries up to the erasure {@code revision}. Returns whether
   * the entries are deleted, together with all copies of the store that are in transit. Throws
   * {@code STORAGE_IO} and {@code STORE_UNAVAILABLE}.
   */
  public boolean purge(long revision) {
    RaftServer.Division division = node.division();
    if (division == null
        || division.getInfo().getCurrentRole() == null
        || store.position().applied().revision() < revision) {
      return false;
    }
    try {
      return purge(division, revision);
    } catch (IllegalStateException e) {
      if (division.getInfo().isAlive()) {
        throw e;
      }
      return false; // the Raft server has closed its log, as it does for each restart
    } catch (IOException e) {
      throw StoreErrors.io("delete segments of the Raft log", String.valueOf(e.getMessage()), e);
    }
  }

  private boolean purge(RaftServer.Division division, long revision) throws IOException {
    RaftLog entries = division.getRaftLog();
    if (store.isLeading() && paddedTo < revision) {
      pad();
      paddedNanos = System.nanoTime();
    }
    paddedTo = revision; // each later term closes the segment by itself
    // Ratis also keeps asking for a snapshot on behalf of a member that is down.
    if (!hasFollowerBelow(entries.getStartIndex())) {
      store.snapshots().withdraw();
    }
    List<RaftSegment> segments = RaftSegment.list(division);
    if (segments.isEmpty() || beginsAfter(entries, segments.getFirst().firstIndex(), revision)) {
      return !store.hasCopiesInTransit();
    }
    long openIndex = segments.getLast().firstIndex();
    if (beginsAfter(entries, openIndex, revision)
        && !store.needsRaftLog()
        && !awaitsFollower(openIndex)) {
      var _ = entries.purge(store.position().flushAndPersist().entry().getIndex());
    }
    return false;
  }

  private void pad() {
    Message padding = RaftEntry.padding(PADDING_BYTES);
    for (int bytes = 0; bytes <= RaftOptions.MAX_SEGMENT_BYTES; bytes += PADDING_BYTES) {
      boolean isCommitted =
          node.submit(padding)
              .orTimeout(FOLLOWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
              .handle((reply, _) -> reply != null && reply.isSuccess())
              .join();
      if (!isCommitted) {
        throw StoreErrors.unavailable(
            "The cluster has not committed the entries that close the Raft log's segment.");
      }
    }
  }

  private boolean awaitsFollower(long index) {
    return System.nanoTime() - paddedNanos < FOLLOWER_TIMEOUT.toNanos() && hasFollowerBelow(index);
  }

  /** Whether a follower that responds lacks the entry of this index. */
  private boolean hasFollowerBelow(long index) {
    return RaftSampler.sample(node).followers().entrySet().stream()
        .anyMatch(
            follower ->
                follower.getValue().matchIndex() < index
                    && !peers.isUnreachable(RaftPeerId.valueOf(follower.getKey())));
  }

  /** Whether the entries from {@code index} on have only records above {@code revision}. */
  private static boolean beginsAfter(RaftLog entries, long index, long revision)
      throws IOException {
    if (index < entries.getStartIndex()) {
      return false; // its file is about to be deleted
    }
    for (long at = index; at < entries.getNextIndex(); at++) {
      LogEntryProto entry = entries.get(at);
      if (entry == null) {
        return false; // Ratis has purged or truncated its log meanwhile
      }
      List<LogRecord> records = RaftEntry.of(entry).records();
      if (!records.isEmpty()) { // a void entry or a part has no place in the order
        return records.getFirst().revision() > revision;
      }
    }
    return true;
  }
}

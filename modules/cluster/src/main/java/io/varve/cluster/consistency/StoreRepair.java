package io.varve.cluster.consistency;

import static java.util.stream.Collectors.joining;

import io.varve.cluster.model.Member;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.replica.Quarantine;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that replace a store with a copy from another node. The controller runs them one after
 * the other.
 */
public final class StoreRepair {
  /*
   * The node keeps its Raft log, term and vote, since it has acknowledged entries. Its Raft server
   * keeps running, so a repair does not cost the cluster its majority. The store is closed, entries
   * are skipped, and the log is not trimmed.
   *
   * The position of the copy must lie within the committed part of that log. If the position were
   * below the start of the log, entries would be missing. If the position were above the committed
   * part, the log could keep entries that were never committed, or miss a change of members. Ratis
   * accepts a new position only at its start, so the server is restarted around the replacement.
   *
   * A store that differs is closed at once. A store that is corrupt returns no wrong data, so it is
   * closed only when a verified copy has arrived.
   */
  private static final Logger log = LoggerFactory.getLogger(StoreRepair.class);

  private final ReplicatedStore store;
  private final Quarantine quarantine;
  private final StoreComparer comparer;
  private final RepairTransfer transfer;
  private final LocalRaftServer node;
  private final Path copy;

  /** The Raft entry that the copy includes. */
  private volatile long lowestIndex;

  /** The {@link Quarantine#count} for which the copy was fetched. */
  private volatile long repair;

  public StoreRepair(
      ReplicatedStore store,
      StoreComparer comparer,
      RepairTransfer transfer,
      LocalRaftServer node) {
    this.store = store;
    this.quarantine = store.quarantine();
    this.comparer = comparer;
    this.transfer = transfer;
    this.node = node;
    this.copy = quarantine.workDirectory().resolve("received");
  }

  /** Records corruption that the store has found. May wait for the disk. */
  public void checkStore() {
    try {
      StoreException corruption =
          quarantine.needsRepair() ? null : store.sessions().store().integrity().damage();
      if (corruption != null) {
        quarantine.recordCorruption(corruption);
      }
    } catch (StoreException _) {
      // The store is not open at the moment.
    }
  }

  /**
   * Fetches and verifies a copy, and puts the store in quarantine. Returns a Raft index at or above
   * the position of the copy. Throws {@code STORE_UNAVAILABLE}. {@link #discard} must follow in
   * either case.
   */
  public long fetch() throws InterruptedException {
    try {
      if (quarantine.isClosed()) {
        store.replacer().closeIfQuarantined(); // a placeholder may be open
      }
      transfer.requireDiskSpace();
      RaftPeer source = chooseSource();
      quarantine.setAwaitingCopy(true);
      log.info("Repairing the store: fetching a copy from node {}", node.locate(source).describe());
      lowestIndex = flushedIndex();
      long index = transfer.receive(source, lowestIndex, copy);
      quarantine.startIfCorrupt();
      repair = quarantine.count();
      return index;
    } catch (IOException e) {
      log.debug("The repair has failed", e);
      throw StoreErrors.unavailable(ConsistencyRpc.reason(e));
    }
  }

  /** Replaces the closed store with the copy. After a failure, the Raft server may stay stopped. */
  public void install() {
    if (isInProgress() && flushedIndex() > lowestIndex) {
      throw StoreErrors.unavailable(
          "The Raft log may have been trimmed beyond the copy, so a newer copy is needed.");
    }
    node.restart(
        () -> {
          if (isInProgress()) {
            store.replacer().replaceWith(copy);
            log.info("The store is repaired, at revision {}", store.sessions().visible());
          }
          store.position().rewind();
        });
  }

  /** Deletes what is left of the copy, and lets the Raft log be trimmed again. */
  public void discard() {
    quarantine.setAwaitingCopy(false);
    DurableFiles.deleteTree(copy);
  }

  private long flushedIndex() {
    return store.position().flushed().entry().getIndex();
  }

  /** Returns another node whose store has just been read, and agrees with the other stores. */
  private RaftPeer chooseSource() throws IOException, InterruptedException {
    List<RaftPeer> members = new ArrayList<>(node.members());
    DigestComparison comparison = comparer.collect(members);
    List<String> sources = comparison.sources();
    Collections.shuffle(members); // one source may fail each time
    return members.stream()
        .filter(peer -> !peer.getId().equals(node.id()))
        .filter(peer -> sources.contains(Member.idOf(peer.getId())))
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "No node has a store to trust: a majority must have the same digest. Start all"
                        + " members; if none is intact, restore a backup. "
                        + comparison.nodes().stream().map(String::valueOf).collect(joining(" "))));
  }

  /**
   * Whether the repair is still in progress. Ratis may complete a repair by itself, with the
   * snapshot that it sends to a node that is far behind.
   */
  private boolean isInProgress() {
    return quarantine.isActive() && quarantine.count() == repair;
  }
}

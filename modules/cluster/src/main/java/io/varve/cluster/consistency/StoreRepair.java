package io.varve.cluster.consistency;

import static java.util.stream.Collectors.joining;

import io.varve.cluster.model.Member;
import io.varve.cluster.raft.DurableFiles;
import io.varve.cluster.replica.Quarantine;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.model.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a store that differs or is corrupt with a copy from another node. Used by one thread,
 * except for {@link #closeIfJustQuarantined}.
 */
final class StoreRepair {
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

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

  /**
   * The longest pause between attempts. The pause is long because each attempt makes the other
   * nodes read their whole store.
   */
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(2);

  private static final Duration LONGEST_PAUSE_WHILE_SERVING = Duration.ofMinutes(15);

  /**
   * How long the Raft log may make no progress. This time is longer than an election takes, after
   * which a leader sends entries again.
   */
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(50);

  private final ReplicatedStore store;
  private final Quarantine quarantine;
  private final StoreComparer comparer;
  private final RepairTransfer transfer;
  private final ConsistencyChecker.Host host;

  StoreRepair(
      ReplicatedStore store,
      StoreComparer comparer,
      RepairTransfer transfer,
      ConsistencyChecker.Host host) {
    this.store = store;
    this.quarantine = store.quarantine();
    this.comparer = comparer;
    this.transfer = transfer;
    this.host = host;
  }

  /**
   * Checks for corruption, and repairs the store if necessary. Returns once the store no longer
   * needs a repair.
   */
  void runOnce() throws InterruptedException {
    checkForCorruption();
    Duration pause = FIRST_PAUSE;
    while (isDue()) {
      long quarantines = quarantine.count();
      try {
        attempt();
      } catch (IOException | ExecutionException | RuntimeException e) {
        Duration longest = quarantine.isActive() ? LONGEST_PAUSE : LONGEST_PAUSE_WHILE_SERVING;
        pause = Collections.min(List.of(pause, longest));
        String reason = ConsistencyRpc.reason(e);
        log.warn(
            "Cannot repair the store of this node; retrying in {} s. {}",
            pause.toSeconds(),
            reason);
        log.debug("The repair has failed", e);
        sleep(pause, quarantines);
        pause = pause.multipliedBy(2);
      }
    }
  }

  private void checkForCorruption() {
    try {
      StoreException corruption = store.sessions().store().integrity().damage();
      if (corruption != null) {
        quarantine.recordCorruption(corruption);
      }
    } catch (StoreException e) {
      log.debug("The store is not open at the moment", e);
    }
  }

  /**
   * Whether a repair should be attempted. Outside a quarantine, a node without peers attempts no
   * repair, because it has no source for a copy.
   */
  private boolean isDue() {
    return quarantine.isActive() || (quarantine.needsRepair() && host.node().members().size() > 1);
  }

  /** Sleeps for {@code pause}, or until a new quarantine has started. */
  private void sleep(Duration pause, long quarantines) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (System.nanoTime() - startNanos < pause.toNanos() && quarantine.count() == quarantines) {
      Thread.sleep(POLL);
    }
  }

  private void attempt() throws IOException, ExecutionException, InterruptedException {
    closeIfQuarantined();
    transfer.requireDiskSpace();
    RaftPeer source = chooseSource();
    Path copy = quarantine.workDirectory().resolve("received");
    quarantine.setAwaitingCopy(true);
    try {
      log.info(
          "Repairing the store: fetching a copy from node {}",
          host.node().locate(source).describe());
      long lowestIndex = flushedIndex();
      long index = transfer.receive(source, lowestIndex, copy);
      quarantine.startIfCorrupt();
      closeIfQuarantined();
      long repair = quarantine.count();
      if (isInProgress(repair) && flushedIndex() > lowestIndex) {
        throw new IOException(
            "The Raft log may have been trimmed beyond the copy, so a newer copy is needed.");
      }
      awaitCommit(index, repair);
      var _ = host.supervisor().submit(() -> install(copy, repair)).get();
    } finally {
      quarantine.setAwaitingCopy(false);
      DurableFiles.deleteTree(copy);
    }
  }

  /**
   * Waits until the local Raft log is committed up to the position of the copy, for as long as the
   * log advances.
   */
  private void awaitCommit(long index, long repair) throws IOException, InterruptedException {
    long committed = committedIndex();
    long advancedNanos = System.nanoTime();
    while (isInProgress(repair) && committed < index) {
      if (System.nanoTime() - advancedNanos > COMMIT_TIMEOUT.toNanos()) {
        throw new IOException(
            ("The copy is at Raft entry %s, but the log of this node has stayed at entry %s for %s"
                 + " s. Check that the leader reaches this node; if it does, remove this node and"
                 + " add it again with an empty disk.")
                .formatted(index, committed, COMMIT_TIMEOUT.toSeconds()));
      }
      Thread.sleep(POLL);
      long committedNow = committedIndex();
      advancedNanos = committedNow > committed ? System.nanoTime() : advancedNanos;
      committed = committedNow;
    }
  }

  /**
   * Closes the store at once after a verdict has put it in quarantine, even while {@link #runOnce}
   * is busy with a store that is still being served.
   */
  void closeIfJustQuarantined() {
    if (!quarantine.isClosed()) {
      closeIfQuarantined();
    }
  }

  private synchronized void closeIfQuarantined() {
    if (quarantine.isActive()) {
      host.transferLeadership().run();
      store.replacer().closeIfQuarantined();
    }
  }

  private long flushedIndex() {
    return store.position().flushed().entry().getIndex();
  }

  /** Returns another node whose store has just been read, and agrees with the other stores. */
  private RaftPeer chooseSource() throws IOException, InterruptedException {
    List<RaftPeer> members = new ArrayList<>(host.node().members());
    DigestComparison comparison = comparer.compare(members);
    List<String> sources = comparison.sources();
    Collections.shuffle(members); // one source may fail each time
    return members.stream()
        .filter(peer -> !peer.getId().equals(host.node().id()))
        .filter(peer -> sources.contains(Member.idOf(peer.getId())))
        .findFirst()
        .orElseThrow(
            () ->
                new IOException(
                    "No node has a store to trust: a majority must have the same digest. Start all"
                        + " members; if none is intact, restore a backup. "
                        + describe(comparison)));
  }

  private static String describe(DigestComparison comparison) {
    return comparison.nodes().stream().map(DigestComparison.Node::toString).collect(joining(" "));
  }

  /**
   * Whether the repair is still in progress. Ratis may complete a repair by itself, with the
   * snapshot that it sends to a node that is far behind.
   */
  private boolean isInProgress(long repair) {
    return quarantine.isActive() && quarantine.count() == repair;
  }

  private long committedIndex() {
    RaftServer.Division division = host.node().division();
    return division == null || division.getInfo().getCurrentRole() == null // while it starts
        ? -1
        : division.getRaftLog().getLastCommittedIndex();
  }

  /**
   * Installs the copy. If the installation fails, the Raft server stays stopped until the
   * supervisor restarts it.
   */
  private void install(Path copy, long repair) {
    host.node()
        .restart(
            () -> {
              if (isInProgress(repair)) {
                store.replacer().replaceWith(copy);
                log.info("The store is repaired, at revision {}", store.sessions().visible());
              }
              store.position().rewind();
            });
  }
}

package io.varve.cluster.standalone;

import io.varve.cluster.corrections.TornWriteRepair;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import io.varve.cluster.raft.RaftEntry;
import io.varve.cluster.raft.RaftFiles;
import io.varve.cluster.raft.RaftSegment;
import io.varve.cluster.replica.AppliedIndex;
import io.varve.cluster.replica.DivergenceMarker;
import io.varve.cluster.replica.IncomingParts;
import io.varve.cluster.replica.Quarantine;
import io.varve.cluster.replica.ReplicatedStore;
import io.varve.log.CommitLog;
import io.varve.log.LogReplication;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.Replica;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.store.StoreOpener;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a store out of its cluster before it is opened as a standalone store, if {@link StartCheck}
 * has allowed that. Used once, by one thread.
 */
public final class ForceStandalone {
  /*
   * A follower applies an entry only once it knows that most members have it. So the end of its log
   * may have entries that were acknowledged, and that its store lacks. These entries are applied
   * first, together with the entries whose outcome is unknown to the clients.
   *
   * The store then forgets its position in the Raft log, so it cannot rejoin with commits that the
   * others lack. The log is deleted only after that, so after a crash in between, all steps are
   * repeated.
   *
   * If the cluster may have had later commits, clients may hold their revisions as ETags, fencing
   * tokens or positions of watches, and the backup may have them too. The write that removes the
   * position then also turns the store into a restored store, which uses no revision again.
   */
  private static final Logger log = LoggerFactory.getLogger(ForceStandalone.class);

  /** Ratis stores its files in {@code RAFT_GROUP_ID/current}. */
  private static final int DEPTH = 3;

  private final Path directory;
  private final List<LogSegmentPath> segments;

  private RaftConfigurationProto members = RaftConfigurationProto.getDefaultInstance();
  private TermIndex last = AppliedIndex.START.entry();

  /**
   * Reads the Raft log of a node.
   *
   * @param directory the directory of the log, see {@link ClusterSettings#directory}; if it does
   *     not exist, the log is empty
   * @throws io.varve.model.api.StoreException {@code STORAGE_IO} if the log cannot be read
   */
  public ForceStandalone(Path directory) {
    this.directory = directory;
    try {
      this.segments =
          files(RaftSegment::match)
              .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
              .toList();
      for (Path known : files(file -> file.endsWith("raft-meta.conf") ? file : null).toList()) {
        try (InputStream entry = Files.newInputStream(known)) {
          members = LogEntryProto.parseFrom(entry).getConfigurationEntry();
        }
      }
      for (LogSegmentPath segment : segments) {
        TornWriteRepair.repair(segment, TornWriteRepair.UNKNOWN);
      }
      forEachEntry(this::track);
    } catch (IOException e) {
      throw cannotRead(e);
    }
  }

  /**
   * Whether this store depends on other nodes, because they may have newer writes, or because this
   * node has lost its disk and only they have the data.
   */
  public boolean needsOtherNodes() {
    return hasMembers() ? !isLastMember() : !new RaftFiles(directory).awaited().isEmpty();
  }

  boolean hasMembers() {
    return members.getPeersCount() > 0;
  }

  /** The log of a node that has removed itself, or is still joining, lists only another node. */
  private boolean isLastMember() {
    String incarnation = new RaftFiles(directory).incarnation().orElse(null);
    return incarnation != null
        && Stream.concat(members.getPeersList().stream(), members.getOldPeersList().stream())
            .allMatch(peer -> Member.hasIncarnation(peer.getId().toStringUtf8(), incarnation));
  }

  private <T> Stream<T> files(Function<Path, @Nullable T> match) throws IOException {
    if (Files.notExists(directory)) {
      return Stream.empty();
    }
    try (Stream<Path> files = Files.walk(directory, DEPTH, FileVisitOption.FOLLOW_LINKS)) {
      return files.map(match).filter(Objects::nonNull).toList().stream();
    }
  }

  private static RuntimeException cannotRead(IOException e) {
    return StoreErrors.io("read the Raft log", String.valueOf(e.getMessage()), e);
  }

  private void forEachEntry(Consumer<LogEntryProto> action) throws IOException {
    for (LogSegmentPath segment : segments) {
      TornWriteRepair.read(segment, action);
    }
  }

  private void track(LogEntryProto entry) {
    last = TermIndex.valueOf(entry);
    if (entry.hasConfigurationEntry()) {
      members = entry.getConfigurationEntry();
    }
  }

  /**
   * Applies the entries of the Raft log that the store lacks, and deletes the Raft log. A store
   * that was restored from a checkpoint is in no cluster, and stays as it is.
   *
   * @param acceptsDataLoss whether a store may leave that awaits a repair, or whose only copy of
   *     some commits is damaged
   * @throws io.varve.model.api.StoreException {@code STORE_UNAVAILABLE} if the store may not leave
   */
  public void run(StoreOpener opener, boolean acceptsDataLoss) {
    LogReplication localOnly =
        new LogReplication() {
          @Override
          public void beforeReplacingDamagedLog(long flushed) {
            requireRaftLog(flushed, acceptsDataLoss);
          }

          @Override
          public CommitLog over(CommitLog own) {
            return own;
          }
        };
    Revision toRestore = null;
    try (MvccStore store = opener.with(localOnly).open(MvccListener.NONE, null)) {
      Replica replica = store.replica();
      if (replica.position() != null) {
        requireTrusted(acceptsDataLoss);
        store.raiseFormat(StoreFormat.NEWEST); // as a single store has, and the log may need
        catchUp(replica);
        boolean isFlushed = flushUnlessDamaged(store);
        // Only the last member of a cluster knows that it has all commits, and only from its log.
        if (isFlushed && !(hasMembers() && isLastMember())) {
          toRestore = replica.applied();
        } else {
          replica.deletePosition();
        }
      }
    } catch (IOException e) {
      throw cannotRead(e);
    }
    if (toRestore != null) {
      log.warn(
          "The cluster may have had newer commits, so this store continues as a restored store,"
              + " with the new id {} and higher revisions",
          opener.restoreInPlace(toRestore));
    }
    if (Files.exists(directory)) {
      RaftDirectoryRemoval.run(directory);
    }
  }

  /** The log of a store that has diverged may have the entries of another history. */
  private boolean hasUsableRaftLog() {
    return hasMembers() && !DivergenceMarker.isRecordedIn(directory);
  }

  /** Refuses to replace a damaged commit log if no Raft log has the unflushed commits. */
  private void requireRaftLog(long flushed, boolean acceptsDataLoss) {
    if (hasUsableRaftLog()) {
      return;
    }
    String fact =
        "The commit log is damaged or missing, and no Raft log can replace it, so this store would continue at revision %s."
            .formatted(flushed);
    if (!acceptsDataLoss) {
      throw StoreErrors.unavailable(
          fact
              + " Use another node, or restore a backup with varve.restore. To give up the later"
              + " commits, set varve.recovery.accept-data-loss=true.");
    }
    log.warn("{} The later commits are given up.", fact);
  }

  private void catchUp(Replica replica) throws IOException {
    if (hasUsableRaftLog()) {
      IncomingParts parts = new IncomingParts();
      forEachEntry(entry -> ReplicatedStore.apply(parts.add(RaftEntry.of(entry), null), replica));
    }
    log.info(
        "The store leaves its cluster at revision {}. Its Raft log ends with index {} of term {}",
        replica.applied(),
        last.getIndex(),
        last.getTerm());
  }

  /**
   * Returns whether the flush has succeeded. A flush syncs the store's own log before it reads a
   * file, so the commits are safe either way.
   */
  private static boolean flushUnlessDamaged(MvccStore store) {
    try {
      var _ = store.flush();
      return true;
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
      log.warn(
          "The store leaves its cluster with a corrupt file, and will be read-only. Export its data"
              + " or restore a backup; do not repair it by hand, because it could then use"
              + " revisions of the cluster again. {}",
          StoreErrors.damage(e));
      return false;
    }
  }

  /**
   * Refuses a store that awaits a repair. Such a store may have the longest log, and would then
   * become the source of the next cluster.
   */
  private void requireTrusted(boolean acceptsDataLoss) throws IOException {
    String reason = Quarantine.recordedReason(directory);
    if (reason == null) {
      return;
    }
    if (!acceptsDataLoss) {
      throw StoreErrors.unavailable(
          "This store awaits a repair, so it cannot leave its cluster. "
              + reason
              + " Use another node, or restore a backup with varve.restore. To keep this store"
              + " although its data may be wrong, set varve.recovery.accept-data-loss=true.");
    }
    log.warn("This store leaves its cluster without a repair; its data may be wrong. {}", reason);
  }
}

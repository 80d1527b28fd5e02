package io.varve.cluster.replica;

import io.varve.cluster.raft.RaftEntry;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;

/** Gives the tests of whole clusters access to the internals of this package. */
public final class ReplicaTestAccess {
  public static final String SNAPSHOT_DIRECTORY = SnapshotTransfer.DIRECTORY;

  /** The directory of a snapshot that has arrived, in the data directory. */
  public static final String ARRIVED_DIRECTORY = SnapshotTransfer.READY;

  public static final String QUARANTINE_REFUSAL = Quarantine.REFUSAL;

  private ReplicaTestAccess() {}

  /** Applies an entry as if another node had proposed it. */
  public static void apply(ReplicatedStore store, TermIndex termIndex, RaftEntry entry) {
    store.apply(termIndex, entry, null);
  }

  public static void installSnapshot(ReplicatedStore store) {
    store.installSnapshot();
  }

  /** Deletes the snapshot that the store would send again for a minute. */
  public static void deleteSnapshot(ReplicatedStore store) {
    store.snapshots().withdraw();
  }

  /** Creates a snapshot as Ratis does for a member that is far behind. */
  public static List<FileInfo> createSnapshot(ReplicatedStore store) {
    return store.snapshots().at(store.position().flushed()).getFiles();
  }
}

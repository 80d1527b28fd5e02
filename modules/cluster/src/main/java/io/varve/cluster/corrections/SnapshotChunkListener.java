package io.varve.cluster.corrections;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;

/**
 * A {@code StateMachineStorage} that follows the transfer of a snapshot, so that it can sync the
 * received files. Ratis never syncs these files.
 */
public interface SnapshotChunkListener {
  /**
   * Is called just before Ratis gets a chunk, for one chunk at a time. Ratis may still refuse the
   * chunk.
   *
   * @throws IOException to fail the transfer
   */
  void beforeChunk(SnapshotChunkProto chunk) throws IOException;

  /** Whether a snapshot has arrived and is not installed yet. */
  boolean isReady();
}

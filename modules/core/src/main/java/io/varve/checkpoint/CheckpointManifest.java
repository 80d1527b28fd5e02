package io.varve.checkpoint;

import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.recovery.CheckpointDescriptor;
import java.time.Instant;

/**
 * The description of a checkpoint, stored in its file {@code manifest.json}.
 *
 * @param id the id of the checkpoint, which is also the name of its directory
 * @param descriptor the store, the revision and the format of its database
 * @param createdAt when the checkpoint was started
 * @param origin who asked for it
 * @param engineVersion version of the storage engine that wrote it
 * @param varveVersion version of Varve that wrote it
 * @param bytes total bytes of its database files
 * @param digest the digest of all keys and values at its revision
 */
public record CheckpointManifest(
    String id,
    CheckpointDescriptor descriptor,
    Instant createdAt,
    CheckpointOrigin origin,
    String engineVersion,
    String varveVersion,
    long bytes,
    StateDigest digest) {
  /** Returns the revision whose state the checkpoint contains. */
  public long revision() {
    return descriptor.revision().value();
  }

  /** Returns the id of the store that the checkpoint was taken of. */
  public String storeId() {
    return descriptor.storeId().text();
  }

  /** Returns the highest revision that the store may have given out. */
  public long ceiling() {
    return descriptor.ceiling().value();
  }
}

package io.varve.checkpoint;

import java.time.Instant;

/**
 * The description of a checkpoint, stored in its file {@code manifest.json}.
 *
 * @param id the id of the checkpoint, which is also the name of its directory
 * @param storeId the id of the store it was created from
 * @param revision the revision whose state it contains
 * @param ceiling the highest revision that the store may have given out
 * @param createdAt when the checkpoint was started
 * @param origin who asked for it
 * @param formatVersion version of the on-disk format
 * @param engineVersion version of the storage engine that wrote it
 * @param varveVersion version of Varve that wrote it
 * @param bytes total bytes of its database files
 * @param keys number of keys at its revision
 * @param contentSha256 hash over all keys and values at its revision
 */
public record CheckpointManifest(
    String id,
    String storeId,
    long revision,
    long ceiling,
    Instant createdAt,
    CheckpointOrigin origin,
    int formatVersion,
    String engineVersion,
    String varveVersion,
    long bytes,
    long keys,
    String contentSha256) {}

package io.varve.client.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Describes a checkpoint, which is a copy of the whole store at one revision. The revision, the
 * size and the creation time are null if the server cannot read the manifest of the checkpoint.
 *
 * @param id the id of the checkpoint, which is also the name of its directory
 * @param revision the revision whose state the checkpoint contains
 * @param bytes the size of the checkpoint's database files, in bytes
 * @param createdAt the time at which the server began to create the checkpoint
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record CheckpointInfo(
    String id,
    @Nullable Long revision,
    @Nullable Long bytes,
    @Nullable Instant createdAt,
    String json) {}

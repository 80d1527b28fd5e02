package io.varve.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A checkpoint: a copy of the whole store at one revision. The components that may be null are null
 * if its manifest cannot be read.
 *
 * @param id the id, which is also the name of its directory
 * @param revision the revision whose state it contains
 * @param bytes the size of its database files
 * @param createdAt when its creation began
 * @param json the server's whole response, with the members that have no component here
 */
public record CheckpointInfo(
    String id,
    @Nullable Long revision,
    @Nullable Long bytes,
    @Nullable Instant createdAt,
    String json) {}

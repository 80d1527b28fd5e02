package io.varve.checkpoint;

import org.jspecify.annotations.Nullable;

/** An existing checkpoint. It is corrupt if its manifest cannot be read, which is null then. */
public record Checkpoint(String id, @Nullable CheckpointManifest manifest) {}

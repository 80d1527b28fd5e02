package io.varve.checkpoint;

import org.jspecify.annotations.Nullable;

/**
 * An existing checkpoint. If the manifest cannot be read, the manifest is null and the checkpoint
 * counts as corrupt.
 */
public record Checkpoint(String id, @Nullable CheckpointManifest manifest) {}

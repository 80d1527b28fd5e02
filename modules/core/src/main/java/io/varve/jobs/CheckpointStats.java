package io.varve.jobs;

import io.varve.checkpoint.CheckpointManifest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Totals of the checkpoints created since the start.
 *
 * @param runs checkpoints that were created and, if asked for, found valid
 * @param failures attempts that failed
 * @param last the last checkpoint that was created, or null before the first
 * @param lastDuration time that the last attempt took
 * @param lastError what the last attempt threw, or null if it succeeded or the store was reopened
 *     since
 */
public record CheckpointStats(
    long runs,
    long failures,
    @Nullable CheckpointManifest last,
    Duration lastDuration,
    @Nullable String lastError) {}

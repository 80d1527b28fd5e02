package io.varve.checkpoint;

import java.time.Duration;
import java.util.List;

/**
 * The result of verifying a checkpoint.
 *
 * @param ok whether the checkpoint is unchanged since it was created
 * @param problems descriptions of the problems for an operator; empty if there are none
 * @param bytes total bytes of the checkpoint's files
 * @param keys number of keys at its revision; 0 if files are corrupt, since keys are not counted
 *     then
 * @param revision its revision; 0 if the manifest cannot be read
 */
public record CheckpointVerification(
    String id,
    boolean ok,
    List<String> problems,
    long files,
    long bytes,
    long keys,
    long revision,
    Duration took) {}

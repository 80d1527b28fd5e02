package io.varve.checkpoint;

/** Who asked for a checkpoint. */
public enum CheckpointOrigin {
  /** An operator has requested the checkpoint, which is retained until a request deletes it. */
  MANUAL,
  /**
   * The schedule has created the checkpoint. Only a limited number of scheduled checkpoints are
   * retained.
   */
  SCHEDULED
}

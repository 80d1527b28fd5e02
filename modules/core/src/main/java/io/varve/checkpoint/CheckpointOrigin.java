package io.varve.checkpoint;

/** Who asked for a checkpoint. */
public enum CheckpointOrigin {
  /** An operator; retained until it is deleted by request. */
  MANUAL,
  /** The timer; only a limited number of these are retained. */
  SCHEDULED
}

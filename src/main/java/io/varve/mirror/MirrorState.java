package io.varve.mirror;

/** The state of a mirror. */
public enum MirrorState {
  /** The mirror cannot reach its source or cannot write to this store, and is retrying. */
  CONNECTING,
  /** The mirror is copying differences from the source, so the range is incomplete. */
  COPYING,
  /** The mirror applies the commits of the source as they are made. */
  FOLLOWING,
  /** The mirror was paused by an operator, or by a restore of this store. */
  PAUSED,
  /** The mirror has met an error that only an operator can resolve. */
  BLOCKED,
  /** The mirror is not enabled in the settings. Its range stays read-only until detached. */
  DISABLED
}

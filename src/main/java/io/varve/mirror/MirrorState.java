package io.varve.mirror;

/** The state of a mirror. */
public enum MirrorState {
  /** It has no connection to its source, or cannot write here for now, and tries again. */
  CONNECTING,
  /** It compares the range with the source and writes what differs: the range is not whole. */
  COPYING,
  /** It applies the commits of the source as they are made. */
  FOLLOWING,
  /** It was paused by an operator, or by a restore of this store. */
  PAUSED,
  /** It has met an error that only an operator can resolve. */
  BLOCKED,
  /**
   * It is not enabled in the settings, or not any more; its range stays read-only until detached.
   */
  DISABLED
}

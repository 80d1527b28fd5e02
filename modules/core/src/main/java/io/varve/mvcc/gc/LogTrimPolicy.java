package io.varve.mvcc.gc;

/**
 * Which files of the log a prune removes. The newest one stays, so a prune with a rule of its own
 * begins another first.
 */
public enum LogTrimPolicy {
  /**
   * Files beyond the age or size in the settings. Those that a hold needs go only beyond the size.
   */
  BY_SETTINGS,

  /** All flushed files that no hold needs, except those of the last minutes, for watchers. */
  PRUNED,

  /** All flushed files. */
  FLUSHED
}

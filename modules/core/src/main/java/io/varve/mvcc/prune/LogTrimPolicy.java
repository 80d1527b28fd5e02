package io.varve.mvcc.prune;

/**
 * Selects the files of the log that a prune removes. The newest file is never removed, so a prune
 * with its own rule first starts a new file.
 */
public enum LogTrimPolicy {
  /**
   * Removes the files beyond the age or the size in the settings. Files that a hold needs are
   * removed only if the size is exceeded.
   */
  BY_SETTINGS,

  /**
   * Removes all flushed files that no hold needs, except the files of the last minutes, which are
   * kept for watchers.
   */
  PRUNED,

  /** Removes all flushed files. */
  FLUSHED,

  /** Removes no file. */
  NONE
}

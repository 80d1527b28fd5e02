package io.varve.mvcc.gc;

/** Which files of the log a prune removes. The newest one always stays. */
public enum LogTrimPolicy {
  /**
   * Files beyond the age or size in the settings. Those that prune has not looked at go only if
   * they are worth a scan of all keys. Those that a hold needs go only beyond the size.
   */
  BY_SETTINGS,

  /** All files that are done with: flushed, looked at by prune, and needed by no hold. */
  PRUNED,

  /**
   * All files that are done with, whatever holds need. Flushed ones that prune has not looked at go
   * too if they are worth a scan of all keys, which then finds the versions that their records
   * would have named.
   */
  FLUSHED
}

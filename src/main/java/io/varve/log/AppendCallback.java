package io.varve.log;

/**
 * The callback for a group of records, called once when the group is in the log or has failed. Must
 * return quickly and not throw.
 */
public interface AppendCallback {
  /** The group is part of the log; everything up to {@code durableUpTo} is on stable storage. */
  void done(long durableUpTo);

  /** The log has failed; whether the group is on disk is not known. */
  void failed(Throwable cause);
}

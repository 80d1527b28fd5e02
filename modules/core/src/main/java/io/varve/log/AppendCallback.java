package io.varve.log;

/**
 * The callback for a batch of records, called once when the batch is in the log or has failed. Must
 * return quickly and not throw.
 */
public interface AppendCallback {
  /** The batch is part of the log; everything up to {@code durableUpTo} is on stable storage. */
  void done(long durableUpTo);

  /** The log has failed; whether the batch is on disk is not known. */
  void failed(Throwable cause);
}

package io.varve.etcd.model;

/** The bytes that one call holds, of those that all requests may hold. Thread-safe. */
public interface Allocation extends AutoCloseable {
  /** Adds bytes. Returns false, and adds none, if they are not available or this is closed. */
  boolean tryAdd(long bytes);

  /** Counts these bytes toward the share of the caller with this id. */
  void chargeTo(String callerId);

  /** Gives back bytes that were added. */
  void remove(long bytes);

  /** Gives back all bytes. Idempotent. */
  @Override
  void close();
}

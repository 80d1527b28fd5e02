package io.varve.etcd.model;

/** The heap that one call has reserved from the budget that all requests share. Thread-safe. */
public interface Allocation extends AutoCloseable {
  /**
   * Reserves more bytes. Returns false, and reserves nothing, if the bytes are not available or
   * this allocation is closed.
   */
  boolean tryAdd(long bytes);

  /** Counts these bytes toward the share of the caller with this id. */
  void chargeTo(String callerId);

  /** Releases bytes that were reserved earlier. */
  void remove(long bytes);

  /** Releases all reserved bytes. Idempotent. */
  @Override
  void close();
}

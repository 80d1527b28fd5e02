package io.varve.storage;

/**
 * Ingests sorted data into a column family. Rows are written to files beside the store, and {@link
 * #commit()} makes all of them visible and durable at once. Must be closed; closing without a
 * commit leaves the store unchanged.
 */
public interface SstIngestion extends SortedRowWriter, AutoCloseable {
  /**
   * Returns the second part of this ingestion, for rows above all rows of this part. Another thread
   * can write the second part at the same time. Commit and close apply to both parts. Returns the
   * same object on every call.
   */
  SortedRowWriter rest();

  /** Bytes of keys and values added so far, including those of {@link #rest()}. */
  @Override
  long bytes();

  /**
   * Makes all rows visible in one step; they are durable when this returns. No rows may be added
   * afterwards. Throws IllegalArgumentException if a row of {@link #rest()} is not above all rows
   * of the first part.
   */
  void commit();

  @Override
  void close();
}

package io.varve.storage;

/** Accepts rows in ascending order of their keys. Used by one thread at a time. */
public interface SortedRowWriter {
  /** Adds a put. Throws IllegalArgumentException unless the key is above all keys added before. */
  void put(byte[] key, byte[] value);

  /**
   * Adds a delete. Throws IllegalArgumentException unless the key is above all keys added before.
   */
  void delete(byte[] key);

  /** Bytes of keys and values added here so far. */
  long bytes();
}

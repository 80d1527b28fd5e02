package io.varve.client.admin;

/**
 * Receives the progress of a download or an upload. The client never calls a listener from two
 * threads at once.
 */
@FunctionalInterface
public interface TransferListener {
  /** A listener that does nothing. */
  TransferListener NONE = (bytes, totalBytes) -> {};

  /**
   * Called after each block of data has been transferred. This method must return quickly, because
   * the transfer waits for it.
   *
   * @param bytes the number of bytes transferred so far
   * @param totalBytes the total size of the transfer in bytes, or -1 if the size is unknown
   */
  void transferred(long bytes, long totalBytes);
}

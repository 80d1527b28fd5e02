package io.varve.client;

/** Is told how far a download or an upload has come. It is called by one thread at a time. */
@FunctionalInterface
public interface TransferListener {
  /** A listener that does nothing. */
  TransferListener NONE = (bytes, totalBytes) -> {};

  /**
   * Is called after each part, and must return soon.
   *
   * @param bytes the bytes transferred so far
   * @param totalBytes the size of the transfer, or -1 if it is unknown
   */
  void transferred(long bytes, long totalBytes);
}

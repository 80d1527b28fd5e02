package io.varve.log.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a log. */
public interface LogFile extends Closeable {
  /** The size of the longest write that is not affected by an interrupt of the writing thread. */
  int MAX_UNINTERRUPTIBLE_BYTES = 1 << 16;

  long size() throws IOException;

  /**
   * Writes everything that is left in {@code source}; after a failure, any part of the bytes may
   * have been written. One thread at a time may write, also during a {@link #force}.
   */
  void write(ByteBuffer source, long position) throws IOException;

  /**
   * Reserves disk space for an empty file without writing it. Afterwards the file has {@code bytes}
   * zeros, which a {@link #force} makes durable.
   *
   * @return false if that is not possible here, or the disk is full; the size is then undefined,
   *     and at most {@code bytes}
   */
  default boolean allocate(long bytes) {
    return false;
  }

  /** Reads until {@code target} is full or the file ends. */
  void read(ByteBuffer target, long position) throws IOException;

  /**
   * Syncs the written bytes to stable storage, including the size of the file if the size is needed
   * to read those bytes.
   */
  void force() throws IOException;

  @Override
  void close() throws IOException;
}

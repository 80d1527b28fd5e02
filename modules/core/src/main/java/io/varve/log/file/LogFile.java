package io.varve.log.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a log. */
public interface LogFile extends Closeable {
  /** The longest write that an interrupt of its thread does not disturb. */
  int MAX_UNINTERRUPTIBLE_BYTES = 1 << 16;

  long size() throws IOException;

  /**
   * Writes everything that is left in {@code source}; a failure may leave any part of it. One
   * thread at a time may write, also during a {@link #force}.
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

  /** Fills {@code target} as far as the file goes. */
  void read(ByteBuffer target, long position) throws IOException;

  /**
   * Puts what was written on stable storage; the size of the file too if that is needed to read it.
   * An interrupt does not disturb it.
   */
  void force() throws IOException;

  @Override
  void close() throws IOException;
}

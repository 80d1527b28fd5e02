package io.varve.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A request body that one thread writes while another sends it. It holds a few blocks; the writer
 * waits while it is full.
 */
final class BodyPipe extends InputStream {
  /** The last block, which stays in the queue. */
  private static final byte[] END = {};

  private final BlockingQueue<byte[]> blocks = new LinkedBlockingQueue<>();

  /** A permit for each further block that may be added. */
  private final Semaphore capacity;

  private volatile boolean isAbandoned;

  /** The block that is being read, and the position in it. Only the reader uses them. */
  private byte[] block = END;

  private int position;

  BodyPipe(int maxBlocks) {
    this.capacity = new Semaphore(maxBlocks);
  }

  /**
   * Adds a block, which must not be empty and must not change any more. Waits while the pipe is
   * full.
   *
   * @return false if the body is no longer read
   * @throws TimeoutException if the reader has not taken a block in time
   */
  boolean put(byte[] added, Duration timeout) throws InterruptedException, TimeoutException {
    if (!capacity.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
      throw new TimeoutException("Nothing was read for " + timeout);
    }
    return !isAbandoned && blocks.add(added);
  }

  /** Marks the end of the body. */
  void end() {
    blocks.add(END);
  }

  /** Gives up the body, and releases a waiting writer. */
  void abandon() {
    isAbandoned = true;
    blocks.clear();
    end();
    capacity.release();
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (position == block.length) {
      block = take();
      position = 0;
    }
    if (block.length == 0) {
      return -1;
    }
    int count = Math.min(length, block.length - position);
    System.arraycopy(block, position, target, offset, count);
    position += count;
    return count;
  }

  /** Returns the next block; an empty one after the last. */
  private byte[] take() throws IOException {
    try {
      byte[] next = blocks.take();
      if (next.length == 0) {
        end(); // for the next read
      } else {
        capacity.release();
      }
      if (isAbandoned) {
        // An end would make the body look complete.
        throw new IOException("The request was aborted.");
      }
      return next;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The request was aborted.");
    }
  }

  @Override
  public void close() {
    abandon();
  }
}

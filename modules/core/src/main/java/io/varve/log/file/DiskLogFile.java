package io.varve.log.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A log file in the file system. If a thread is interrupted while it uses a channel, the channel is
 * closed for all threads. A file that is open for reading is therefore reopened after an interrupt.
 * Short writes, which any thread may perform, do not use the channel. Long writes and syncs are
 * left to the log's own threads.
 *
 * <p>Nothing is mapped into memory, because a thread that waits for the disk in a page fault cannot
 * reach a safepoint, so the next garbage collection would stop the whole JVM.
 */
final class DiskLogFile implements LogFile {
  private static final int MAX_REOPENINGS = 100;

  private static final int MAX_COPIED_BYTES = 128 << 10;

  private final Path path;

  /** A second handle of the file, for short writes; null if the file is open only for reading. */
  private final @Nullable RandomAccessFile writable;

  private byte[] scratch = new byte[0];

  /** The file pointer of {@link #writable}; -1 if it is not known. */
  private long pointer;

  private volatile FileChannel channel;

  // Guarded by this.
  private boolean isClosed;

  private DiskLogFile(Path path, FileChannel channel, @Nullable RandomAccessFile writable) {
    this.path = path;
    this.channel = channel;
    this.writable = writable;
  }

  static DiskLogFile openToRead(Path path) throws IOException {
    return new DiskLogFile(path, FileChannel.open(path, READ), null);
  }

  /** Opens a file for reading and writing, and creates it if it is missing. */
  static DiskLogFile open(Path path) throws IOException {
    FileChannel channel = FileChannel.open(path, CREATE, READ, WRITE);
    try {
      return new DiskLogFile(path, channel, new RandomAccessFile(path.toFile(), "rw"));
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public long size() throws IOException {
    return channel.size();
  }

  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    if (writable != null && source.remaining() <= MAX_UNINTERRUPTIBLE_BYTES) {
      writeUninterruptibly(writable, source, position);
      return;
    }
    long at = position;
    while (source.hasRemaining()) {
      int count = channel.write(nextPart(source), at);
      source.position(source.position() + count);
      at += count;
    }
  }

  private void writeUninterruptibly(RandomAccessFile file, ByteBuffer source, long position)
      throws IOException {
    int count = source.remaining();
    if (scratch.length < count) {
      scratch = new byte[count];
    }
    source.get(scratch, 0, count);
    if (pointer != position) {
      file.seek(position);
    }
    pointer = -1;
    file.write(scratch, 0, count);
    pointer = position + count;
  }

  @Override
  public boolean allocate(long bytes) {
    return Fallocate.allocate(path, bytes);
  }

  @Override
  public void read(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    for (int attempt = 0; ; attempt++) {
      FileChannel current = channel;
      try {
        readFully(current, target, position);
        return;
      } catch (ClosedByInterruptException e) {
        throw e; // this very thread was interrupted
      } catch (ClosedChannelException e) {
        if (writable != null || attempt == MAX_REOPENINGS) {
          throw e;
        }
        reopen(current, e);
        target.position(start);
      }
    }
  }

  private static void readFully(FileChannel channel, ByteBuffer target, long position)
      throws IOException {
    long at = position;
    while (target.hasRemaining()) {
      int count = channel.read(nextPart(target), at);
      if (count < 0) {
        return;
      }
      target.position(target.position() + count);
      at += count;
    }
  }

  /**
   * Returns the next part of a buffer to transfer. Parts are limited in size because the JDK copies
   * a heap buffer to a native buffer, which each thread then keeps.
   */
  private static ByteBuffer nextPart(ByteBuffer buffer) {
    int maxBytes = buffer.isDirect() ? Integer.MAX_VALUE : MAX_COPIED_BYTES;
    return buffer.slice(buffer.position(), Math.min(buffer.remaining(), maxBytes));
  }

  private synchronized void reopen(FileChannel failed, ClosedChannelException cause)
      throws IOException {
    if (isClosed) {
      throw cause;
    }
    if (channel.equals(failed)) { // otherwise another reader has opened it already
      channel = FileChannel.open(path, READ);
    }
  }

  @Override
  public void force() throws IOException {
    channel.force(false);
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    try (RandomAccessFile _ = writable) {
      channel.close();
    }
  }
}

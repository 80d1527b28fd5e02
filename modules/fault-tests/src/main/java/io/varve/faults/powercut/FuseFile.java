package io.varve.faults.powercut;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Shows a {@link VolatileDevice} as a file, so that a loop device can use it. A flush of the loop
 * device arrives as an fsync. The messages are those of {@code linux/fuse.h}, version 7.31.
 *
 * <p>The file ends with this process. Only other processes may use it, or a file system on it: a
 * thread that waits for the file cannot be killed, and would keep this process from ending.
 */
final class FuseFile {
  private static final int FORGET = 2;
  private static final int GETATTR = 3;
  private static final int SETATTR = 4;
  private static final int OPEN = 14;
  private static final int READ = 15;
  private static final int WRITE = 16;
  private static final int STATFS = 17;
  private static final int RELEASE = 18;
  private static final int FSYNC = 20;
  private static final int INIT = 26;
  private static final int INTERRUPT = 36;
  private static final int BATCH_FORGET = 42;

  private static final int OK = 0;
  private static final int EIO = 5;
  private static final int ENOSYS = 38;

  private static final int FUSE_BIG_WRITES = 1 << 5;
  private static final int FOPEN_DIRECT_IO = 1;
  private static final int REGULAR_FILE_MODE = 0x8180; // 0100600

  private static final int IN_HEADER_BYTES = 40;
  private static final int OUT_HEADER_BYTES = 16;
  private static final int WRITE_IN_BYTES = 40;
  private static final int MAX_DATA_BYTES = 128 << 10;
  private static final int BUFFER_BYTES = 2 * MAX_DATA_BYTES;

  private final VolatileDevice device;
  private final Runnable beforeFlush;
  private final AtomicInteger openCount = new AtomicInteger();

  /** Creates the file, and serves it in a thread of its own. */
  FuseFile(Path path, VolatileDevice device, Runnable beforeFlush) throws IOException {
    this.device = device;
    this.beforeFlush = beforeFlush;
    int descriptor = Libc.mountFuse(Files.createFile(path));
    Thread.ofPlatform().daemon().name("fuse").start(() -> serve(descriptor));
  }

  /** Returns whether a program or a loop device has the file open. */
  boolean isOpen() {
    return openCount.get() > 0;
  }

  private void serve(int descriptor) {
    MemorySegment in = Arena.global().allocate(BUFFER_BYTES);
    MemorySegment out = Arena.global().allocate(BUFFER_BYTES);
    while (Libc.read(descriptor, in) > 0) {
      ByteBuffer header = view(in);
      int opcode = header.getInt(4);
      if (opcode != FORGET && opcode != BATCH_FORGET && opcode != INTERRUPT) {
        ByteBuffer body = view(out.asSlice(OUT_HEADER_BYTES));
        int error = respond(opcode, view(in.asSlice(IN_HEADER_BYTES)), body);
        int length = OUT_HEADER_BYTES + (error == OK ? body.position() : 0);
        view(out).putInt(length).putInt(-error).putLong(header.getLong(8));
        var _ = Libc.write(descriptor, out.asSlice(0, length)); // fails if the caller has gone
      }
    }
  }

  private static ByteBuffer view(MemorySegment memory) {
    return memory.asByteBuffer().order(ByteOrder.nativeOrder());
  }

  /** Puts the body of the response into a buffer, and returns its error number. */
  private int respond(int opcode, ByteBuffer request, ByteBuffer response) {
    switch (opcode) {
      case READ -> {
        long offset = request.getLong(8);
        response.limit(Math.clamp(device.sizeBytes() - offset, 0, request.getInt(16)));
        return device.read(offset, response) ? OK : EIO;
      }
      case WRITE -> {
        int length = request.getInt(16);
        response.putInt(length).putInt(0);
        return device.write(request.getLong(8), request.slice(WRITE_IN_BYTES, length)) ? OK : EIO;
      }
      case FSYNC -> {
        beforeFlush.run();
        return device.flush() ? OK : EIO;
      }
      case OPEN -> {
        openCount.incrementAndGet();
        // Without direct I/O, a second page cache would lie below the loop device.
        response.putLong(0).putInt(FOPEN_DIRECT_IO).putInt(0);
      }
      case RELEASE -> openCount.decrementAndGet();
      case INIT -> putInit(response);
      case GETATTR, SETATTR -> putAttributes(response);
      case STATFS -> response.put(new byte[80]);
      default -> {
        return ENOSYS;
      }
    }
    return OK;
  }

  /** Puts a {@code fuse_init_out}: version, read-ahead, flags, default queues, longest write. */
  private static void putInit(ByteBuffer response) {
    response.putInt(7).putInt(31).putInt(0).putInt(FUSE_BIG_WRITES).putInt(0);
    response.putInt(MAX_DATA_BYTES).put(new byte[40]);
  }

  /** Puts a {@code fuse_attr_out}: validity, inode, size, blocks, times, mode, links, owner. */
  private void putAttributes(ByteBuffer response) {
    long sizeBytes = device.sizeBytes();
    response.putLong(Integer.MAX_VALUE).putLong(0);
    response.putLong(1).putLong(sizeBytes).putLong(sizeBytes / VolatileDevice.SECTOR_BYTES);
    response.put(new byte[36]).putInt(REGULAR_FILE_MODE).putInt(1).put(new byte[20]);
  }
}

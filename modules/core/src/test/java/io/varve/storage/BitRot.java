package io.varve.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/** Damages files in place, as a disk does: all hard links to a file see the change. */
public final class BitRot {

  private BitRot() {}

  /** Flips one bit of the byte at {@code position}; a second call undoes that. */
  public static void flipBit(Path file, long position) throws IOException {
    try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "rw")) {
      content.seek(position);
      int before = content.read();
      content.seek(position);
      content.write(before ^ 0x10);
    }
  }
}

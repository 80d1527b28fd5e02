package io.varve.web.http;

import java.io.IOException;
import java.io.InputStream;

/** A stream whose single-byte read calls the array read, so no read bypasses a subclass. */
public abstract class ArrayInputStream extends InputStream {
  @Override
  public abstract int read(byte[] target, int offset, int length) throws IOException;

  @Override
  public final int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /** Learns of each read. It may throw, so that the bytes reach nobody. */
  public interface Meter {
    void afterRead(int bytes, long totalBytes);
  }

  /** Returns a stream that reads {@code source}, and tells {@code meter}. */
  public static InputStream metered(InputStream source, Meter meter) {
    return new ArrayInputStream() {
      private long totalBytes;

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int count = source.read(target, offset, length);
        totalBytes += Math.max(0, count);
        meter.afterRead(Math.max(0, count), totalBytes);
        return count;
      }
    };
  }
}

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
}

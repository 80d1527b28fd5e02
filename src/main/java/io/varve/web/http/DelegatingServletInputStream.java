package io.varve.web.http;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import java.io.IOException;
import java.io.InputStream;

/** The body of a request, read from another stream. Blocks while there is nothing to read. */
public final class DelegatingServletInputStream extends ServletInputStream {
  private final InputStream stream;
  private boolean isFinished;

  public DelegatingServletInputStream(InputStream stream) {
    this.stream = stream;
  }

  @Override
  public int read() throws IOException {
    int one = stream.read();
    isFinished |= one < 0;
    return one;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    int some = stream.read(target, offset, length);
    isFinished |= some < 0;
    return some;
  }

  @Override
  public boolean isFinished() {
    return isFinished;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void setReadListener(ReadListener listener) {
    throw new IllegalStateException(
        "This request body supports only blocking reads, so it takes no ReadListener.");
  }
}

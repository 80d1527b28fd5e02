package io.varve.cli;

import io.varve.client.admin.TransferListener;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Locale;

/**
 * Shows the progress of a transfer in bytes on a terminal, with a bar if the total size is known.
 * Thread-safe.
 */
final class ByteProgress implements TransferListener, AutoCloseable {
  private static final long INTERVAL_NANOS = Duration.ofMillis(250).toNanos();
  private static final int BAR_WIDTH = 20;
  private static final double BYTES_PER_MB = 1e6;

  private final ShellEnvironment shell;
  private final String label;
  private long beginNanos;
  private long shownNanos;
  private long doneBytes;
  private long totalBytes = -1;

  /**
   * Creates the display and shows {@code label} immediately, because the first byte may take a
   * while.
   */
  ByteProgress(ShellEnvironment shell, String label) {
    this.shell = shell;
    this.label = label;
    print(label + " ...");
  }

  @Override
  public synchronized void transferred(long bytes, long total) {
    long now = System.nanoTime();
    if (doneBytes == 0) {
      beginNanos = now;
      shownNanos = now;
    }
    doneBytes = bytes;
    totalBytes = total;
    if (now - shownNanos >= INTERVAL_NANOS || bytes == total) {
      shownNanos = now;
      print(line());
    }
  }

  /** Adds {@code bytes} to the progress. {@code total} is -1 if the total size is unknown. */
  synchronized void add(long bytes, long total) {
    transferred(doneBytes + bytes, total);
  }

  /** Returns a stream that counts what is read from {@code source} into arrays. */
  InputStream counting(InputStream source, long total) {
    return new FilterInputStream(source) {
      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int read = super.read(target, offset, length);
        add(Math.max(0, read), total);
        return read;
      }
    };
  }

  private String line() {
    double done = doneBytes / BYTES_PER_MB;
    double rate = done / (Math.max(INTERVAL_NANOS, shownNanos - beginNanos) / 1e9);
    if (totalBytes <= 0) {
      return String.format(Locale.ROOT, "%s %,.1f MB, %,.1f MB/s", label, done, rate);
    }
    int filled = (int) (BAR_WIDTH * Math.min(doneBytes, totalBytes) / totalBytes);
    String bar = "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled);
    double total = totalBytes / BYTES_PER_MB;
    return String.format(
        Locale.ROOT, "%s [%s] %,.1f of %,.1f MB, %,.1f MB/s", label, bar, done, total, rate);
  }

  private void print(String line) {
    if (shell.showsProgress()) {
      shell.err().print('\r' + line + "  ");
      shell.err().flush();
    }
  }

  @Override
  public synchronized void close() {
    if (shell.showsProgress()) {
      print(doneBytes == 0 ? label + " ..." : line());
      shell.err().println();
    }
  }
}

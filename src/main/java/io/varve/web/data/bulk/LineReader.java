package io.varve.web.data.bulk;

import io.varve.model.LimitErrors;
import io.varve.model.api.ErrorCode;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Splits a body into lines, which end in LF or CR LF; the last line may end in neither. Holds one
 * line at a time, of a bounded length, however long the body is. Used by one thread.
 */
final class LineReader {
  static final int INITIAL_BYTES = 64 << 10;
  private static final int TERMINATOR_BYTES = 2;

  private final InputStream body;
  private final long announced;
  private final int maxBytes;

  /** Holds the current line and the bytes that were read after it. */
  private byte[] buffer = new byte[INITIAL_BYTES];

  /** The line: where it begins, and its length without the line end. */
  private int start;

  private int length;

  /** The start of the next line, and the end of the bytes that were read. */
  private int next;

  private int end;

  private long bytesRead;
  private long number;

  /**
   * @param announced the Content-Length of the body, or -1 if it is unknown
   * @param maxBytes the maximum length of a line
   */
  LineReader(InputStream body, long announced, long maxBytes) {
    this.body = body;
    this.announced = announced;
    this.maxBytes = (int) Math.min(maxBytes, Integer.MAX_VALUE - (1 << 10));
  }

  /** Waits for the first bytes of the body. A client that waits for 100 Continue gets it then. */
  void awaitFirst() throws IOException {
    var _ = fill(_ -> {}); // an empty buffer does not grow
  }

  /**
   * Moves to the next line; false after the last. Throws REQUEST_TOO_LARGE for a line over the
   * bound, and {@link IOException} where the body ends early.
   *
   * @param growth called with the heap bytes that a long line takes; may throw
   */
  boolean next(LongConsumer growth) throws IOException {
    start = next;
    int from = start;
    while (true) {
      int newline = find((byte) '\n', from);
      if (newline >= 0) {
        take(newline, newline + 1);
        return true;
      }
      if (end - start >= maxBytes + TERMINATOR_BYTES) {
        number++;
        throw tooLong(maxBytes + 1L); // or longer still: it has no end yet
      }
      from = end - start;
      if (!fill(growth)) {
        return takeLast();
      }
    }
  }

  /** Whether {@link #next} can return a line without reading more input. */
  boolean hasNext() {
    return find((byte) '\n', next) >= 0;
  }

  private boolean takeLast() throws EOFException {
    if (announced >= 0 && bytesRead < announced) {
      throw new EOFException("The body ended before its Content-Length.");
    }
    if (start == end) {
      length = 0;
      return false;
    }
    take(end, end);
    return true;
  }

  private void take(int lineEnd, int nextLine) {
    number++;
    next = nextLine;
    length = lineEnd - start;
    if (length > 0 && buffer[lineEnd - 1] == '\r') {
      length--;
    }
    if (length > maxBytes) {
      throw tooLong(length);
    }
  }

  private RuntimeException tooLong(long bytes) {
    return LimitErrors.tooLarge(ErrorCode.REQUEST_TOO_LARGE, "The line", "bytes", maxBytes, bytes);
  }

  private int find(byte wanted, int from) {
    for (int i = from; i < end; i++) {
      if (buffer[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  /** Moves the partial line to the buffer's front and reads more; false at the body's end. */
  private boolean fill(LongConsumer growth) throws IOException {
    System.arraycopy(buffer, start, buffer, 0, end - start);
    end -= start;
    start = 0;
    next = 0;
    if (end == buffer.length) {
      long larger = Math.min(2L * buffer.length, (long) maxBytes + TERMINATOR_BYTES);
      growth.accept(larger - buffer.length);
      buffer = Arrays.copyOf(buffer, (int) larger);
    }
    int read = body.read(buffer, end, buffer.length - end);
    if (read < 0) {
      return false;
    }
    end += read;
    bytesRead += read;
    return true;
  }

  /** Returns the number of the current line, or of the line that was too long, counted from 1. */
  long number() {
    return number;
  }

  int maxBytes() {
    return maxBytes;
  }

  /** Whether there is nothing but white space in the line. */
  boolean isBlank() {
    for (int i = start; i < start + length; i++) {
      if (buffer[i] != ' ' && buffer[i] != '\t' && buffer[i] != '\r') {
        return false;
      }
    }
    return true;
  }

  /** Returns the current line, without a copy. It is valid until the next call of {@link #next}. */
  Line line() {
    return new Line(buffer, start, length);
  }

  @SuppressWarnings("ArrayRecordComponent") // a view that is never compared
  record Line(byte[] bytes, int offset, int length) {}
}

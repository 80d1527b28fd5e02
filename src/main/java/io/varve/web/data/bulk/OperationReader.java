package io.varve.web.data.bulk;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.txn.ops.Operation;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits the body of a bulk load into frames, which are lines or binary entries. Holds one frame at
 * a time, of a bounded length, however long the body is. Used by one thread.
 */
abstract sealed class OperationReader permits LineReader, BinaryReader {
  static final int INITIAL_BYTES = 64 << 10;

  /** Holds the current frame and the bytes that were read after it. */
  byte[] buffer = new byte[INITIAL_BYTES];

  /** Where the current frame begins, where the next frame begins, and where the read bytes end. */
  int start;

  int next;
  int end;

  /** The number of the current frame, counted from 1. */
  long number;

  private final InputStream body;
  private final long announced;
  private long bytesRead;

  /**
   * @param announced the Content-Length of the body, or -1 if it is unknown
   */
  OperationReader(InputStream body, long announced) {
    this.body = body;
    this.announced = announced;
  }

  /**
   * Moves to the next frame; false after the last. Throws {@link StoreException} for a frame over
   * the bound, and {@link IOException} where the body ends early.
   *
   * @param growth called with the heap bytes that a long frame takes; may throw
   */
  abstract boolean next(LongConsumer growth) throws IOException;

  /** Whether {@link #next} can return a frame without reading more input. */
  abstract boolean hasNext();

  /** Decodes the current frame. Returns null for a frame without an operation. */
  abstract Operation.@Nullable KeyWrite operation(InstantSource clock) throws IOException;

  /** Returns {@code problem} with the position of the current frame. */
  StoreException locate(StoreException problem) {
    Map<String, Object> context = new LinkedHashMap<>(problem.context());
    context.put("line", number);
    return StoreErrors.error(problem.code(), problem.detail(), context);
  }

  /** Waits for the first bytes of the body. A client that waits for 100 Continue gets it then. */
  final void awaitFirst() throws IOException {
    var _ = fill(buffer.length, _ -> {}); // an empty buffer does not grow
  }

  /** Waits for the whole body, whose length must be announced and fit into the heap. */
  final void awaitAll() throws IOException {
    buffer = new byte[Math.max(INITIAL_BYTES, Math.toIntExact(announced + 1))];
    while (bytesRead < announced) {
      awaitFirst();
    }
  }

  /**
   * Moves the partial frame to the buffer's front and reads more; false at the body's end.
   *
   * @param maxBytes the length beyond which the buffer need not grow for this frame
   */
  final boolean fill(long maxBytes, LongConsumer growth) throws IOException {
    if (start > 0) {
      System.arraycopy(buffer, start, buffer, 0, end - start);
    }
    end -= start;
    start = 0;
    next = 0;
    if (end == buffer.length) {
      long larger = Math.min(2L * buffer.length, maxBytes);
      growth.accept(larger - buffer.length);
      buffer = Arrays.copyOf(buffer, (int) larger);
    }
    int read = body.read(buffer, end, buffer.length - end);
    if (read >= 0) {
      end += read;
      bytesRead += read;
    } else if (bytesRead < announced) {
      throw new EOFException("The body ended before its Content-Length.");
    }
    return read >= 0;
  }

  /** Returns the number of bytes of the body before the current frame. */
  final long offset() {
    return bytesRead - (end - start);
  }
}

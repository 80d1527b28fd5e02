package io.varve.web.json;

import io.varve.web.limits.ByteBudget;
import io.varve.web.request.ApiCall;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Writes JSON for a client without exceeding the byte budget. JSON may be six times as long as the
 * values in it, so it is buffered only if the budget allows that. Otherwise it is written straight
 * to the client. Used by one thread at a time.
 */
public final class BudgetedJsonWriter {
  /** The maximum size of the buffer, which is twice the size of a page. */
  private static final long MAX_BUFFER_BYTES = 8 << 20;

  /** A buffer of up to this size is not counted, just like the buffers of the connection. */
  private static final int STEP_BYTES = 32 << 10;

  /** Writes the JSON. May be called twice, and must leave the stream open. */
  public interface Content {
    /** Writes to {@code out}. Exceptions from {@code out} propagate to the caller. */
    void writeTo(OutputStream out) throws IOException;
  }

  private final Content content;
  private final @Nullable Buffer buffer;

  private BudgetedJsonWriter(Content content, @Nullable Buffer buffer) {
    this.content = content;
    this.buffer = buffer;
  }

  /**
   * Buffers {@code content} in {@code share} if the budget allows. This method does no I/O, so it
   * can run on a pool. The caller has added the keys and values in {@code content} to the share.
   */
  public static BudgetedJsonWriter of(ByteBudget.Share share, Content content) {
    Buffer buffer = new Buffer(share);
    try {
      write(content, buffer);
      return new BudgetedJsonWriter(content, buffer);
    } catch (IOException _) {
      buffer.release();
      return new BudgetedJsonWriter(content, null);
    }
  }

  /** Sends this as the whole body of a response. Throws as {@link #sendTo(OutputStream)}. */
  public void sendAsBody(ApiCall call, String contentType) throws IOException {
    sendTo(call.respond(contentType, buffer == null ? -1 : buffer.length));
  }

  /** Sends the JSON once, without a flush, and frees its buffer. Throws if the client is gone. */
  public void sendTo(OutputStream out) throws IOException {
    if (buffer == null) {
      sendInSteps(content, out);
      return;
    }
    try {
      if (buffer.length > STEP_BYTES) {
        sendInSteps(buffer::writeTo, out);
      } else {
        buffer.writeTo(out);
      }
    } finally {
      buffer.release();
    }
  }

  private static void sendInSteps(Content content, OutputStream out) throws IOException {
    var steps = new BufferedOutputStream(new Yielding(out), STEP_BYTES);
    write(content, steps);
    steps.flush();
  }

  private static void write(Content content, OutputStream out) throws IOException {
    try {
      content.writeTo(out);
    } catch (JacksonException e) {
      // The outermost one tells that the client is gone, which needs no stack trace in the log.
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof IOException failure) {
          throw failure;
        }
      }
      throw e;
    }
  }

  /** Lets other virtual threads have the carrier after each write; does not flush. */
  private static final class Yielding extends FilterOutputStream {
    Yielding(OutputStream out) {
      super(out);
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck") // for a virtual thread this is more than a hint
    public void write(byte[] bytes, int offset, int count) throws IOException {
      out.write(bytes, offset, count);
      Thread.yield();
    }

    @Override
    public void flush() {
      // The owner of the stream decides when.
    }
  }

  /** Buffers what is written, and fails when the byte budget is used up. */
  private static final class Buffer extends OutputStream {
    private final ByteBudget.Share share;
    private final List<byte[]> parts = new ArrayList<>();
    private long length;
    private long countedBytes;

    Buffer(ByteBudget.Share share) {
      this.share = share;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      length += count;
      if (length > STEP_BYTES) {
        if (length > MAX_BUFFER_BYTES || !share.addIfSpare(length - countedBytes)) {
          throw new IOException(
              "The byte budget cannot buffer " + length + " bytes; the response is streamed.");
        }
        countedBytes = length;
      }
      parts.add(Arrays.copyOfRange(bytes, offset, offset + count));
    }

    void writeTo(OutputStream out) throws IOException {
      for (byte[] part : parts) {
        out.write(part);
      }
    }

    void release() {
      parts.clear();
      share.resize(share.bytes() - countedBytes);
      countedBytes = 0;
    }
  }
}

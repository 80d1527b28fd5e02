package io.varve.web.watch;

import io.varve.model.StoreId;
import io.varve.web.json.BudgetedJsonWriter;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.limits.ByteBudget;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import tools.jackson.databind.ObjectWriter;

/**
 * Sends a watch as lines of JSON or as server-sent events. Throws {@link UncheckedIOException} if
 * the client has disconnected. Used by one thread.
 */
final class WatchOutput {
  /** How long a client waits before it connects again, unless it is told otherwise. */
  static final long RETRY_MS = 1_000;

  private final HttpServletResponse response;
  private final ObjectWriter writer;
  private final StoreId storeId;
  private final boolean isSse;
  private long flushedNanos;

  /**
   * Creates an output that has sent nothing yet.
   *
   * @param storeId a part of the ids of events
   * @param isSse whether to send server-sent events instead of lines
   */
  WatchOutput(HttpServletResponse response, ObjectWriter writer, StoreId storeId, boolean isSse) {
    this.response = response;
    this.writer = writer;
    this.storeId = storeId;
    this.isSse = isSse;
  }

  /** Whether this sends server-sent events, whose bytes differ from those of lines. */
  boolean isSse() {
    return isSse;
  }

  /** Sends the headers. */
  void start() {
    response.setContentType(
        isSse ? MediaType.TEXT_EVENT_STREAM_VALUE : MediaType.APPLICATION_NDJSON_VALUE);
    response.setHeader(NdjsonOutput.UNBUFFERED, "no");
    response.setHeader(HttpHeaders.CACHE_CONTROL, "no-store, no-transform");
    if (isSse) {
      write(("retry: " + RETRY_MS + "\n\n").getBytes(StandardCharsets.US_ASCII));
    }
    flush();
  }

  /** The bytes of a short line or event. */
  byte[] encode(WatchJson line) {
    var encoded = new ByteArrayOutputStream();
    unchecked(() -> encode(line, encoded));
    return encoded.toByteArray();
  }

  /** Encodes lines or events without any I/O. {@code share} must hold their keys and values. */
  BudgetedJsonWriter encode(List<? extends WatchJson> lines, ByteBudget.Share share) {
    return BudgetedJsonWriter.of(
        share,
        target -> {
          for (WatchJson line : lines) {
            encode(line, target);
          }
        });
  }

  private void encode(WatchJson line, OutputStream target) throws IOException {
    if (isSse) {
      StringBuilder head = new StringBuilder("event: ").append(line.event()).append('\n');
      if (line.resumeAt() != WatchJson.NOT_RESUMABLE) {
        head.append("id: ").append(storeId).append('-').append(line.resumeAt()).append('\n');
      }
      target.write(head.append("data: ").toString().getBytes(StandardCharsets.US_ASCII));
    }
    writer.writeValue(target, line);
    target.write((isSse ? "\n\n" : "\n").getBytes(StandardCharsets.US_ASCII));
  }

  void write(WatchJson line) {
    write(encode(line));
  }

  /** Adds encoded bytes. Blocks while the client does not read. */
  void write(byte[] encoded) {
    unchecked(() -> response.getOutputStream().write(encoded));
  }

  /** Adds encoded lines. Blocks while the client does not read. */
  void write(BudgetedJsonWriter lines) {
    unchecked(() -> lines.sendTo(response.getOutputStream()));
  }

  /** Sends the lines that were added. */
  void flush() {
    unchecked(response::flushBuffer);
    flushedNanos = System.nanoTime();
  }

  /** Returns how long ago something was last sent. */
  long quietNanos() {
    return System.nanoTime() - flushedNanos;
  }

  private interface Output {
    void run() throws IOException;
  }

  private static void unchecked(Output output) {
    try {
      output.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

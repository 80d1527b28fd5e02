package io.varve.web.json;

import io.varve.web.limits.ByteBudget;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import org.springframework.http.MediaType;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SequenceWriter;
import tools.jackson.databind.SerializationFeature;

/** A response of JSON values, one per line ({@code application/x-ndjson}). Used by one thread. */
public final class NdjsonOutput {
  /** Asks a proxy to pass on each line at once. */
  public static final String UNBUFFERED = "X-Accel-Buffering";

  private final HttpServletResponse response;
  private final OutputStream out;
  private final ObjectWriter writer;

  /** Sets the headers of {@code response}. {@code writer} must not flush or close its target. */
  public NdjsonOutput(HttpServletResponse response, ObjectWriter writer) throws IOException {
    response.setContentType(MediaType.APPLICATION_NDJSON_VALUE);
    response.setHeader(UNBUFFERED, "no");
    this.response = response;
    this.out = response.getOutputStream();
    this.writer = writer;
  }

  /** Adds a line. Throws if the client has disconnected. */
  public void line(Object value) throws IOException {
    try {
      writer.writeValue(out, value);
    } catch (JacksonIOException e) {
      throw e.getCause();
    }
    out.write('\n');
  }

  /**
   * The lines of {@code values}. Does not touch the response, so that a pool can serialize them.
   */
  public static BudgetedJsonWriter lines(
      ByteBudget.Share share, ObjectWriter writer, Collection<?> values) {
    ObjectWriter lines =
        writer.without(SerializationFeature.FLUSH_AFTER_WRITE_VALUE).withRootValueSeparator("\n");
    return BudgetedJsonWriter.of(
        share,
        out -> {
          try (SequenceWriter sequence = lines.writeValues(out)) {
            sequence.writeAll(values);
          }
          if (!values.isEmpty()) {
            out.write('\n');
          }
        });
  }

  /** Adds lines. Throws if the client has disconnected. */
  public void write(BudgetedJsonWriter lines) throws IOException {
    lines.sendTo(out);
  }

  /** Sends the lines so far, or just the headers if there are none. */
  public void flush() throws IOException {
    response.flushBuffer();
  }
}

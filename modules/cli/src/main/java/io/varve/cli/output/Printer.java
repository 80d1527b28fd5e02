package io.varve.cli.output;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints results in the chosen form. */
public final class Printer {
  /** How results are written. */
  public enum Format {
    TEXT,
    JSON,
    NDJSON;

    /** The name as typed on the command line. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final OutputStream out;
  private final Format form;

  public Printer(OutputStream out, Format form) {
    this.out = new BufferedOutputStream(out, 1 << 16);
    this.form = form;
  }

  public boolean isText() {
    return form == Format.TEXT;
  }

  /** Prints these bytes and nothing else. */
  public void raw(byte[] bytes) {
    try {
      out.write(bytes);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void one(CommandOutput result) {
    String text = isText() ? result.text() : result.json().toString();
    raw(text.isEmpty() ? new byte[0] : encode(text + '\n'));
  }

  /**
   * Prints results as they come, as an array in JSON, and closes the stream.
   *
   * @return the number of results
   */
  public long all(Stream<CommandOutput> results) {
    long count = 0;
    try (results) {
      write(form == Format.JSON ? "[" : "");
      for (Iterator<CommandOutput> each = results.iterator(); each.hasNext(); count++) {
        CommandOutput next = each.next();
        switch (form) {
          case TEXT -> write(next.text() + '\n');
          case JSON -> write((count == 0 ? "\n" : ",\n") + next.json());
          case NDJSON -> write(next.json() + "\n");
        }
      }
      write(form == Format.JSON ? "\n]\n" : "");
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return count;
  }

  private void write(String text) throws IOException {
    out.write(encode(text));
  }

  private static byte[] encode(String text) {
    return KeyEscaping.forTerminal(text).getBytes(StandardCharsets.UTF_8);
  }
}

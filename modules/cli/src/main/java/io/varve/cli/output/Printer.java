package io.varve.cli.output;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Prints results in the chosen form. */
public final class Printer {
  /** How results are written. */
  public enum Format {
    /** One line for each result, with tabs between columns; the default in a pipe. */
    TEXT,
    /** With headers, aligned columns and units; the default on a terminal. */
    PRETTY,
    JSON,
    NDJSON;

    /** The name as typed on the command line. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The number of table rows that are aligned and printed together. */
  private static final int ALIGNED_ROWS = 1_000;

  private final OutputStream out;
  private final Format form;

  public Printer(OutputStream out, Format form) {
    this.out = new BufferedOutputStream(out, 1 << 16);
    this.form = form;
  }

  public boolean isText() {
    return form == Format.TEXT || isPretty();
  }

  public boolean isPretty() {
    return form == Format.PRETTY;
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
    String text =
        isPretty() ? result.pretty().get() : isText() ? result.text() : result.json().toString();
    raw(text.isEmpty() ? new byte[0] : encode(text + '\n'));
  }

  /**
   * Prints results as they arrive, and closes the stream. In the JSON format, the results form an
   * array.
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
          case PRETTY -> write(next.pretty().get() + '\n');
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

  /**
   * Prints results like {@link #all}, except that the pretty format shows them as a table. The
   * first line of each result contains the cells of its row, separated by tabs. If there are no
   * results, the header is not printed.
   */
  public long table(List<String> header, Stream<CommandOutput> results) {
    if (!isPretty()) {
      return all(results);
    }
    long count = 0;
    try (results) {
      Table table = new Table().row(header.toArray(String[]::new));
      for (Iterator<CommandOutput> each = results.iterator(); each.hasNext(); ) {
        table.add(each.next().pretty().get());
        if (++count % ALIGNED_ROWS == 0 || !each.hasNext()) {
          raw(encode(table.drain() + '\n'));
        }
      }
    }
    return count;
  }

  /**
   * Prints JSON objects, which the pretty format shows as a table of the fields in {@code columns}.
   */
  public long elements(List<String> columns, Stream<? extends JsonNode> objects) {
    return table(
        CommandOutput.header(columns), objects.map(json -> CommandOutput.element(json, columns)));
  }

  private void write(String text) throws IOException {
    out.write(encode(text));
  }

  private static byte[] encode(String text) {
    return KeyEscaping.forTerminal(text).getBytes(StandardCharsets.UTF_8);
  }
}

package io.varve.cli.formats;

import java.io.IOException;
import java.io.PushbackReader;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads and writes comma-separated values as described in RFC 4180. */
final class CsvRows {
  private static final int END = -1;
  private static final int BYTE_ORDER_MARK = 0xFEFF;

  private final PushbackReader reader;

  /** Creates a reader that skips a byte-order mark. */
  CsvRows(Reader reader) throws IOException {
    this.reader = new PushbackReader(reader);
    int first = reader.read();
    if (first != BYTE_ORDER_MARK && first != END) {
      this.reader.unread(first);
    }
  }

  static String write(List<String> cells) {
    return cells.stream().map(CsvRows::quoted).collect(Collectors.joining(",", "", "\n"));
  }

  private static String quoted(String cell) {
    boolean isPlain = cell.chars().noneMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
    return isPlain ? cell : '"' + cell.replace("\"", "\"\"") + '"';
  }

  /** The cells of the next row, or null at the end. */
  @Nullable List<String> next() throws IOException {
    int first = reader.read();
    if (first == END) {
      return null;
    }
    reader.unread(first);
    List<String> cells = new ArrayList<>();
    int end;
    do {
      StringBuilder cell = new StringBuilder();
      end = readCell(cell);
      cells.add(cell.toString());
    } while (end == ',');
    return cells;
  }

  /** Reads a cell, and returns the character that ended it. */
  private int readCell(StringBuilder cell) throws IOException {
    int next = reader.read();
    if (next == '"') {
      readQuoted(cell);
      next = reader.read();
    } else {
      while (next != ',' && next != '\n' && next != '\r' && next != END) {
        cell.append((char) next);
        next = reader.read();
      }
    }
    if (next == '\r') {
      next = reader.read();
      if (next != '\n' && next != END) {
        throw new IllegalArgumentException("A cell with a carriage return must be in quotes.");
      }
    }
    if (next != ',' && next != '\n' && next != END) {
      throw new IllegalArgumentException("A cell has characters after its closing quote.");
    }
    return next;
  }

  private void readQuoted(StringBuilder cell) throws IOException {
    while (true) {
      int next = reader.read();
      if (next == END) {
        throw new IllegalArgumentException("The file ends inside a quoted cell.");
      } else if (next != '"') {
        cell.append((char) next);
      } else {
        int after = reader.read();
        if (after != '"') {
          if (after != END) {
            reader.unread(after);
          }
          return;
        }
        cell.append('"');
      }
    }
  }
}

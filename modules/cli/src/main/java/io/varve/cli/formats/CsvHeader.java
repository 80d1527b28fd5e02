package io.varve.cli.formats;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The line of a CSV file that names the columns. It also shows how the file separates its cells.
 *
 * @param columns the {@link #normalized} names, which are empty for columns without a name
 * @param isPadded whether a space follows the separator, so that spaces around cells are no text
 * @param line its number, from 1
 */
record CsvHeader(List<String> columns, char separator, boolean isPadded, int line) {
  static final String KEY = "key";
  static final String VALUE = "value";
  static final String CONTENT_TYPE = "contenttype";
  static final String EXPIRES_AT = "expiresat";

  private static final Set<String> KNOWN = Set.of(KEY, VALUE, CONTENT_TYPE, EXPIRES_AT);
  private static final String RULE =
      " must name each column once: key, value, and optionally contentType and expiresAt.";
  private static final int MAX_LINE = 20;

  /** Reads up to the end of the header, which a title may precede. */
  static CsvHeader find(BufferedReader in) throws IOException {
    List<String> above = new ArrayList<>();
    for (int line = 1; line <= MAX_LINE; line++) {
      String text = in.readLine();
      if (text == null) {
        break;
      }
      for (char separator : new char[] {',', ';', '\t'}) {
        List<String> names =
            Stream.of(text.split(String.valueOf(separator), -1))
                .map(CsvHeader::normalized)
                .toList();
        if (names.contains(KEY) && names.contains(VALUE)) {
          requireKnown(names, line);
          requireTitles(above, names, separator);
          return new CsvHeader(names, separator, text.contains(separator + " "), line);
        }
      }
      above.add(text);
    }
    throw new IllegalArgumentException(
        "The input has no header. Its first line"
            + RULE
            + " Separate them with commas, semicolons or tabs.");
  }

  /** A sheet that was sorted together with its header has entries above it. */
  private static void requireTitles(List<String> lines, List<String> names, char separator) {
    for (int i = 0; i < lines.size(); i++) {
      String[] cells = lines.get(i).split(String.valueOf(separator), -1);
      if (cells.length >= names.size()
          && !cells[names.indexOf(KEY)].isBlank()
          && !cells[names.indexOf(VALUE)].isBlank()) {
        throw new IllegalArgumentException(
            "Line %s lies above the header, but looks like an entry. Move or remove it."
                .formatted(i + 1));
      }
    }
  }

  /** Makes {@code "Content type"} equal to {@code contentType}. */
  private static String normalized(String name) {
    return name.replaceAll("[\\h\"_-]", "").toLowerCase(Locale.ROOT);
  }

  /** A column that was dropped could have been meant to count, as {@code ttl} would. */
  private static void requireKnown(List<String> names, int line) {
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (!name.isEmpty() && (!KNOWN.contains(name) || names.indexOf(name) < i)) {
        throw new IllegalArgumentException(
            "Column " + (i + 1) + " is unknown or repeated. Line " + line + RULE);
      }
    }
  }

  /** Throws unless each cell of the row that begins in line {@code at} has its column. */
  void requireFit(List<String> row, long at) {
    if (row.size() != columns.size()) {
      throw new IllegalArgumentException(
          "The row at line %s has %s cells, but the header has %s.%s"
              .formatted(
                  at,
                  row.size(),
                  columns.size(),
                  row.size() < columns.size()
                      ? ""
                      : " Put a cell with the separator into quotes."));
    }
    if (cell(row, KEY).equalsIgnoreCase(KEY)
        && row.stream().map(CsvHeader::normalized).toList().equals(columns)) {
      throw new IllegalArgumentException(
          "The row at line %s repeats the header. Remove it.".formatted(at));
    }
    for (int i = 0; i < row.size(); i++) {
      if (columns.get(i).isEmpty() && !row.get(i).isEmpty()) {
        throw new IllegalArgumentException(
            "The row at line %s has text in column %s, which has no name.".formatted(at, i + 1));
      }
    }
  }

  /** Returns a cell of a row; empty if the file lacks that column. */
  String cell(List<String> row, String column) {
    int index = columns.indexOf(column);
    return index < 0 ? "" : row.get(index);
  }
}

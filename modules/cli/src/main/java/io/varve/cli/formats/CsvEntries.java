package io.varve.cli.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVException;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes entries as CSV (RFC 4180). A file has a header, a row for each entry, and
 * finally the end mark, which is a row without a key.
 */
final class CsvEntries implements EntrySource {
  private static final String KEY = "key";
  private static final String VALUE = "value";
  private static final String CONTENT_TYPE = "contentType";
  private static final String EXPIRES_AT = "expiresAt";
  private static final List<String> COLUMNS = List.of(KEY, VALUE, CONTENT_TYPE, EXPIRES_AT);
  private static final Pattern MARK = Pattern.compile("done: (\\d{1,18}) entries");
  private static final List<String> BLANK = List.of("");

  private final CSVParser parser;
  private final Iterator<CSVRecord> rows;
  private final List<String> columns;
  private final EndMarkValidator mark;

  /** Reads the header, which may follow a byte-order mark. */
  CsvEntries(InputStream in, EndMarkValidator mark) throws IOException {
    InputStream text = BOMInputStream.builder().setInputStream(in).get();
    this.parser = CSVFormat.RFC4180.parse(new InputStreamReader(text, UTF_8.newDecoder()));
    this.rows = parser.iterator();
    this.mark = mark;
    List<String> names = nextRow();
    if (names == null
        || !COLUMNS.containsAll(names)
        || !names.containsAll(List.of(KEY, VALUE))
        || Set.copyOf(names).size() != names.size()) {
      throw new IllegalArgumentException(
          "The first line must name each column once: key, value, and optionally contentType and"
              + " expiresAt.");
    }
    this.columns = names;
  }

  static String header() {
    return line(COLUMNS.toArray());
  }

  static String row(VarveEntry entry) {
    return line(
        KeyEscaping.write(entry.key().bytes()),
        KeyEscaping.write(entry.value().bytes()),
        entry.value().declaredContentType().map(CsvEntries::typeCell).orElse(""),
        entry.value().expiresAt().map(Instant::toString).orElse(""));
  }

  /**
   * Returns the cell for a content type. An empty content type is encoded as base64, because an
   * empty cell means that the value has no content type.
   */
  private static String typeCell(String type) {
    byte[] bytes = type.getBytes(UTF_8);
    return type.isEmpty() ? KeyEscaping.base64(bytes) : KeyEscaping.write(bytes);
  }

  static String endMark(long entries) {
    // Commons CSV would put an empty string into quotes at the start of a row.
    return line(null, "done: " + entries + " entries", "", "");
  }

  private static String line(@Nullable Object... cells) {
    return CSVFormat.RFC4180.format(cells) + '\n';
  }

  @Override
  public VarveOperation.@Nullable Put next() throws IOException {
    for (List<String> row = nextRow(); row != null; row = nextRow()) {
      if (row.equals(BLANK)) {
        continue;
      }
      if (row.size() != columns.size()) {
        throw new IllegalArgumentException(
            "The row has " + row.size() + " cells, but the header has " + columns.size() + '.');
      }
      Matcher end = MARK.matcher(cell(row, VALUE));
      if (!cell(row, KEY).isEmpty() || !end.matches()) {
        mark.onEntry();
        return entry(row);
      }
      mark.onMark(Long.parseLong(end.group(1)));
    }
    mark.onEnd();
    return null;
  }

  /** Returns the cells of the next row, or null at the end of the input. */
  private @Nullable List<String> nextRow() throws IOException {
    long line = parser.getCurrentLineNumber() + 1;
    try {
      return rows.hasNext() ? rows.next().toList() : null;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof CharacterCodingException) {
        throw new IllegalArgumentException(
            "The file is not in UTF-8. Convert it, for instance with iconv.", e);
      }
      if (e.getCause() instanceof CSVException) {
        throw new IllegalArgumentException(
            "The row at line "
                + line
                + " has a cell with no closing quote, or with characters after its closing quote.",
            e);
      }
      throw e.getCause();
    }
  }

  private VarveOperation.Put entry(List<String> row) {
    String type = cell(row, CONTENT_TYPE);
    String expiresAt = cell(row, EXPIRES_AT);
    return EntrySource.put(
        KeyEscaping.read(cell(row, KEY)),
        KeyEscaping.read(cell(row, VALUE)),
        type.isEmpty() ? null : new String(KeyEscaping.read(type), UTF_8),
        expiresAt.isEmpty() ? null : expiresAt);
  }

  private String cell(List<String> row, String column) {
    int index = columns.indexOf(column);
    return index < 0 ? "" : row.get(index);
  }
}

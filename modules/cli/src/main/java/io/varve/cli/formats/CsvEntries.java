package io.varve.cli.formats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes entries as CSV. A file has a header, a row for each entry, and finally the end
 * mark, which is a row without a key.
 */
final class CsvEntries implements EntrySource {
  private static final String KEY = "key";
  private static final String VALUE = "value";
  private static final String CONTENT_TYPE = "contentType";
  private static final String EXPIRES_AT = "expiresAt";
  private static final List<String> COLUMNS = List.of(KEY, VALUE, CONTENT_TYPE, EXPIRES_AT);
  private static final Pattern MARK = Pattern.compile("done: (\\d{1,18}) entries");
  private static final List<String> BLANK = List.of("");

  private final CsvRows rows;
  private final List<String> columns;
  private final EndMarkValidator mark;

  /** Reads the header. */
  CsvEntries(InputStream in, EndMarkValidator mark) throws IOException {
    this.rows = new CsvRows(new BufferedReader(new InputStreamReader(in, UTF_8.newDecoder())));
    this.mark = mark;
    List<String> names = rows.next();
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
    return CsvRows.write(COLUMNS);
  }

  static String row(VarveEntry entry) {
    return CsvRows.write(
        List.of(
            KeyEscaping.write(entry.key().bytes()),
            KeyEscaping.write(entry.value().bytes()),
            entry.value().declaredContentType().map(CsvEntries::typeCell).orElse(""),
            entry.value().expiresAt().map(Instant::toString).orElse("")));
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
    return CsvRows.write(List.of("", "done: " + entries + " entries", "", ""));
  }

  @Override
  public VarveOperation.@Nullable Put next() throws IOException {
    for (List<String> row = rows.next(); row != null; row = rows.next()) {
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

package io.varve.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.commons.csv.CSVFormat;
import org.jspecify.annotations.Nullable;

/** Rows of named cells, as text or as CSV. A cell with NaN is empty. */
public record Table(List<Map<String, Object>> rows) {

  public Table() {
    this(new ArrayList<>());
  }

  /** Adds cells to each row. */
  public Table with(Function<Map<String, Object>, Map<String, ?>> cells) {
    rows.forEach(row -> row.putAll(cells.apply(row)));
    return this;
  }

  private List<String> columns() {
    return rows.stream().flatMap(row -> row.keySet().stream()).distinct().toList();
  }

  private static boolean isEmpty(@Nullable Object cell) {
    return cell == null || cell.equals(Double.NaN);
  }

  /** Prints the table as Markdown with aligned columns, and without the empty ones. */
  public void print() {
    String[] lines = new String[rows.size() + 2];
    Arrays.fill(lines, "|");
    for (String column : columns()) {
      if (rows.stream().allMatch(row -> isEmpty(row.get(column)))) {
        continue;
      }
      List<String> cells =
          Stream.concat(Stream.of(column, "--:"), rows.stream().map(row -> text(row.get(column))))
              .toList();
      int width = cells.stream().mapToInt(String::length).max().orElseThrow();
      Arrays.setAll(lines, i -> lines[i] + (" %" + width + "s |").formatted(cells.get(i)));
    }
    System.out.printf("%n%s%n", String.join(System.lineSeparator(), lines));
  }

  static String text(@Nullable Object cell) {
    if (cell instanceof Double number && !number.isNaN()) {
      return String.format(
          Locale.ROOT, number < 100 && number != Math.rint(number) ? "%.2f" : "%,.0f", number);
    }
    return isEmpty(cell) ? "" : cell.toString();
  }

  /** Appends the rows to a file, after the header if it is new. Throws if it has other columns. */
  public void appendTo(Path csv) throws IOException {
    List<String> columns = columns();
    String header = CSVFormat.RFC4180.format(columns.toArray());
    List<String> lines = new ArrayList<>();
    if (!Files.exists(csv) || Files.size(csv) == 0) {
      lines.add(header);
    } else if (!Files.readAllLines(csv).getFirst().equals(header)) {
      throw new IOException(csv + " has other columns; name another file.");
    }
    for (Map<String, Object> row : rows) {
      lines.add(
          CSVFormat.RFC4180.format(columns.stream().map(row::get).map(Table::field).toArray()));
    }
    Files.write(csv, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private static String field(@Nullable Object cell) {
    return cell instanceof Double number && !number.isNaN()
        ? String.format(Locale.ROOT, "%.4f", number)
        : text(cell);
  }
}

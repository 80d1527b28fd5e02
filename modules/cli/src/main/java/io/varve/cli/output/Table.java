package io.varve.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/** Rows of text in aligned columns. */
final class Table {
  /**
   * The maximum width of a column. A longer cell shifts the rest of its own row instead of widening
   * the column.
   */
  private static final int MAX_WIDTH = 60;

  private record Row(List<String> cells, String linesBelow) {}

  private final List<Row> rows = new ArrayList<>();
  private final List<Integer> widths = new ArrayList<>();

  Table row(String... cells) {
    return add(new Row(List.of(cells), ""));
  }

  /**
   * Adds a row whose first line has the cells, separated by tabs. Further lines stay as they are.
   */
  Table add(String lines) {
    int end = lines.contains("\n") ? lines.indexOf('\n') : lines.length();
    return add(new Row(List.of(lines.substring(0, end).split("\t", -1)), lines.substring(end)));
  }

  private Table add(Row row) {
    rows.add(row);
    for (int i = 0; i < row.cells().size(); i++) {
      if (i == widths.size()) {
        widths.add(0);
      }
      int width = row.cells().get(i).length();
      widths.set(i, Math.max(widths.get(i), width > MAX_WIDTH ? 0 : width));
    }
    return this;
  }

  /**
   * Returns the rows added so far as text, and removes them. The columns of later rows are at least
   * as wide as the current columns.
   */
  String drain() {
    String text = toString();
    rows.clear();
    return text;
  }

  @Override
  public String toString() {
    StringJoiner lines = new StringJoiner("\n");
    for (Row row : rows) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < row.cells().size(); i++) {
        String cell = row.cells().get(i);
        line.append(cell).repeat(' ', Math.max(0, widths.get(i) - cell.length()) + 2);
      }
      lines.add(line.toString().stripTrailing() + row.linesBelow());
    }
    return lines.toString();
  }
}

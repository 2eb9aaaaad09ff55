package dev.verdigris.cli.sql;

import java.util.ArrayList;
import java.util.List;

/// Lays out rows in columns that fit the terminal. Every truncation is marked, so that a truncated
/// cell cannot be mistaken for a different value.
///
/// @param lines the header followed by the rows
/// @param shownColumns the number of columns that fit
public record TableLayout(List<String> lines, int shownColumns) {
  /// The number of spaces between columns.
  private static final int GAP = 2;

  /// Columns are omitted rather than truncated below this width.
  private static final int COLUMN_WIDTH_MIN = 6;

  /// @param table the header followed by the rows; all cells must contain only printable text
  /// @param width the terminal width
  public static TableLayout of(List<List<String>> table, int width) {
    int[] widths = widths(table);
    int shown = widths.length;
    while (shown > 1
        && sum(widths, shown, COLUMN_WIDTH_MIN) > availableWidth(widths, shown, width)) {
      shown--;
    }
    int columnMax = 1;
    while (columnMax < width
        && sum(widths, shown, columnMax + 1) <= availableWidth(widths, shown, width)) {
      columnMax++;
    }
    var lines = new ArrayList<String>();
    for (List<String> row : table) {
      lines.add(line(row, widths, shown, columnMax));
    }
    return new TableLayout(lines, shown);
  }

  private static int[] widths(List<List<String>> table) {
    var widths = new int[table.getFirst().size()];
    for (List<String> row : table) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], TerminalText.width(row.get(i)));
      }
    }
    return widths;
  }

  /// Returns the total width of the first `shown` columns if each is limited to `max`.
  private static int sum(int[] widths, int shown, int max) {
    int sum = 0;
    for (int i = 0; i < shown; i++) {
      sum += Math.min(widths[i], max);
    }
    return sum;
  }

  /// Returns the width available to `shown` columns after subtracting the gaps and the marker for
  /// omitted columns.
  private static int availableWidth(int[] widths, int shown, int width) {
    return width - GAP * (shown - 1) - (shown < widths.length ? GAP + 1 : 0);
  }

  private static String line(List<String> row, int[] widths, int shown, int columnMax) {
    var line = new StringBuilder();
    for (int i = 0; i < shown; i++) {
      int column = Math.min(widths[i], columnMax);
      String cell = TerminalText.truncate(row.get(i), column);
      line.append(cell).repeat(' ', column - TerminalText.width(cell) + GAP);
    }
    return shown < widths.length
        ? line.append(TerminalText.ELLIPSIS).toString()
        : line.toString().stripTrailing();
  }
}

package dev.verdigris.cli.sql;

import java.util.ArrayList;
import java.util.List;

/// Lays rows out in columns that fit a terminal. What does not fit is cut, and each cut is marked:
/// a cell never looks like another value.
///
/// @param lines the names of the columns, then the rows
/// @param shownColumns how many of the columns there was room for
public record TableLayout(List<String> lines, int shownColumns) {
  /// Blanks between columns.
  private static final int GAP = 2;

  /// A column is cut to no less while there are others that could be left out.
  private static final int COLUMN_WIDTH_MIN = 6;

  /// @param table the names of the columns, then the rows, visible text in all cells
  /// @param width of the terminal
  public static TableLayout of(List<List<String>> table, int width) {
    int[] widths = widths(table);
    int shown = widths.length;
    while (shown > 1 && sum(widths, shown, COLUMN_WIDTH_MIN) > room(widths, shown, width)) {
      shown--;
    }
    int columnMax = 1;
    while (columnMax < width && sum(widths, shown, columnMax + 1) <= room(widths, shown, width)) {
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

  /// What `shown` columns take if none is wider than `max`.
  private static int sum(int[] widths, int shown, int max) {
    int sum = 0;
    for (int i = 0; i < shown; i++) {
      sum += Math.min(widths[i], max);
    }
    return sum;
  }

  /// What is left for the cells of `shown` columns, beside the gaps and the mark for the others.
  private static int room(int[] widths, int shown, int width) {
    return width - GAP * (shown - 1) - (shown < widths.length ? GAP + 1 : 0);
  }

  private static String line(List<String> row, int[] widths, int shown, int columnMax) {
    var line = new StringBuilder();
    for (int i = 0; i < shown; i++) {
      int column = Math.min(widths[i], columnMax);
      String cell = TerminalText.cut(row.get(i), column);
      line.append(cell).repeat(' ', column - TerminalText.width(cell) + GAP);
    }
    return shown < widths.length
        ? line.append(TerminalText.CUT).toString()
        : line.toString().stripTrailing();
  }
}

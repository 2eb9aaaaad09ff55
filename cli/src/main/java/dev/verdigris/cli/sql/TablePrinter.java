package dev.verdigris.cli.sql;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints rows as aligned columns with a header. Each value is shown in full on one line.
///
/// The column widths are computed from the first rows. A wider value in a later row overflows its
/// column.
final class TablePrinter implements RowPrinter {
  private static final int ROWS_MEASURED_MAX = 1000;
  private static final int CHARS_MEASURED_MAX = 1 << 20;
  private static final String GAP = "  ";
  private static final String NULL = "NULL";

  private final PrintWriter out;
  private final List<List<String>> measured = new ArrayList<>();
  private int chars;
  private int @Nullable [] widths;

  TablePrinter(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void columns(List<String> names) {
    measured.add(names.stream().map(TerminalText::visible).toList());
  }

  @Override
  public void row(List<@Nullable Object> values) {
    List<String> cells = values.stream().map(TablePrinter::cell).toList();
    if (widths != null) {
      print(cells, widths);
      return;
    }
    measured.add(cells);
    chars += cells.stream().mapToInt(String::length).sum();
    if (measured.size() > ROWS_MEASURED_MAX || chars > CHARS_MEASURED_MAX) {
      printMeasured();
    }
  }

  @Override
  public void end() {
    if (widths == null) {
      printMeasured();
    }
  }

  private static String cell(@Nullable Object value) {
    if (value == null) {
      return NULL;
    }
    if (value.equals(NULL)) {
      return "'" + NULL + "'"; // distinguishes the string from NULL
    }
    var text = new StringBuilder();
    CellText.append(text, value);
    return TerminalText.visible(text);
  }

  private void printMeasured() {
    var columnWidths = new int[measured.getFirst().size()];
    for (List<String> row : measured) {
      for (int i = 0; i < columnWidths.length; i++) {
        columnWidths[i] = Math.max(columnWidths[i], TerminalText.width(row.get(i)));
      }
    }
    widths = columnWidths;
    print(measured.getFirst(), columnWidths);
    var rule = new ArrayList<String>();
    for (int width : columnWidths) {
      rule.add("-".repeat(width));
    }
    print(rule, columnWidths);
    measured.stream().skip(1).forEach(row -> print(row, columnWidths));
    measured.clear();
  }

  private void print(List<String> cells, int[] columnWidths) {
    var line = new StringBuilder();
    for (int i = 0; i < cells.size(); i++) {
      String cell = cells.get(i);
      line.append(i == 0 ? "" : GAP).append(cell);
      if (i < cells.size() - 1) {
        line.repeat(' ', Math.max(0, columnWidths[i] - TerminalText.width(cell)));
      }
    }
    out.append(line.append('\n'));
  }
}

package dev.verdigris.cli.sql;

import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the default format of `query`. Scripts compare it byte for byte, so it must not change.
final class ListPrinter implements RowPrinter {
  private final PrintWriter out;
  private final boolean header;
  private final StringBuilder line = new StringBuilder();

  ListPrinter(PrintWriter out, boolean header) {
    this.out = out;
    this.header = header;
  }

  @Override
  public void columns(List<String> names) {
    if (header) {
      out.print(String.join("|", names) + "\n");
    }
  }

  @Override
  public void row(List<@Nullable Object> values) {
    line.setLength(0);
    for (int i = 0; i < values.size(); i++) {
      if (i > 0) {
        line.append('|');
      }
      CellText.append(line, values.get(i));
    }
    out.append(line.append('\n'));
  }

  @Override
  public void end() {
    // There is nothing to finish.
  }
}

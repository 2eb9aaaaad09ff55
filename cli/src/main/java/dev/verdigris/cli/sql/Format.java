package dev.verdigris.cli.sql;

import java.io.PrintWriter;
import java.util.Locale;

/// How rows are written.
public enum Format {
  /// Cells separated by `|`, as Corrosion and SQLite's shell print them.
  LIST,
  /// Columns for people.
  TABLE,
  /// For spreadsheets and programs.
  CSV,
  /// One array of objects.
  JSON,
  /// An object per line.
  NDJSON;

  /// As people write it.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// @param header whether the names of the columns come first, where the format leaves a choice
  public RowPrinter printer(PrintWriter out, boolean header) {
    return switch (this) {
      case LIST -> new ListPrinter(out, header);
      case TABLE -> new TablePrinter(out);
      case CSV -> new CsvPrinter(out, header);
      case JSON -> new JsonPrinter(out, true);
      case NDJSON -> new JsonPrinter(out, false);
    };
  }

  /// Whether the results of several queries can stand behind each other.
  public boolean takesSeveral() {
    return switch (this) {
      case LIST, TABLE -> true;
      case CSV, JSON, NDJSON -> false;
    };
  }
}

package dev.verdigris.cli.sql;

import java.io.PrintWriter;
import java.util.Locale;

/// An output format for rows.
public enum Format {
  /// Values separated by `|`, as printed by Corrosion and the SQLite shell.
  LIST,
  /// Aligned columns with a header.
  TABLE,
  /// Comma-separated values.
  CSV,
  /// One JSON array of objects.
  JSON,
  /// One JSON object per line.
  NDJSON;

  /// Returns the name used on the command line.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// @param header whether to print the column names, in formats where they are optional
  public RowPrinter printer(PrintWriter out, boolean header) {
    return switch (this) {
      case LIST -> new ListPrinter(out, header);
      case TABLE -> new TablePrinter(out);
      case CSV -> new CsvPrinter(out, header);
      case JSON -> new JsonPrinter(out, true);
      case NDJSON -> new JsonPrinter(out, false);
    };
  }

  /// Returns whether the results of several queries can be printed one after another.
  public boolean supportsMultipleResults() {
    return switch (this) {
      case LIST, TABLE -> true;
      case CSV, JSON, NDJSON -> false;
    };
  }
}

package dev.verdigris.cli.output;

import java.io.PrintWriter;

/// Prints informational lines.
///
/// @param prefix empty for a person. Scripts written for Corrosion expect the level, padded to five
///     columns, and the source
public record InfoLine(PrintWriter writer, String prefix) {
  public static InfoLine plain(PrintWriter writer) {
    return new InfoLine(writer, "");
  }

  public static InfoLine logged(PrintWriter writer, String source) {
    return new InfoLine(writer, " INFO " + source + ": ");
  }

  public void print(String message) {
    writer.print(prefix + message + "\n");
    writer.flush();
  }
}

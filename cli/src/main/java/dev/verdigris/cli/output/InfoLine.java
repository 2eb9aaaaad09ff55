package dev.verdigris.cli.output;

import java.io.PrintWriter;

/// Prints an informational line in the format that scripts written for Corrosion expect: the level
/// padded to five columns, the source and the message.
public final class InfoLine {
  private InfoLine() {}

  public static void print(PrintWriter out, String source, String message) {
    out.print(" INFO " + source + ": " + message + "\n");
    out.flush();
  }
}

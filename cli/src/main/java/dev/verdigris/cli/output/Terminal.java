package dev.verdigris.cli.output;

import dev.verdigris.logs.Descriptor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Detects whether the standard streams are terminals, and the terminal's size.
public final class Terminal {
  private Terminal() {}

  /// The size of a terminal in characters.
  public record Size(int lines, int columns) {
    static final Size DEFAULT = new Size(24, 80);
  }

  public static boolean isStandardInput() {
    return Descriptor.INPUT.isTerminal();
  }

  public static boolean isStandardOutput() {
    return Descriptor.OUTPUT.isTerminal();
  }

  public static boolean isStandardError() {
    return Descriptor.ERROR.isTerminal();
  }

  /// Returns the size of the controlling terminal, or 80 by 24 if it is unknown.
  public static Size size() {
    try {
      Process stty =
          new ProcessBuilder("stty", "size").redirectInput(Path.of("/dev/tty").toFile()).start();
      String[] fields =
          new String(stty.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
              .strip()
              .split(" ", 2);
      int lines = Integer.parseInt(fields[0]);
      int columns = Integer.parseInt(fields[fields.length - 1]);
      return lines > 0 && columns > 0 ? new Size(lines, columns) : Size.DEFAULT;
    } catch (IOException | NumberFormatException _) {
      return Size.DEFAULT;
    }
  }
}

package dev.verdigris.node.files;

import java.io.IOException;

/// Thrown when a text file cannot be read or decoded. The message gives the file, the line and the
/// remedy.
public final class TextFileException extends IOException {
  private static final long serialVersionUID = 1;

  /// @param line the 1-based line number, or 0 if the problem affects the whole file
  public TextFileException(String file, int line, String problem) {
    super(file + (line == 0 ? "" : " line " + line) + " " + problem);
  }
}

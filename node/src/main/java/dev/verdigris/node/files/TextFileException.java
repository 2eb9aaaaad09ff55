package dev.verdigris.node.files;

import java.io.IOException;

/// A text file that cannot be used. The message names the file and the line, and says what to do.
public final class TextFileException extends IOException {
  private static final long serialVersionUID = 1;

  /// @param line from 1; 0 if it is not about one
  public TextFileException(String file, int line, String problem) {
    super(file + (line == 0 ? "" : " line " + line) + " " + problem);
  }
}

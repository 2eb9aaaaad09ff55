package dev.verdigris.http;

/// Takes the lines of a result as they are made.
interface Lines {
  /// Adds a line, or the end of one.
  ///
  /// @param bytes good until this returns
  void append(byte[] bytes, int length);

  /// Adds the beginning of a line or more of it; [#append] adds the end.
  void appendPart(byte[] bytes, int length);
}

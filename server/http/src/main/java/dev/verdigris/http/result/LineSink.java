package dev.verdigris.http.result;

/// Receives the lines of a result as they are produced.
public interface LineSink {
  /// Appends a complete line, or the last part of one.
  ///
  /// @param bytes valid only for the duration of the call
  void append(byte[] bytes, int length);

  /// Appends part of a line. A call to [#append] completes the line.
  void appendPart(byte[] bytes, int length);
}

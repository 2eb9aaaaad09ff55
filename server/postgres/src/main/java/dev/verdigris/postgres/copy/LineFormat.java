package dev.verdigris.postgres.copy;

/// The layout of columns in a line of `COPY` data.
sealed interface LineFormat permits CsvFormat, TextFormat {
  /// Scans for the end of the line.
  ///
  /// @return the offset of the line ending, or the offset at which to resume when more data has
  ///     arrived
  int scanLine(byte[] bytes, int from, int end, boolean isLast);

  /// Returns the number of line endings inside values that were scanned since the previous call.
  int takeInnerLineEnds();

  /// Splits a line into its columns.
  ///
  /// @throws CopyException without a position, if the line is malformed
  void split(byte[] line, int from, int to, Fields fields);

  /// Returns the error message for a carriage return or newline that does not match the data's line
  /// endings.
  String unexpectedLineEndMessage(String name);

  /// Receives the columns of one line.
  interface Fields {
    /// @param length -1 for NULL
    void accept(int column, byte[] bytes, int from, int length);
  }
}

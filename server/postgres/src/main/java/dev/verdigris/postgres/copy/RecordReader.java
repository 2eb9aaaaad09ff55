package dev.verdigris.postgres.copy;

/// Reads rows one at a time from a buffer.
sealed interface RecordReader permits BinaryReader, LineReader {
  /// Reads the first row between `from` and `end`, if it is complete.
  ///
  /// @param isLast whether the data ends at `end`
  /// @return the number of bytes consumed; 0 if more data is needed
  int read(byte[] bytes, int from, int end, boolean isLast);

  /// Returns the position of the most recently read row, for error messages.
  String where();
}

package dev.verdigris.postgres.copy;

/// Reads one row after the other from where they gather.
sealed interface RecordReader permits BinaryReader, LineReader {
  /// Reads the first row between `from` and `end`, if all of it is there.
  ///
  /// @param isLast whether no more will come
  /// @return the bytes that are done with; 0 if more must come first
  int read(byte[] bytes, int from, int end, boolean isLast);

  /// The row that was read last.
  String where();
}

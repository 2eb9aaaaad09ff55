package dev.verdigris.postgres.copy;

/// How columns stand in a line.
sealed interface LineFormat permits CsvFormat, TextFormat {
  /// Passes what belongs to the line.
  ///
  /// @return where the line ends, or where it must go on when more is there
  int pass(byte[] bytes, int from, int end, boolean isLast);

  /// How many line ends were passed since the last call, which belong to values.
  int takeInnerLineEnds();

  /// Parts a line into its columns.
  ///
  /// @throws CopyFailure without the place, if it is malformed
  void split(byte[] line, int from, int to, Fields fields);

  /// What to say of a carriage return or a newline where lines end with something else.
  String strangeLineEnd(String name);

  /// Takes the columns of one line.
  interface Fields {
    /// @param length -1 for NULL
    void take(int column, byte[] bytes, int from, int length);
  }
}

package dev.verdigris.cli.load;

/// One record of the input. A field is a `String`, a [Blank] or a [Json] value.
final class InputRecord {
  /// A field without a value.
  enum Blank {
    /// An empty CSV field, whose meaning depends on the column.
    EMPTY,
    NULL,
    /// A key that a JSON object lacks. The column is omitted from the statement.
    ABSENT
  }

  /// A JSON value other than a string or null, with its JSON text.
  record Json(Kind kind, String text) {
    enum Kind {
      NUMBER,
      BOOLEAN,
      STRUCTURE
    }
  }

  private final long line;
  private final Object[] fields;
  private final int chars;

  /// @param fields owned by the record from now on
  InputRecord(long line, Object[] fields, int chars) {
    this.line = line;
    this.fields = fields;
    this.chars = chars;
  }

  /// Returns the line in which the record starts.
  long line() {
    return line;
  }

  int size() {
    return fields.length;
  }

  /// Returns the total length of the fields.
  int chars() {
    return chars;
  }

  Object field(int index) {
    return index < fields.length ? fields[index] : Blank.ABSENT;
  }
}

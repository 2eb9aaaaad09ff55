package dev.verdigris.cli.load;

import dev.verdigris.cli.load.InputRecord.Blank;
import org.jspecify.annotations.Nullable;

/// The converted values of one record, by the index of their column in the table. Immutable.
final class Row {
  private final long number;
  private final long line;
  private final Object[] values;

  /// @param values the results of [ValueConverter#convert], owned by the row from now on
  Row(long number, long line, Object[] values) {
    this.number = number;
    this.line = line;
    this.values = values;
  }

  /// Returns the 1-based position among the rows of the input.
  long number() {
    return number;
  }

  long line() {
    return line;
  }

  boolean has(int column) {
    return values[column] != Blank.ABSENT;
  }

  /// Returns a value as a statement parameter.
  @Nullable Object parameter(int column) {
    return values[column] instanceof Blank ? null : values[column];
  }

  boolean hasSameColumns(Row other) {
    for (int i = 0; i < values.length; i++) {
      if (has(i) != other.has(i)) {
        return false;
      }
    }
    return true;
  }

  /// Estimates the size of the row in a request.
  long weight() {
    long weight = 0;
    for (Object value : values) {
      weight += Long.BYTES * 2;
      if (value instanceof String text) {
        weight += text.length();
      } else if (value instanceof byte[] bytes) {
        weight += bytes.length * 4L;
      }
    }
    return weight;
  }
}

package dev.verdigris.node;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One row of a query result. Each value is a `Long`, `Double`, `String`, `byte[]` or null,
/// according to its storage class in SQLite.
///
/// Column names are case-insensitive. If several columns have the same name, the first one is used.
/// The typed getters throw [IllegalStateException] if the value has another type.
public final class Row {
  private final List<String> columns;
  private final @Nullable Object[] values;

  Row(List<String> columns, @Nullable Object[] values) {
    this.columns = columns;
    this.values = values;
  }

  public List<String> columns() {
    return columns;
  }

  /// Returns the values in column order.
  public List<@Nullable Object> values() {
    return Collections.unmodifiableList(Arrays.asList(values));
  }

  /// @throws IllegalArgumentException if the row has no such column
  public @Nullable Object get(String column) {
    for (int i = 0; i < values.length; i++) {
      if (columns.get(i).equalsIgnoreCase(column)) {
        return values[i];
      }
    }
    throw new IllegalArgumentException(
        "no column named " + column + "; the columns are " + columns);
  }

  /// Returns an INTEGER. Use [#get] for a column that may be NULL.
  public long getLong(String column) {
    if (get(column) instanceof Long number) {
      return number;
    }
    throw wrongType(column, "an INTEGER");
  }

  /// Returns a REAL or an INTEGER as a `double`. Use [#get] for a column that may be NULL.
  public double getDouble(String column) {
    if (get(column) instanceof Number number) {
      return number.doubleValue();
    }
    throw wrongType(column, "a number");
  }

  /// Returns a TEXT value, or null for NULL.
  public @Nullable String getString(String column) {
    return switch (get(column)) {
      case null -> null;
      case String text -> text;
      default -> throw wrongType(column, "TEXT");
    };
  }

  /// Returns a BLOB, or null for NULL.
  public byte @Nullable [] getBytes(String column) {
    return switch (get(column)) {
      case null -> null;
      case byte[] bytes -> bytes;
      default -> throw wrongType(column, "a BLOB");
    };
  }

  private IllegalStateException wrongType(String column, String expected) {
    Object value = get(column);
    String actual = value == null ? "NULL" : "a " + value.getClass().getSimpleName();
    return new IllegalStateException("column " + column + " is " + actual + ", not " + expected);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Row row
        && columns.equals(row.columns)
        && Arrays.deepEquals(values, row.values);
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(values);
  }

  @Override
  public String toString() {
    return Arrays.deepToString(values);
  }
}

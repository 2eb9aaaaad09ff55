package dev.verdigris.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A script value. [Array] and [ObjectMap] are mutable and have one owner at a time, either a
/// variable or another value. Reading a variable copies them, as in Rhai.
public sealed interface Value {
  /// The unit value `()`, which also represents SQL NULL.
  enum Unit implements Value {
    UNIT
  }

  record Bool(boolean value) implements Value {}

  record Int(long value) implements Value {}

  /// @param isFromDatabase whether the value came from a query, in which case it prints as `1`
  ///     instead of `1.0`
  record Real(double value, boolean isFromDatabase) implements Value {
    public Real(double value) {
      this(value, false);
    }
  }

  /// One Unicode code point.
  record Char(int codePoint) implements Value {
    @Override
    public String text() {
      return Character.toString(codePoint);
    }
  }

  record Text(String value) implements Value {}

  /// An immutable byte array.
  record Blob(byte[] bytes) implements Value {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Blob blob && Arrays.equals(bytes, blob.bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  record Array(List<Value> items) implements Value {
    static Array of(List<? extends Value> items) {
      return new Array(new ArrayList<>(items));
    }
  }

  /// A Rhai object map, with sorted keys.
  record ObjectMap(SortedMap<String, Value> fields) implements Value {}

  /// The integers from `from` (inclusive) to `end` (exclusive).
  ///
  /// @param isInclusive whether it was written as `from..=last`, where `last` is `end - 1`
  record Range(long from, long end, boolean isInclusive) implements Value {
    /// Returns whether a number, which need not be an integer, lies between the bounds.
    boolean covers(double number) {
      return number >= from && (isInclusive ? number <= end - 1 : number < end);
    }
  }

  /// A script function or closure.
  ///
  /// @param captured the enclosing scope of a closure; null for a function, which captures nothing
  record Function(String name, List<String> parameters, Node body, @Nullable Scope captured)
      implements Value {}

  /// A query result: column names and rows.
  record Table(List<String> columns, List<List<Value>> rows) implements Value {
    public Table {
      columns = List.copyOf(columns);
      rows = Collections.unmodifiableList(rows);
    }
  }

  /// One row of a [Table].
  record Row(List<String> columns, List<Value> values) implements Value {}

  /// A value in a row, together with its column name.
  record Cell(String column, Value content) implements Value {}

  /// Returns the value as `<%= %>` outputs it.
  default String text() {
    return ValueFormat.plain(this);
  }

  /// Returns the type name that `type_of` reports.
  default String type() {
    return switch (this) {
      case Unit _ -> "()";
      case Bool _ -> "bool";
      case Int _ -> "i64";
      case Real _ -> "f64";
      case Char _ -> "char";
      case Text _ -> "string";
      case Blob _ -> "blob";
      case Array _ -> "array";
      case ObjectMap _ -> "map";
      case Range range -> range.isInclusive() ? "range=" : "range";
      case Function _ -> "Fn";
      case Table _ -> "result of a query";
      case Row _ -> "row";
      case Cell _ -> "cell";
    };
  }
}

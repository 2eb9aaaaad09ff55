package dev.verdigris.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What a script computes with. An [Array] and an [ObjectMap] can change, and belong to one
/// variable or one other value at a time: reading a variable copies them, as Rhai does.
public sealed interface Value {
  /// Nothing: `()`, and a NULL of the database.
  enum Unit implements Value {
    UNIT
  }

  record Bool(boolean value) implements Value {}

  record Int(long value) implements Value {}

  /// @param isPlain whether it came from the database and is written as such: `1`, not `1.0`
  record Real(double value, boolean isPlain) implements Value {
    public Real(double value) {
      this(value, false);
    }
  }

  /// One character, which may take two `char`.
  record Letter(int codePoint) implements Value {
    @Override
    public String text() {
      return Character.toString(codePoint);
    }
  }

  record Text(String value) implements Value {}

  /// Bytes, which nothing changes.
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

  /// What Rhai calls an object map; its keys are sorted.
  record ObjectMap(SortedMap<String, Value> fields) implements Value {
    static ObjectMap of(Map<String, Value> fields) {
      return new ObjectMap(new TreeMap<>(fields));
    }
  }

  /// The whole numbers from `from` up to, and not including, `end`.
  record Span(long from, long end) implements Value {}

  /// A function of the script, or a closure.
  ///
  /// @param captured the variables around a closure; null for a function, which sees none
  record Function(String name, List<String> parameters, Node body, @Nullable Scope captured)
      implements Value {}

  /// The rows of a query, with the names of their columns.
  record Table(List<String> columns, List<List<Value>> rows) implements Value {
    public Table {
      columns = List.copyOf(columns);
      rows = Collections.unmodifiableList(rows);
    }
  }

  /// One row of a [Table].
  record Row(List<String> columns, List<Value> values) implements Value {}

  /// A value of a row with the name of its column.
  record Cell(String column, Value content) implements Value {}

  /// As `<%= %>` writes it.
  default String text() {
    return Printing.plain(this);
  }

  /// As `type_of` names it.
  default String type() {
    return switch (this) {
      case Unit _ -> "()";
      case Bool _ -> "bool";
      case Int _ -> "i64";
      case Real _ -> "f64";
      case Letter _ -> "char";
      case Text _ -> "string";
      case Blob _ -> "blob";
      case Array _ -> "array";
      case ObjectMap _ -> "map";
      case Span _ -> "range";
      case Function _ -> "Fn";
      case Table _ -> "result of a query";
      case Row _ -> "row";
      case Cell _ -> "cell";
    };
  }
}

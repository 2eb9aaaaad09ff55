package dev.verdigris.cli.input;

/// A column of a [Table].
///
/// @param type the declared SQLite type: TEXT, INTEGER, or empty to store values without conversion
/// @param isKey whether the column is part of the primary key
public record Column(String name, String type, boolean isKey) {
  static Column key(String name, String type) {
    return new Column(name, type, true);
  }

  static Column of(String name, String type) {
    return new Column(name, type, false);
  }
}

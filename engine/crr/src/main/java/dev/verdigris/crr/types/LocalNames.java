package dev.verdigris.crr.types;

import java.util.Map;

/// The names that clients of this node use for a table and its columns.
///
/// @param columns the local name of each column, by the name that changes carry
public record LocalNames(String table, Map<String, String> columns) {
  public LocalNames {
    columns = Map.copyOf(columns);
  }
}

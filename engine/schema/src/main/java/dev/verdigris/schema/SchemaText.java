package dev.verdigris.schema;

import java.util.List;

/// A fragment of a schema and its origin.
///
/// @param origin the source shown in messages, such as a file path or the sender of the statements
public record SchemaText(String origin, String sql) {
  /// Wraps several fragments that have the same origin.
  public static List<SchemaText> all(String origin, List<String> fragments) {
    return fragments.stream().map(sql -> new SchemaText(origin, sql)).toList();
  }
}

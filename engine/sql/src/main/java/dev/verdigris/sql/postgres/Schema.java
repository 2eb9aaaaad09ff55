package dev.verdigris.sql.postgres;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The schema information that the translator needs to infer the types of columns and parameters.
public interface Schema {
  /// Returns the columns of a table or view in order, or null if it does not exist.
  ///
  /// @param table the case-insensitive name
  @Nullable List<Column> columns(String table);

  /// Returns the columns of a unique constraint or unique index, or an empty list if it does not
  /// exist.
  ///
  /// @param table the case-insensitive name
  List<String> uniqueColumns(String table, String constraint);

  /// @param type the declared type; empty if there is none
  record Column(String name, String type) {}
}

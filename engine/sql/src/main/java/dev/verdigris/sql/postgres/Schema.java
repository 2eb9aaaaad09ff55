package dev.verdigris.sql.postgres;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a reader wants to know of the database, to tell what columns and parameters are.
public interface Schema {
  /// The columns of a table or view in their order; null if there is none of that name.
  ///
  /// @param table in any letters
  @Nullable List<Column> columns(String table);

  /// The columns that a constraint or unique index keeps apart; empty if there is none of that
  /// name.
  ///
  /// @param table in any letters
  List<String> unique(String table, String constraint);

  /// @param type as it is declared; empty if it is not
  record Column(String name, String type) {}
}

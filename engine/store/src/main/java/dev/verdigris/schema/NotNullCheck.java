package dev.verdigris.schema;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.Statement;

/// Detects existing rows that violate a new `NOT NULL` constraint. A node that applies a remote
/// schema change shows an empty value for them, but a local change is rejected so that the user can
/// choose the value.
final class NotNullCheck {
  private NotNullCheck() {}

  /// Checks the columns that become `NOT NULL`.
  ///
  /// @param before the current definition
  /// @throws SchemaException if such a column contains NULL
  static void check(Connection connection, ParsedSchema.Table before, ParsedSchema.Table after) {
    after
        .columns()
        .forEach(
            (name, column) -> {
              ParsedSchema.Column old = before.columns().get(name);
              if (old != null && old.mayBeNull() && !column.mayBeNull()) {
                require(connection, before.name(), name, Names.quoted(name));
              }
            });
  }

  /// Like [#check], and also rejects a new `NOT NULL` column without a default if the table has
  /// rows.
  static void checkAll(Connection connection, ParsedSchema.Table before, ParsedSchema.Table after) {
    after
        .columns()
        .forEach(
            (name, column) -> {
              if (column.isRequired() && !before.columns().containsKey(name)) {
                require(connection, before.name(), name, "NULL");
              }
            });
    check(connection, before, after);
  }

  private static void require(Connection connection, String table, String column, String value) {
    try (Statement row =
        connection.prepare(
            "SELECT 1 FROM " + Names.quoted(table) + " WHERE " + value + " IS NULL LIMIT 1")) {
      if (row.step()) {
        throw new SchemaException(
            Code.ROWS_DO_NOT_FIT,
            "column '"
                + column
                + "' is NOT NULL, but table '"
                + table
                + "' has rows without a value for it; add a DEFAULT, or update the rows before"
                + " ALTER COLUMN … SET NOT NULL",
            null,
            ResultCode.CONSTRAINT_NOTNULL);
      }
    }
  }
}

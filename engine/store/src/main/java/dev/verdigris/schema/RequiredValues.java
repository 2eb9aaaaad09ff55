package dev.verdigris.schema;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.Statement;

/// Rows that are there have nothing in a column that must have something from now on. A node that
/// follows others gives them an empty value, but whoever asks for it here can say what it is to be.
final class RequiredValues {
  private RequiredValues() {}

  /// @param before the table as it is here
  /// @throws SchemaRefused if it has rows with NULL where that is forbidden from now on
  static void check(Connection connection, ParsedSchema.Table before, ParsedSchema.Table after) {
    after
        .columns()
        .forEach(
            (name, column) -> {
              ParsedSchema.Column was = before.columns().get(name);
              if (was != null && was.mayBeNull() && !column.mayBeNull()) {
                require(connection, before.name(), name, Names.quoted(name));
              }
            });
  }

  /// @throws SchemaRefused as [#check], and if there are rows and a new column has no default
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
        throw new SchemaRefused(
            Code.ROWS_DO_NOT_FIT,
            "column '"
                + column
                + "' is NOT NULL,"
                + " and table '"
                + table
                + "' has rows without a value for it: say "
                + "DEFAULT, or UPDATE them before ALTER COLUMN … SET NOT NULL",
            null,
            ResultCode.CONSTRAINT_NOTNULL);
      }
    }
  }
}

package dev.verdigris.schema;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.parser.Sql;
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
        .forEach((name, column) -> {
          ParsedSchema.Column old = before.columns().get(name);
          if (old != null && old.mayBeNull() && !column.mayBeNull()) {
            require(connection, before.name(), name, Names.quoted(name));
          }
        });
    requireStrictTypes(connection, before, after);
  }

  /// Like [#check], and also rejects a new `NOT NULL` column without a default if the table has
  /// rows.
  static void checkAll(Connection connection, ParsedSchema.Table before, ParsedSchema.Table after) {
    after
        .columns()
        .forEach((name, column) -> {
          if (column.isRequired() && !before.columns().containsKey(name)) {
            require(connection, before.name(), name, "NULL");
          }
        });
    check(connection, before, after);
  }

  private static void require(Connection connection, String table, String column, String value) {
    String query = "SELECT 1 FROM " + Names.quoted(table) + " WHERE " + value + " IS NULL LIMIT 1";
    if (connection.query(query).exist()) {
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

  /// Rejects a value that a changed column of a `STRICT` table would show as NULL.
  private static void requireStrictTypes(
      Connection connection, ParsedSchema.Table before, ParsedSchema.Table after) {
    if (!(Sql.parse(after.sql()) instanceof CreateTable create) || !create.strict()) {
      return;
    }
    for (ColumnDefinition column : create.columns()) {
      String name = column.name().text();
      Storage storage = Storage.ofStrict(column.type(), false);
      ParsedSchema.Column old = before.columns().get(name);
      if (old == null
          || !storage.isStrict()
          || old.equals(after.columns().get(name)) && before.constraints().contains("STRICT")) {
        continue;
      }
      try (Statement row =
          connection.prepare(
              "SELECT typeof(%s) FROM %s WHERE NOT %s LIMIT 1"
                  .formatted(
                      Names.quoted(name),
                      Names.quoted(before.name()),
                      storage.hasAcceptedType(Names.quoted(name))))) {
        if (row.step()) {
          throw new SchemaException(
              Code.ROWS_DO_NOT_FIT,
              "table '%s' cannot be changed: cannot store a %s value in the %s column '%s'; fix the rows or change the definition"
                  .formatted(before.name(), row.columnText(0), column.type(), name),
              null,
              ResultCode.CONSTRAINT);
        }
      }
    }
  }
}

package dev.verdigris.schema;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Collection;

/// A definition that accepts any row, with the keys, affinities and implicit defaults of a table.
///
/// @param stored the columns of a local table with that definition
record InterimDefinition(ParsedSchema.Table table, TableColumns stored) {
  /// Returns the `CREATE TABLE` statement for the table itself.
  String sql() {
    return sql(table.name(), table.columns().keySet());
  }

  /// Returns the statement for another table, which has the key and some of the other columns.
  String sql(String name, Collection<String> columns) {
    var parts = new ArrayList<String>();
    for (ColumnDefinition column : ((CreateTable) Sql.parse(table.sql())).columns()) {
      String columnName = column.name().text();
      String start = quoted(columnName) + " ";
      if (table.keys().contains(columnName)) {
        parts.add(start + type(columnName) + " COLLATE " + table.keyCollations().get(columnName));
      } else if (columns.contains(columnName) && !isGenerated(column)) {
        parts.add(
            start + type(columnName) + " DEFAULT (" + ImplicitDefault.of(column).value() + ")");
      }
    }
    return "CREATE TABLE %s(%s, PRIMARY KEY (%s)) WITHOUT ROWID"
        .formatted(quoted(name), String.join(", ", parts), Names.quotedList(table.keys()));
  }

  private String type(String column) {
    return switch (stored.affinity(column)) {
      case NONE -> "BLOB";
      case TEXT -> "TEXT";
      case NUMERIC -> "NUMERIC";
      case REAL -> "REAL";
    };
  }

  static boolean isGenerated(ColumnDefinition column) {
    return column.constraints().stream().anyMatch(Constraint.Generated.class::isInstance);
  }
}

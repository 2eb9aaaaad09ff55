package dev.verdigris.postgres.sql;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.HiddenKey;
import java.util.ArrayList;
import java.util.List;

/// Reads the constraints that the translation of queries depends on.
final class TableKeys {
  private TableKeys() {}

  /// Returns the columns of a table's primary key, or an empty list if it has none.
  static List<String> primaryKey(Schema schema, String table) {
    CreateTable definition = schema.definition(table);
    if (definition == null) {
      return List.of();
    }
    definition = HiddenKey.preferDeclaredKey(definition);
    var key = new ArrayList<String>();
    for (ColumnDefinition column : definition.columns()) {
      if (column.constraints().stream().anyMatch(Constraint.PrimaryKey.class::isInstance)) {
        key.add(column.name().text());
      }
    }
    for (Constraint constraint : definition.constraints()) {
      if (constraint instanceof Constraint.PrimaryKey primary) {
        primary
            .columns()
            .forEach(
                term ->
                    key.add(
                        term.expression() instanceof Expression.Column column
                            ? column.name().text()
                            : term.expression().sql()));
      }
    }
    return key;
  }

  /// Returns whether a column is declared `NOT NULL` or is part of the primary key.
  static boolean isNotNull(Schema schema, String table, String name) {
    CreateTable definition = schema.definition(table);
    return definition != null
        && (primaryKey(schema, table).stream().anyMatch(name::equalsIgnoreCase)
            || definition.columns().stream()
                .filter(column -> column.name().is(name))
                .flatMap(column -> column.constraints().stream())
                .anyMatch(Constraint.NotNull.class::isInstance));
  }
}

package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.functions.TypedFunctions;
import dev.verdigris.postgres.sql.PostgresSql;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.Schema.Column;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the columns of tables and views with their declared types. SQLite has no type for a view's
/// computed columns. They get the type that PostgreSQL would infer from the SQL where possible, and
/// TEXT otherwise.
public final class TableColumns {
  private static final String UNKNOWN = "TEXT";

  private TableColumns() {}

  /// @param table the table name, case-insensitive
  /// @param schema resolves the tables that a view reads
  /// @return an empty list if the table does not exist
  public static List<Column> of(Connection connection, String table, Schema schema) {
    var columns = new ArrayList<Column>();
    try (Statement rows =
        connection.cached(
            "SELECT name, type"
                + " FROM pragma_table_xinfo(?1, 'main') WHERE hidden <> 1 ORDER BY cid")) {
      rows.bindText(1, table);
      while (rows.step()) {
        columns.add(
            new Column(String.valueOf(rows.columnText(0)), String.valueOf(rows.columnText(1))));
      }
    }
    String view = view(connection, table);
    return view == null ? columns : computed(view, columns, schema);
  }

  /// @return the view's definition; null if there is no such view
  private static @Nullable String view(Connection connection, String name) {
    try (Statement row =
        connection.cached(
            "SELECT sql FROM main.sqlite_schema"
                + " WHERE type = 'view' AND name = ?1 COLLATE NOCASE")) {
      return row.bindText(1, name).step() ? row.columnText(0) : null;
    }
  }

  private static List<Column> computed(String view, List<Column> columns, Schema schema) {
    List<Output> outputs = outputs(view, schema);
    boolean known =
        outputs.size() == columns.size()
            && outputs.stream().noneMatch(output -> output.name() == null); // a `*`
    var completed = new ArrayList<Column>();
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      // SQLite reports a generated key as INTEGER, whatever its width.
      boolean mayBeKey =
          known
              && column.type().equals("INTEGER")
              && outputs.get(i).type() instanceof TypeHint.OfColumn;
      completed.add(
          !column.type().isEmpty() && !mayBeKey
              ? column
              : new Column(
                  column.name(), known ? declaration(outputs.get(i).type(), schema) : UNKNOWN));
    }
    return completed;
  }

  private static List<Output> outputs(String view, Schema schema) {
    try {
      List<Output> typed = PostgresSql.viewColumns(view, schema, TypedFunctions.catalog());
      if (!typed.isEmpty()) {
        return typed;
      }
      return TableDefinition.parsed(view) instanceof Command.CreateView created
              && PostgresSql.read(created.select().sql(), schema).getFirst()
                  instanceof PostgresCommand.Run query
          ? query.outputs()
          : List.of();
    } catch (MalformedSqlException _) {
      return List.of(); // SQLite accepts syntax that PostgreSQL does not
    }
  }

  private static String declaration(TypeHint type, Schema schema) {
    return switch (type) {
      case TypeHint.Named(String name) -> name;
      case TypeHint.ArrayOf(TypeHint element) -> declaration(element, schema) + "[]";
      case TypeHint.OfColumn(String table, String name) ->
          Objects.requireNonNullElse(schema.declaration(table, name), UNKNOWN);
      case TypeHint.OfParameter _, TypeHint.Unknown _ -> UNKNOWN;
    };
  }
}

package dev.verdigris.sql.resolver;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A catalog of the tables, views and functions of a connection. It queries SQLite on every lookup.
final class DatabaseCatalog implements Catalog {
  private final Connection connection;

  DatabaseCatalog(Connection connection) {
    this.connection = connection;
  }

  @Override
  public @Nullable Relation relation(@Nullable String schema, String name) {
    try (Statement rows =
        connection.prepare(
            "SELECT schema, name, type, wr"
                + " FROM pragma_table_list WHERE name = ?2 COLLATE NOCASE"
                + " AND (?1 IS NULL OR schema = ?1 COLLATE NOCASE)"
                + " ORDER BY schema <> 'temp', schema <> 'main'")) {
      rows.bindText(1, schema).bindText(2, name);
      if (!rows.step()) {
        return computed(schema, name);
      }
      String actualSchema = Objects.requireNonNull(rows.columnText(0));
      String actualName = Objects.requireNonNull(rows.columnText(1));
      String type = rows.columnText(2);
      return table(
          actualSchema,
          actualName,
          !"virtual".equals(type),
          !"view".equals(type) && rows.columnLong(3) == 0);
    }
  }

  /// Looks up table-valued functions and the legacy names of the schema table, which
  /// `pragma_table_list` omits.
  private @Nullable Relation computed(@Nullable String schema, String name) {
    boolean stored = name.toLowerCase(Locale.ROOT).startsWith("sqlite_");
    Relation table = table(schema == null ? "main" : schema, name, stored, true);
    return table.columns().isEmpty() ? null : table;
  }

  private Relation table(String schema, String name, boolean isStored, boolean hasRowid) {
    List<String> columns = new ArrayList<>();
    List<String> hidden = new ArrayList<>();
    try (Statement rows =
        connection.prepare("SELECT name, hidden FROM pragma_table_xinfo(?1, ?2) ORDER BY cid")) {
      rows.bindText(1, name).bindText(2, schema);
      while (rows.step()) {
        // 2 and 3 are generated columns.
        (rows.columnLong(1) == 1 ? hidden : columns)
            .add(Objects.requireNonNull(rows.columnText(0)));
      }
    }
    String rowid =
        !hasRowid || columns.isEmpty() ? null : !isStored ? "rowid" : rowid(schema, name);
    return new Relation(schema, columns, hidden, rowid);
  }

  /// Returns the column that aliases the rowid, or `rowid` if there is none.
  private String rowid(String schema, String name) {
    try (Statement statement =
        connection.prepare("SELECT rowid FROM " + quoted(schema) + "." + quoted(name))) {
      return Objects.requireNonNull(statement.columnOrigin(0));
    }
  }

  private static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}

package dev.verdigris.consul;

import dev.verdigris.client.Statement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One of the two Consul tables, which the user's schema files define. A row belongs to the node in
/// its `node` column, and the sync manages it only while its `source` is NULL.
enum Table {
  SERVICES(
      "consul_services",
      List.of(
          new Column("name", Kind.TEXT),
          new Column("tags", Kind.JSON),
          new Column("meta", Kind.JSON),
          new Column("port", Kind.INTEGER),
          new Column("address", Kind.TEXT))),
  CHECKS(
      "consul_checks",
      List.of(
          new Column("service_id", Kind.TEXT),
          new Column("service_name", Kind.TEXT),
          new Column("name", Kind.TEXT),
          new Column("status", Kind.TEXT),
          new Column("output", Kind.TEXT)));

  private enum Kind {
    TEXT("TEXT"),
    INTEGER("INTEGER"),
    JSON("TEXT", "BLOB");

    /// The accepted declared types. With any other type, SQLite's type affinity would convert the
    /// stored value.
    private final List<String> types;

    Kind(String... types) {
      this.types = List.of(types);
    }
  }

  private record Column(String name, Kind kind) {}

  /// The part of a stored row that the sync compares.
  ///
  /// @param isManaged false if another writer owns the row, that is, its `source` is not NULL
  /// @param values in the order of [Entry#values]; null for SQL NULL
  record Row(boolean isManaged, List<@Nullable Object> values) {}

  private final String table;
  private final List<Column> columns;
  private final String upsert;

  Table(String table, List<Column> columns) {
    this.table = table;
    this.columns = columns;
    String names = columns.stream().map(Column::name).collect(Collectors.joining(", "));
    String excludedColumns =
        columns.stream()
            .map(column -> "excluded." + column.name())
            .collect(Collectors.joining(", "));
    upsert =
        "INSERT INTO "
            + table
            + " (node, id, "
            + names
            + ", updated_at) VALUES (?, ?"
            + ", ?".repeat(columns.size())
            + ", ?) ON CONFLICT (node, id) DO UPDATE SET ("
            + names
            + ", updated_at) = ("
            + excludedColumns
            + ", excluded.updated_at) WHERE "
            + table
            + ".source IS NULL AND ("
            + names
            + ") IS NOT ("
            + excludedColumns
            + ")";
  }

  /// Returns a statement that writes a row, unless the row is unchanged or another writer owns it.
  Statement upsert(String node, Entry entry, long updatedAtMillis) {
    var values = new ArrayList<@Nullable Object>(List.of(node, entry.id()));
    values.addAll(entry.values());
    values.add(updatedAtMillis);
    return new Statement(upsert, values);
  }

  boolean hasName(String name) {
    return table.equalsIgnoreCase(name);
  }

  Statement delete(String node, String id) {
    return Statement.of(
        "DELETE FROM " + table + " WHERE node = ? AND id = ? AND source IS NULL", node, id);
  }

  /// Reads the rows of a node, keyed by ID.
  Map<String, Row> read(Rows rows, String node) throws IOException {
    String names = columns.stream().map(Column::name).collect(Collectors.joining(", "));
    var byId = new TreeMap<String, Row>();
    for (List<@Nullable Object> row :
        rows.query(
            Statement.of(
                "SELECT id, source IS NULL, " + names + " FROM " + table + " WHERE node = ?",
                node))) {
      byId.put(
          String.valueOf(row.get(0)),
          new Row(Long.valueOf(1).equals(row.get(1)), row.subList(2, row.size())));
    }
    return byId;
  }

  /// Verifies that the table has the required columns and primary key.
  ///
  /// @throws IOException if it does not; the message explains the fix
  void validate(Rows rows) throws IOException {
    var types = new TreeMap<String, String>();
    var key = new ArrayList<String>();
    for (List<@Nullable Object> column :
        rows.query(
            Statement.of("SELECT name, type, pk FROM pragma_table_info(?) ORDER BY pk", table))) {
      String name = String.valueOf(column.get(0)).toLowerCase(Locale.ROOT);
      types.put(name, String.valueOf(column.get(1)).toUpperCase(Locale.ROOT));
      if (!Long.valueOf(0).equals(column.get(2))) {
        key.add(name);
      }
    }
    if (types.isEmpty()) {
      throw new IOException(
          "table "
              + table
              + " does not exist; define it in the schema files as shown in docs/guides/consul.md,"
              + " then reload");
    }
    var needed =
        new ArrayList<>(
            List.of(
                new Column("node", Kind.TEXT),
                new Column("id", Kind.TEXT),
                new Column("updated_at", Kind.INTEGER),
                new Column("source", Kind.TEXT)));
    needed.addAll(columns);
    for (Column column : needed) {
      String type = types.get(column.name());
      if (type == null || !column.kind().types.contains(type)) {
        throw new IOException(
            "table "
                + table
                + " needs a column "
                + column.name()
                + " of type "
                + String.join(" or ", column.kind().types)
                + (type == null ? "" : ", not " + type));
      }
    }
    if (!key.equals(List.of("node", "id"))) {
      throw new IOException("table " + table + " needs the primary key (node, id), not " + key);
    }
  }
}

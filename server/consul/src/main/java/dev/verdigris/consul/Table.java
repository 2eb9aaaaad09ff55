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

/// One of the two tables, which schema files define. A row belongs to the node that it names, and
/// to us as long as its `source` is NULL.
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

    /// Others would have SQLite store another value than it was given.
    private final List<String> types;

    Kind(String... types) {
      this.types = List.of(types);
    }
  }

  private record Column(String name, Kind kind) {}

  /// What a row has of ours.
  ///
  /// @param isOurs false if somebody else has put it there
  /// @param values as [Entry#values]; null where a column is
  record Row(boolean isOurs, List<@Nullable Object> values) {}

  private final String table;
  private final List<Column> columns;
  private final String upsert;

  Table(String table, List<Column> columns) {
    this.table = table;
    this.columns = columns;
    String names = columns.stream().map(Column::name).collect(Collectors.joining(", "));
    String sent =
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
            + sent
            + ", excluded.updated_at) WHERE "
            + table
            + ".source IS NULL AND ("
            + names
            + ") IS NOT ("
            + sent
            + ")";
  }

  /// Writes a row unless it is there already, or belongs to somebody else.
  Statement upsert(String node, Entry entry, long updatedAtMillis) {
    var values = new ArrayList<@Nullable Object>(List.of(node, entry.id()));
    values.addAll(entry.values());
    values.add(updatedAtMillis);
    return new Statement(upsert, values);
  }

  Statement delete(String node, String id) {
    return Statement.of(
        "DELETE FROM " + table + " WHERE node = ? AND id = ? AND source IS NULL", node, id);
  }

  /// The rows of a node, by id.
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

  /// Makes sure that the table is as it must be.
  ///
  /// @throws IOException if it is not; the message says what to do
  void check(Rows rows) throws IOException {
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
          "there is no table "
              + table
              + ": define it in the schema files, as docs/consul.md shows, and reload");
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

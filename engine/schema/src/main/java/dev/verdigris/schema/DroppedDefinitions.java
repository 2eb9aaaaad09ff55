package dev.verdigris.schema;

import dev.verdigris.crr.tables.EngineSql;
import java.util.List;

/// The definitions that tables had on this node when another node dropped them, in terms of
/// identities. The cluster schema cannot tell them, because the drop overrides them.
///
/// They are kept in a local table, which is created on first use, until the table's name is in use again.
final class DroppedDefinitions {
  private static final String NAME = "__vg_dropped";

  private final EngineSql sql;

  DroppedDefinitions(EngineSql sql) {
    this.sql = sql;
  }

  /// Keeps the definition that this node has last applied, unless it has applied the drop.
  void keep(String identity) {
    sql.connection()
        .exec(
            "CREATE TABLE IF NOT EXISTS "
                + NAME
                + "(tbl TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, position INTEGER,"
                + " definition TEXT, PRIMARY KEY (tbl, kind, name)) WITHOUT ROWID");
    sql.get(
            "INSERT OR IGNORE INTO "
                + NAME
                + " SELECT tbl, kind, name, position, applied.definition FROM __vg_followed applied"
                + " JOIN "
                + ClusterTable.NAME
                + " USING (tbl, kind, name) WHERE tbl = ?1 AND applied.definition IS NOT NULL")
        .bindText(1, identity)
        .run();
  }

  List<String> identities() {
    return sql.query("SELECT 1 FROM sqlite_schema WHERE name = ?1", NAME).exist()
        ? sql.query("SELECT tbl FROM " + NAME + " WHERE kind = 'TABLE' ORDER BY tbl").texts()
        : List.of();
  }

  List<SchemaElement> of(String identity) {
    return sql.query(
            "SELECT kind, name, position, definition FROM " + NAME + " WHERE tbl = ?1", identity)
        .map(row ->
            new SchemaElement(
                identity,
                SchemaElement.Kind.valueOf(row.requireText(0)),
                row.requireText(1),
                row.columnLong(2),
                row.columnText(3)));
  }

  void remove(String identity) {
    sql.get("DELETE FROM " + NAME + " WHERE tbl = ?1").bindText(1, identity).run();
  }
}

package dev.verdigris.store.replica;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.SqlNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Maintains the objects that a node defines for itself and does not replicate: built-in views, and
/// the table of nodes that are down. Confined to the writer thread.
public final class BuiltInObjects {
  /// Follows `AS` in the definition of a built-in view.
  public static final String VIEW_MARKER = "/* built-in */";

  private BuiltInObjects() {}

  /// Creates the tables that existing built-in views read, within the current transaction. A reseed
  /// drops them with the other internal tables.
  static void createMissingTables(Connection connection) {
    String views = "SELECT 1 FROM sqlite_schema WHERE type = 'view' AND instr(sql, ?1)";
    if (connection.query(views, VIEW_MARKER).exist()) {
      createDownNodes(connection);
    }
  }

  /// See `Store.defineBuiltInView`.
  public static void defineView(ReplicaCore replica, String name, @Nullable String select) {
    Connection connection = replica.connection();
    String wanted =
        select == null
            ? null
            : "CREATE VIEW " + SqlNames.quoted(name) + " AS " + VIEW_MARKER + " " + select.strip();
    String existing =
        connection
            .query("SELECT sql FROM sqlite_schema WHERE name = ?1 COLLATE NOCASE", name)
            .text();
    if (Objects.equals(wanted, existing)) {
      return;
    }
    if (existing != null && !existing.contains(VIEW_MARKER)) {
      if (wanted == null) {
        return;
      }
      throw new IllegalArgumentException(
          "cannot create the built-in view " + name + ": rename the table or view of that name");
    }
    TransactionManager transactions = replica.transactions();
    transactions.inTransaction(
        () -> {
          createDownNodes(connection);
          connection.exec("DROP VIEW IF EXISTS " + SqlNames.quoted(name));
          if (wanted != null) {
            connection.exec(wanted);
          }
          transactions.recordSchemaChange();
        });
  }

  private static void createDownNodes(Connection connection) {
    connection.exec(
        "CREATE TABLE IF NOT EXISTS "
            + SqlNames.DOWN_NODES
            + " (name TEXT PRIMARY KEY NOT NULL, since INTEGER NOT NULL) WITHOUT ROWID");
  }

  /// See `Store.replaceDownNodes`.
  public static void replaceDownNodes(ReplicaCore replica, Map<String, Long> sinceByName) {
    Connection connection = replica.connection();
    TransactionManager transactions = replica.transactions();
    transactions.inTransaction(
        () -> {
          var stored = new HashMap<String, Long>();
          connection
              .query("SELECT name, since FROM " + SqlNames.DOWN_NODES)
              .forEach(row -> stored.put(row.requireText(0), row.columnLong(1)));
          var names = new TreeSet<>(stored.keySet());
          names.addAll(sinceByName.keySet());
          names.removeIf(name -> Objects.equals(stored.get(name), sinceByName.get(name)));
          names.forEach(name -> write(connection, name, sinceByName.get(name)));
          transactions.recordLocalRows(
              names.stream()
                  .map(name -> PackedKey.pack(List.of(SqlValue.of(name))))
                  .map(key -> new RowKey(SqlNames.DOWN_NODES, key))
                  .toList());
        });
  }

  private static void write(Connection connection, String name, @Nullable Long since) {
    try (Statement statement =
        connection.prepare(
            since == null
                ? "DELETE FROM " + SqlNames.DOWN_NODES + " WHERE name = ?1"
                : "REPLACE INTO " + SqlNames.DOWN_NODES + " VALUES (?1, ?2)")) {
      if (since != null) {
        statement.bindLong(2, since);
      }
      statement.bindText(1, name).run();
    }
  }
}

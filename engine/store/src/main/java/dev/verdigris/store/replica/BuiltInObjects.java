package dev.verdigris.store.replica;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalTable;
import dev.verdigris.store.SqlNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Maintains the objects that a node defines for itself and does not replicate: built-in views, and
/// the [local tables][LocalTable] that they read. Confined to the writer thread.
public final class BuiltInObjects {
  /// Follows `AS` in the definition of a built-in view.
  public static final String VIEW_MARKER = "/* built-in */";

  private static final int PREVIOUS_HOST_COLUMNS = 10;

  private BuiltInObjects() {}

  /// Creates the tables that existing built-in views read, within the current transaction. A reseed
  /// drops them with the other internal tables.
  static void createMissingTables(Connection connection) {
    String views = "SELECT 1 FROM sqlite_schema WHERE type = 'view' AND instr(sql, ?1)";
    if (connection.query(views, VIEW_MARKER).exist()) {
      createTables(connection);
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
    transactions.inTransaction(() -> {
      createTables(connection);
      if (existing != null && existing.endsWith(SqlNames.PREVIOUS_HOSTS)) {
        connection.exec("DELETE FROM " + SqlNames.HOSTS);
        connection.exec(
            "INSERT INTO %s SELECT *, NULL, NULL FROM %s"
                .formatted(SqlNames.HOSTS, SqlNames.PREVIOUS_HOSTS));
      }
      connection.exec("DROP VIEW IF EXISTS " + SqlNames.quoted(name));
      if (wanted != null) {
        connection.exec(wanted);
      }
      transactions.recordSchemaChange();
    });
  }

  private static void createTables(Connection connection) {
    for (LocalTable table : LocalTable.values()) {
      connection.exec(table.createSql());
    }
  }

  /// See `Store.replaceLocalRows`.
  public static void replaceRows(
      ReplicaCore replica, LocalTable table, List<List<@Nullable Object>> rows) {
    Connection connection = replica.connection();
    TransactionManager transactions = replica.transactions();
    var changed = new TreeMap<String, @Nullable List<@Nullable Object>>();
    rows.forEach(row -> changed.put(String.valueOf(row.getFirst()), row));
    transactions.inTransaction(() -> {
      try (Statement stored = connection.prepare("SELECT * FROM " + table.tableName())) {
        while (stored.step()) {
          if (!changed.remove(stored.requireText(0), valuesOf(stored))) {
            changed.putIfAbsent(stored.requireText(0), null);
          }
        }
      }
      changed.forEach((name, row) -> write(connection, table, name, row));
      if (table == LocalTable.HOSTS) {
        changed.forEach((name, row) -> copyHost(connection, name, row));
      }
      transactions.recordLocalRows(
          changed.keySet().stream()
              .map(name -> PackedKey.pack(List.of(SqlValue.of(name))))
              .map(key -> new RowKey(table.tableName(), key))
              .toList());
    });
  }

  private static void copyHost(
      Connection connection, String name, @Nullable List<@Nullable Object> row) {
    write(
        connection,
        LocalTable.PREVIOUS_HOSTS,
        name,
        row == null ? null : row.subList(0, PREVIOUS_HOST_COLUMNS));
  }

  private static List<@Nullable Object> valuesOf(Statement row) {
    var values = new ArrayList<@Nullable Object>();
    for (int i = 0; i < row.columnCount(); i++) {
      values.add(row.columnObject(i));
    }
    return values;
  }

  /// @param row null to delete it
  private static void write(
      Connection connection, LocalTable table, String name, @Nullable List<@Nullable Object> row) {
    String sql =
        row == null
            ? "DELETE FROM " + table.tableName() + " WHERE name = ?"
            : "REPLACE INTO "
                + table.tableName()
                + " VALUES (?"
                + ", ?".repeat(row.size() - 1)
                + ")";
    try (Statement statement = connection.cached(sql)) {
      statement.bindText(1, name);
      for (int i = 1; row != null && i < row.size(); i++) {
        var _ =
            row.get(i) instanceof Long number
                ? statement.bindLong(i + 1, number)
                : statement.bindText(i + 1, (String) row.get(i));
      }
      statement.run();
    }
  }
}

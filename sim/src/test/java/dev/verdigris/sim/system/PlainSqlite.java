package dev.verdigris.sim.system;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.sqlite.SQLiteConnection;

/// One ordinary SQLite database. It is the oracle, so it uses sqlite-jdbc and no code of Verdigris.
final class PlainSqlite implements AutoCloseable {
  static final String FOREIGN_KEYS_OFF = "PRAGMA foreign_keys = OFF";

  private static final int SQLITE_CONSTRAINT = 19;

  private final Connection connection;
  private int triggers;

  PlainSqlite() throws SQLException {
    connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    execute("PRAGMA recursive_triggers = ON");
  }

  /// Runs one transaction, which may start with [#FOREIGN_KEYS_OFF].
  ///
  /// @return false if it violated a constraint and was rolled back
  boolean transact(List<String> statements) throws SQLException {
    execute(statements.contains(FOREIGN_KEYS_OFF) ? FOREIGN_KEYS_OFF : "PRAGMA foreign_keys = ON");
    execute("BEGIN");
    try {
      for (String statement : statements) {
        execute(statement);
      }
      addEmptyTriggers();
      execute("COMMIT");
      return true;
    } catch (SQLException e) {
      if (e.getErrorCode() != SQLITE_CONSTRAINT) {
        throw e;
      }
      execute("ROLLBACK");
      return false;
    }
  }

  byte[] save() throws SQLException {
    return connection.unwrap(SQLiteConnection.class).serialize("main");
  }

  void restore(byte[] saved) throws SQLException {
    connection.unwrap(SQLiteConnection.class).deserialize("main", saved);
  }

  /// Makes this the database that would exist if its tables had been created in this order.
  void reorderTables(List<String> tables) throws SQLException {
    execute("PRAGMA writable_schema = ON");
    for (String table : tables) {
      String last = texts("SELECT max(rowid) FROM sqlite_schema").getFirst();
      execute(
          "UPDATE sqlite_schema SET rowid = rowid + %s WHERE tbl_name = '%s'"
              .formatted(last, table));
    }
    execute("PRAGMA writable_schema = RESET");
  }

  /// SQLite checks constraints in another way if a table has triggers, as every replicated one does.
  /// In rare cases, that decides whether a statement fails.
  private void addEmptyTriggers() throws SQLException {
    for (String table :
        texts(
            "SELECT name FROM sqlite_schema WHERE type = 'table' EXCEPT SELECT tbl_name FROM"
                + " sqlite_temp_schema")) {
      for (String event : List.of("INSERT", "UPDATE", "DELETE")) {
        execute(
            "CREATE TEMP TRIGGER empty%d AFTER %s ON %s BEGIN SELECT 1; END"
                .formatted(triggers++, event, table));
      }
    }
  }

  /// Returns the first column of a query.
  List<String> texts(String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      var texts = new ArrayList<String>();
      while (rows.next()) {
        texts.add(rows.getString(1));
      }
      return texts;
    }
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}

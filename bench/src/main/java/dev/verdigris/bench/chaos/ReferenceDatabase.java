package dev.verdigris.bench.chaos;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A plain SQLite database with the tables of the [SerialWorkload]. It uses no code of Verdigris.
final class ReferenceDatabase implements AutoCloseable {
  private final Connection connection;

  ReferenceDatabase() {
    try {
      connection = DriverManager.getConnection("jdbc:sqlite::memory:?foreign_keys=on");
    } catch (SQLException e) {
      throw new IllegalStateException("cannot open the reference database", e);
    }
    SerialWorkload.TABLES.forEach(table -> execute("CREATE TABLE " + table));
  }

  void execute(String sql) {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException("SQLite rejected " + sql, e);
    }
  }

  /// Returns each row as the text of a list.
  Set<String> rows(String sql) {
    var rows = new HashSet<String>();
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      while (result.next()) {
        List<String> row = new ArrayList<>();
        for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
          row.add(String.valueOf(result.getObject(column)));
        }
        rows.add(row.toString());
      }
    } catch (SQLException e) {
      throw new IllegalStateException("SQLite rejected " + sql, e);
    }
    return rows;
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot close the reference database", e);
    }
  }
}

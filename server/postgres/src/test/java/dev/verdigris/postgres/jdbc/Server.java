package dev.verdigris.postgres.jdbc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/// The URL and pgjdbc properties of the server under test.
public record Server(String url, Properties properties) {
  public Server(String host, int port, String database, Properties properties) {
    this("jdbc:postgresql://" + host + ":" + port + "/" + database, properties);
  }

  String user() {
    return properties.getProperty("user");
  }

  Connection connect() throws SQLException {
    return DriverManager.getConnection(url, properties);
  }

  /// Returns a copy with one property changed.
  Server with(String name, String value) {
    var changed = new Properties();
    changed.putAll(properties);
    changed.setProperty(name, value);
    return new Server(url, changed);
  }

  /// Returns a copy that connects to another database.
  Server withDatabase(String database) {
    return new Server(url.substring(0, url.lastIndexOf('/') + 1) + database, properties);
  }

  /// Runs a statement and returns the number of affected rows.
  static int update(Connection connection, String sql, Object... values) throws SQLException {
    try (var statement = prepared(connection, sql, values)) {
      return statement.executeUpdate();
    }
  }

  /// Runs a query and maps each row with `reader`.
  static <T> List<T> query(Connection connection, Reader<T> reader, String sql, Object... values)
      throws SQLException {
    try (var statement = prepared(connection, sql, values)) {
      return read(statement.executeQuery(), reader);
    }
  }

  static <T> List<T> read(ResultSet rows, Reader<T> reader) throws SQLException {
    try (rows) {
      var found = new ArrayList<T>();
      while (rows.next()) {
        found.add(reader.read(rows));
      }
      return found;
    }
  }

  private static PreparedStatement prepared(Connection connection, String sql, Object... values)
      throws SQLException {
    var statement = connection.prepareStatement(sql);
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  /// Maps the current row of a result set.
  interface Reader<T> {
    T read(ResultSet row) throws SQLException;
  }
}

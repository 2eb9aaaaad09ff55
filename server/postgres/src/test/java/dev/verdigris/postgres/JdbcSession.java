package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// A JDBC connection that returns rows as text, in psql's unaligned format.
record JdbcSession(Connection connection) implements AutoCloseable {
  static JdbcSession open(PostgresNode node, String dialect) throws SQLException {
    var session =
        new JdbcSession(
            DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + node.port() + "/verdigris?socketTimeout=60",
                "admin",
                ""));
    session.run("SET verdigris.dialect = " + dialect, "SET TIME ZONE 'UTC'");
    return session;
  }

  /// Runs statements, and returns the rows of the last one.
  List<String> run(String... statements) throws SQLException {
    var rows = new ArrayList<String>();
    for (String sql : statements) {
      rows.clear();
      try (Statement statement = connection.createStatement()) {
        if (statement.execute(sql)) {
          ResultSet result = statement.getResultSet();
          while (result.next()) {
            var row = new StringJoiner("|");
            for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
              row.add(Objects.requireNonNullElse(result.getString(i), ""));
            }
            rows.add(row.toString());
          }
        }
      }
    }
    return rows;
  }

  /// Runs a statement that must fail.
  ServerErrorMessage error(String sql) {
    PSQLException failure = catchThrowableOfType(PSQLException.class, () -> run(sql));
    return Objects.requireNonNull(
        Objects.requireNonNull(failure, sql + " succeeded").getServerErrorMessage());
  }

  /// Returns the SQLSTATE of a statement that must fail.
  String state(String sql) {
    return String.valueOf(error(sql).getSQLState());
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}

package dev.verdigris.postgres.jdbc;

import static dev.verdigris.postgres.jdbc.Case.assertFails;
import static dev.verdigris.postgres.jdbc.Case.assertWorks;
import static dev.verdigris.postgres.jdbc.Case.connected;
import static dev.verdigris.postgres.jdbc.Server.query;
import static dev.verdigris.postgres.jdbc.Server.update;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/// Cases for authentication, transactions and recovery after errors.
final class SessionCases {
  private static final String INSERT = "INSERT INTO place (shelf, level) VALUES (?, ?)";

  private SessionCases() {}

  static List<Case> all() {
    return List.of(
        connected("login", SessionCases::login),
        new Case("wrong-password", SessionCases::wrongPassword),
        new Case("wrong-database", SessionCases::wrongDatabase),
        new Case("commit", SessionCases::commit),
        connected("failed", SessionCases::failed),
        connected("savepoint", SessionCases::savepoint),
        connected("errors", SessionCases::errors));
  }

  private static void login(Connection connection) throws SQLException {
    assertThat(query(connection, row -> row.getString(1), "SHOW server_version").getFirst())
        .matches("\\d.*")
        .isEqualTo(connection.getMetaData().getDatabaseProductVersion());
  }

  private static void wrongPassword(Server server) {
    assertFails("28P01", () -> server.with("password", "wrong").connect());
    assertThatThrownBy(() -> server.with("password", "wrong").connect())
        .hasMessageContaining(server.user());
  }

  private static void wrongDatabase(Server server) {
    assertFails("3D000", () -> server.withDatabase("nowhere").connect());
    assertThatThrownBy(() -> server.withDatabase("nowhere").connect())
        .hasMessageContaining("nowhere");
  }

  private static void commit(Server server) throws SQLException {
    try (var writer = server.connect();
        var reader = server.connect()) {
      update(writer, "DELETE FROM place");
      writer.setAutoCommit(false);
      update(writer, INSERT, "a", 1);
      assertThat(shelves(reader)).isEmpty();
      writer.commit();
      assertThat(shelves(reader)).containsExactly("a");
      update(writer, INSERT, "b", 2);
      writer.rollback();
      assertThat(shelves(reader)).containsExactly("a");
    }
  }

  private static void failed(Connection connection) throws SQLException {
    update(connection, "DELETE FROM place");
    connection.setAutoCommit(false);
    update(connection, INSERT, "a", 1);
    assertFails("42P01", () -> shelvesOf(connection, "missing"));
    assertFails("25P02", () -> shelves(connection));
    connection.rollback();
    assertThat(shelves(connection)).isEmpty();
  }

  private static void savepoint(Connection connection) throws SQLException {
    update(connection, "DELETE FROM place");
    connection.setAutoCommit(false);
    update(connection, INSERT, "a", 1);
    var savepoint = connection.setSavepoint();
    update(connection, INSERT, "lost", 1);
    assertFails("23505", () -> update(connection, INSERT, "a", 1));
    connection.rollback(savepoint);
    update(connection, INSERT, "b", 2);
    connection.commit();
    assertThat(shelves(connection)).containsExactly("a", "b");
  }

  private static void errors(Connection connection) throws SQLException {
    update(connection, "DELETE FROM place");
    update(connection, INSERT, "a", 1);
    for (var each :
        Map.of(
                "23505", "INSERT INTO place (shelf, level) VALUES ('a', 1)",
                "23502", "INSERT INTO item (name) VALUES (NULL)",
                "42P01", "SELECT * FROM missing",
                "42601", "SELEC 1")
            .entrySet()) {
      assertFails(each.getKey(), () -> update(connection, each.getValue()));
      assertWorks(connection);
    }
  }

  private static List<String> shelves(Connection connection) throws SQLException {
    return shelvesOf(connection, "place");
  }

  private static List<String> shelvesOf(Connection connection, String table) throws SQLException {
    return query(
        connection, row -> row.getString(1), "SELECT shelf FROM " + table + " ORDER BY level");
  }
}

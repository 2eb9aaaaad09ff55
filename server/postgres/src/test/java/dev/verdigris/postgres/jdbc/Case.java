package dev.verdigris.postgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// A compatibility case, named as in `testing/postgres/clients/README.md`.
public record Case(String name, Body body) {
  public static List<Case> all() {
    return Stream.of(
            ValueCases.all(),
            StatementCases.all(),
            SessionCases.all(),
            CopyCases.all(),
            CatalogCases.all())
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public String toString() {
    return name;
  }

  public interface Body {
    void run(Server server) throws Exception;
  }

  /// The body of a case that needs one connection.
  interface ConnectedBody {
    void run(Connection connection) throws Exception;
  }

  static Case connected(String name, ConnectedBody body) {
    return new Case(
        name,
        server -> {
          try (var connection = server.connect()) {
            body.run(connection);
          }
        });
  }

  static void assertFails(String state, ThrowingCallable body) {
    assertThatExceptionOfType(SQLException.class)
        .isThrownBy(body)
        .satisfies(e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(state));
  }

  static void assertWorks(Connection connection) throws SQLException {
    assertThat(
            Server.query(
                connection, row -> row.getString(1), "SELECT CAST(? AS text)", "still here"))
        .containsExactly("still here");
  }
}

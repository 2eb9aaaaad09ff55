package dev.verdigris.postgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// A case of `testing/postgres/clients/README.md`, by its name there.
public record Case(String name, Work work) {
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

  public interface Work {
    void run(Server server) throws Exception;
  }

  /// What a case does with one connection.
  interface ConnectedWork {
    void run(Connection connection) throws Exception;
  }

  static Case connected(String name, ConnectedWork work) {
    return new Case(
        name,
        server -> {
          try (var connection = server.connect()) {
            work.run(connection);
          }
        });
  }

  static void assertFails(String state, ThrowingCallable work) {
    assertThatExceptionOfType(SQLException.class)
        .isThrownBy(work)
        .satisfies(e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(state));
  }

  static void assertWorks(Connection connection) throws SQLException {
    assertThat(
            Server.query(
                connection, row -> row.getString(1), "SELECT CAST(? AS text)", "still here"))
        .containsExactly("still here");
  }
}

package dev.verdigris.postgres.jdbc;

import static dev.verdigris.postgres.jdbc.Case.assertFails;
import static dev.verdigris.postgres.jdbc.Case.assertWorks;
import static dev.verdigris.postgres.jdbc.Case.connected;
import static dev.verdigris.postgres.jdbc.Server.query;
import static dev.verdigris.postgres.jdbc.Server.read;
import static dev.verdigris.postgres.jdbc.Server.update;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Cases for single and batched statements.
final class StatementCases {
  private static final String LONG_QUERY =
      """
      WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000000000)
      SELECT count(*) FROM n\
      """;

  private StatementCases() {}

  static List<Case> all() {
    return List.of(
        connected("counts", StatementCases::counts),
        connected("returning", StatementCases::returning),
        connected("upsert", StatementCases::upsert),
        connected("thousand", StatementCases::reusesPreparedStatement),
        connected("batch", StatementCases::batch),
        connected("portions", StatementCases::fetchesInBatches),
        connected("cancel", StatementCases::cancel),
        connected("empty", StatementCases::empty),
        connected("several", StatementCases::multiStatementQuery));
  }

  private static void counts(Connection connection) throws SQLException {
    update(connection, "DELETE FROM place");
    assertThat(
            update(
                connection, "INSERT INTO place (shelf, level) VALUES ('a', 1), ('a', 2), ('b', 1)"))
        .isEqualTo(3);
    assertThat(update(connection, "UPDATE place SET item = 5 WHERE shelf = 'a'")).isEqualTo(2);
    assertThat(update(connection, "DELETE FROM place WHERE shelf = 'b'")).isOne();
    assertThat(update(connection, "DELETE FROM place WHERE shelf = 'b'")).isZero();
  }

  private static void returning(Connection connection) throws SQLException {
    update(connection, "DELETE FROM item");
    var written =
        query(
            connection,
            row -> List.of(row.getLong(1), row.getString(2), row.getLong(3)),
            "INSERT INTO item (price) VALUES (?) RETURNING id, name, stock",
            1.5);
    assertThat(written).hasSize(1);
    assertThat(written.getFirst()).endsWith("new", 7L);
    assertThat((Long) written.getFirst().getFirst()).isPositive();

    try (var insert =
        connection.prepareStatement(
            "INSERT INTO item (price) VALUES (2.5)", Statement.RETURN_GENERATED_KEYS)) {
      insert.executeUpdate();
      assertThat(read(insert.getGeneratedKeys(), row -> row.getLong("id")))
          .hasSize(1)
          .doesNotContain((Long) written.getFirst().getFirst());
    }
  }

  private static void upsert(Connection connection) throws SQLException {
    update(connection, "DELETE FROM place");
    String insert = "INSERT INTO place (shelf, level, item) VALUES (?, ?, ?) ON CONFLICT ";
    String update = insert + "(shelf, level) DO UPDATE SET item = excluded.item";
    update(connection, update, "a", 1, 10);
    update(connection, update, "a", 1, 20);
    assertThat(update(connection, insert + "DO NOTHING", "a", 1, 30)).isZero();
    assertThat(query(connection, row -> row.getLong(1), "SELECT item FROM place"))
        .containsExactly(20L);
  }

  private static void reusesPreparedStatement(Connection connection) throws SQLException {
    update(connection, "DELETE FROM item");
    for (int id = 0; id < 10; id++) {
      update(connection, "INSERT INTO item (id, name) VALUES (?, ?)", id, "name " + id);
    }
    try (var select = connection.prepareStatement("SELECT name FROM item WHERE id = ?")) {
      for (int i = 0; i < 1000; i++) {
        select.setLong(1, i % 10);
        assertThat(read(select.executeQuery(), row -> row.getString(1)))
            .containsExactly("name " + i % 10);
      }
    }
  }

  private static void batch(Connection connection) throws SQLException {
    update(connection, "DELETE FROM place");
    try (var insert =
        connection.prepareStatement("INSERT INTO place (shelf, level, item) VALUES (?, ?, ?)")) {
      for (long level = 0; level < 500; level++) {
        insert.setString(1, "a");
        insert.setLong(2, level);
        insert.setLong(3, 2 * level);
        insert.addBatch();
      }
      assertThat(insert.executeBatch()).hasSize(500);
    }
    assertThat(query(connection, row -> row.getLong(1), "SELECT item FROM place ORDER BY level"))
        .isEqualTo(LongStream.range(0, 500).mapToObj(level -> 2 * level).toList());
  }

  private static void fetchesInBatches(Connection connection) throws SQLException {
    update(connection, "DELETE FROM item");
    update(
        connection,
        "INSERT INTO item (id, name) VALUES "
            + IntStream.range(0, 10_000)
                .mapToObj(id -> "(" + id + ", 'name')")
                .collect(Collectors.joining(", ")));
    connection.setAutoCommit(false); // otherwise the driver fetches all rows at once
    try (var select = connection.prepareStatement("SELECT id FROM item ORDER BY id")) {
      select.setFetchSize(100);
      assertThat(read(select.executeQuery(), row -> row.getLong(1)))
          .isEqualTo(LongStream.range(0, 10_000).boxed().toList());
    }
    connection.commit();
  }

  private static void cancel(Connection connection) throws Exception {
    var hasEnded = new CountDownLatch(1);
    try (var statement = connection.createStatement()) {
      var canceller =
          Thread.ofPlatform()
              .start(() -> {
                try {
                  while (!hasEnded.await(100, TimeUnit.MILLISECONDS)) {
                    statement.cancel();
                  }
                } catch (InterruptedException | SQLException e) {
                  throw new IllegalStateException(e);
                }
              });
      try {
        assertFails("57014", () -> statement.executeQuery(LONG_QUERY));
      } finally {
        hasEnded.countDown();
        canceller.join();
      }
    }
    assertWorks(connection);
  }

  private static void empty(Connection connection) throws SQLException {
    try (var statement = connection.createStatement()) {
      assertThat(statement.execute("")).isFalse();
    }
    assertWorks(connection);
  }

  private static void multiStatementQuery(Connection connection) throws SQLException {
    update(connection, "DELETE FROM place");
    try (var statement = connection.createStatement()) {
      assertThat(statement.execute("SELECT 1; SELECT 2")).isTrue();
      assertThat(read(statement.getResultSet(), row -> row.getInt(1))).containsExactly(1);
      assertThat(statement.getMoreResults()).isTrue();
      assertThat(read(statement.getResultSet(), row -> row.getInt(1))).containsExactly(2);

      String insert = "INSERT INTO place (shelf, level) VALUES ('a', 1)";
      assertFails("23505", () -> statement.execute(insert + "; " + insert));
    }
    assertThat(query(connection, row -> row.getString(1), "SELECT shelf FROM place")).isEmpty();
  }
}

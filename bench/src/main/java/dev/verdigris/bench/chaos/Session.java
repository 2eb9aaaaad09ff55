package dev.verdigris.bench.chaos;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Runs transactions on one node, over HTTP or the PostgreSQL protocol. Each method returns the
/// number of rows that the first statement changed, or nothing if the transaction was not
/// acknowledged. Confined to one thread.
final class Session implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ChaosNode node;
  private @Nullable Connection postgres;

  Session(ChaosNode node) {
    this.node = node;
  }

  OptionalLong overHttp(List<Statement> statements) {
    try {
      return OptionalLong.of(node.client().transact(statements, TIMEOUT).rowsAffected().getFirst());
    } catch (ClientException _) {
      return OptionalLong.empty();
    }
  }

  OptionalLong overPostgres(List<Statement> statements) {
    try {
      if (postgres == null) {
        postgres = DriverManager.getConnection(node.jdbcUrl());
        postgres.setAutoCommit(false);
      }
      long changed = execute(postgres, statements.getFirst());
      for (Statement statement : statements.subList(1, statements.size())) {
        execute(postgres, statement);
      }
      postgres.commit();
      return OptionalLong.of(changed);
    } catch (SQLException _) {
      close();
      return OptionalLong.empty();
    }
  }

  private static long execute(Connection connection, Statement statement) throws SQLException {
    try (PreparedStatement prepared = connection.prepareStatement(statement.sql())) {
      for (int i = 0; i < statement.params().size(); i++) {
        prepared.setObject(i + 1, statement.params().get(i));
      }
      return prepared.executeUpdate();
    }
  }

  @Override
  public void close() {
    try {
      if (postgres != null) {
        postgres.close();
      }
    } catch (SQLException _) {
      // The node has already closed the connection.
    }
    postgres = null;
  }
}

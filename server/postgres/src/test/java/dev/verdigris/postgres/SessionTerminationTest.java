package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.access.Role;
import dev.verdigris.access.User;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests when the server rejects a connection or terminates a session.
@Order(1)
@Timeout(120)
class SessionTerminationTest {
  private static final String ENDLESS =
      "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n)" + " SELECT i FROM n";

  private final PostgresNode node =
      new PostgresNode("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, name TEXT)");

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void rejectsClientOverLimitUntilAnotherDisconnects() {
    var clients = new ArrayList<WireClient>();
    try {
      for (int i = 0; i < PostgresNode.CONNECTIONS_MAX; i++) {
        clients.add(WireClient.logIn(node.port(), "read"));
      }
      try (WireClient rejected = WireClient.connect(node.port())) {
        rejected.start("user", "read", "database", PostgresNode.DATABASE);
        assertThat(rejected.untilReady()).endsWith("E 53300", "closed");
      }
      clients.removeLast().close();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> {
            try (WireClient next = WireClient.connect(node.port())) {
              next.start("user", "read", "database", PostgresNode.DATABASE);
              return next.untilReady().contains("Z I");
            }
          });
    } finally {
      clients.forEach(WireClient::close);
    }
  }

  @Test
  void unauthenticatedConnectionsDoNotCountTowardsLimit() {
    var unauthenticated = new ArrayList<WireClient>();
    try {
      for (int i = 0; i < PostgresNode.CONNECTIONS_MAX; i++) {
        WireClient pending = WireClient.connect(node.passwordPort());
        pending.start("user", "admin", "database", PostgresNode.DATABASE);
        assertThat(pending.next()).startsWith("R");
        unauthenticated.add(pending);
      }
      for (int i = 0; i < PostgresNode.CONNECTIONS_MAX; i++) {
        unauthenticated.add(WireClient.connect(node.port()));
      }
      try (WireClient client = WireClient.logIn(node.port(), "read")) {
        assertThat(client.query("SELECT 1 AS x")).contains("D(1)");
      }
    } finally {
      unauthenticated.forEach(WireClient::close);
    }
  }

  @Test
  void idleTransactionTimeoutRollsBackAndTerminatesSession() {
    try (WireClient idle = WireClient.logIn(node.shortIdleTimeoutPort(), "write");
        WireClient other = WireClient.logIn(node.port(), "read")) {
      idle.query("BEGIN; INSERT INTO t VALUES (1, 'x')");
      assertThat(idle.next()).isEqualTo("E 25P03");
      assertThat(idle.next()).isEqualTo("closed");
      assertThat(other.query("SELECT id FROM t")).contains("C SELECT 0");
    }
  }

  private Connection withPassword() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + node.passwordPort() + '/' + PostgresNode.DATABASE,
        "read",
        PostgresNode.PASSWORD);
  }

  @Test
  void revokedCredentialTerminatesIdleAndBusySessions() throws Exception {
    try (Connection waiting = withPassword();
        Connection working = withPassword()) {
      var started = new CountDownLatch(1);
      CompletableFuture<String> sqlState =
          CompletableFuture.supplyAsync(() -> {
            started.countDown();
            return sqlStateOf(working, "SELECT count(*) FROM (" + ENDLESS + ")");
          });
      started.await();
      node.identities().replaceUsers(List.of());
      assertThat(sqlState.get()).isEqualTo("28000");
      assertThat(sqlStateOf(waiting, "SELECT 1")).isEqualTo("28000");
    }
  }

  /// @return the SQLSTATE of the statement's error
  private static String sqlStateOf(Connection connection, String sql) {
    try (var statement = connection.createStatement()) {
      statement.execute(sql);
      return "none";
    } catch (SQLException failure) {
      return String.valueOf(failure.getSQLState());
    }
  }

  @Test
  void roleChangeAppliesToOpenSession() {
    try (WireClient client = WireClient.logIn(node.port(), "read")) {
      assertThat(client.query("DELETE FROM t")).containsExactly("E 42501", "Z I");
      node.identities()
          .replaceUsers(List.of(new User("read", Role.WRITE, List.of(), List.of(), List.of())));
      assertThat(client.query("DELETE FROM t")).containsExactly("C DELETE 0", "Z I");
    }
  }

  @Test
  void statementTimeoutCancelsStatementAndKeepsSession() {
    try (WireClient client = WireClient.logIn(node.port(), "read")) {
      client.query("SET statement_timeout = '50ms'");
      assertThat(client.query("SELECT count(*) FROM (" + ENDLESS + ")"))
          .containsExactly("T(count int8)", "E 57014", "Z I");
      assertThat(client.query("RESET statement_timeout; SELECT 1 AS x")).contains("D(1)");
    }
  }

  @Test
  @Tag("long")
  void cursorThatBlocksWalResetTerminatesSession() {
    try (WireClient slow = WireClient.logIn(node.port(), "read");
        WireClient writer = WireClient.logIn(node.port(), "write")) {
      writer.query(
          "INSERT INTO t SELECT value, hex(zeroblob(100))" + " FROM generate_series(1, 1000)");
      slow.query("BEGIN; DECLARE c CURSOR FOR SELECT id FROM t; FETCH 1 FROM c");
      for (int i = 0; i < 30; i++) {
        writer.query("UPDATE t SET name = name || 'x'");
      }
      assertThat(slow.next()).isEqualTo("E 72000");
      assertThat(slow.next()).isEqualTo("closed");
    }
  }

  @Test
  void shutdownNotifiesClientsAndDisconnectsStalledOnes() {
    try (WireClient midMessage = WireClient.logIn(node.port(), "read");
        WireClient working = WireClient.logIn(node.port(), "read");
        WireClient stalled = WireClient.logIn(node.port(), "read")) {
      midMessage.raw(new byte[] {'Q', 0, 0});
      working.add('Q', new WireClient.Body().text(ENDLESS)).send();
      assertThat(working.next()).startsWith("T");
      stalled.add('Q', new WireClient.Body().text(ENDLESS)).send();
      long startNanos = System.nanoTime();
      node.server().close();
      assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
          .isLessThan(Duration.ofSeconds(10));
      assertThat(midMessage.next()).isEqualTo("E 57P01");
      String last = working.next();
      while (last.startsWith("D")) {
        last = working.next();
      }
      assertThat(last).isIn("E 57P01", "closed");
      await().atMost(Duration.ofMinutes(1)).until(() -> node.server().connections() == 0);
    }
  }
}

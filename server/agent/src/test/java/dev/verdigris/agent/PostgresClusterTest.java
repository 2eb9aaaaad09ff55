package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests PostgreSQL clients on the two nodes of a cluster.
@Timeout(120)
class PostgresClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private static Path directory;

  private static Agent one;
  private static Agent other;

  @BeforeAll
  static void start() throws Exception {
    Files.writeString(
        directory.resolve("schema.sql"),
        "CREATE TABLE t (id INTEGER PRIMARY KEY NOT NULL, a TEXT);");
    one = start("one", "[]");
    other = start("other", "['127.0.0.1:" + one.gossipAddress().getPort() + "']");
  }

  private static Agent start(String name, String peers) throws Exception {
    return Agent.start(
        Config.parse(
            """
            db.path = '%1$s/%2$s/state.db'
            db.schema_paths = ['%1$s/schema.sql']
            api.bind_addr = '127.0.0.1:0'
            api.pg = { addr = '127.0.0.1:0', trust = true }
            gossip = { bind_addr = '127.0.0.1:0', plaintext = true, bootstrap = %3$s }
            admin.uds_path = '%1$s/%2$s/admin.sock'
            telemetry.prometheus.addr = '127.0.0.1:0'
            access.users = [
                { name = 'reader', role = 'read' }, { name = 'writer', role = 'write' },
                { name = 'admin', role = 'admin' }]
            """
                .formatted(directory, name, peers),
            name,
            Map.of()));
  }

  @AfterAll
  static void stop() {
    other.close();
    one.close();
  }

  private static Connection logIn(Agent agent, String user) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:"
            + agent.postgresAddresses().getFirst().getPort()
            + "/verdigris",
        user,
        "");
  }

  private static void run(Agent agent, String sql) throws SQLException {
    try (Connection connection = logIn(agent, "writer")) {
      connection.createStatement().execute(sql);
    }
  }

  private static void awaitRead(Connection connection, String query, String expected) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> {
          try (var statement = connection.createStatement();
              ResultSet rows = statement.executeQuery(query)) {
            assertThat(rows.next() ? rows.getString(1) : "none").isEqualTo(expected);
          }
        });
  }

  @Test
  void replicasAlsoApplyToRepeatedWritesAndRuleOutLocalTables() throws SQLException {
    String insert = "INSERT INTO t VALUES (9002, 'once') ON CONFLICT DO NOTHING";
    try (Connection admin = logIn(one, "admin");
        var writes = admin.createStatement()) {
      writes.execute("CREATE TABLE scratch (line TEXT)");
      writes.execute(insert);
      writes.execute("SET verdigris.replicas = 2; SET statement_timeout = '2s'");
      assertThatThrownBy(() -> writes.execute(insert)).hasMessageContaining("of 2 other nodes");
      assertThatThrownBy(() -> writes.execute("INSERT INTO scratch VALUES ('a')"))
          .hasMessageContaining("table scratch exists only on this node");
    }
  }

  @Test
  void positionParametersCarryAWriteToAnotherNode() throws SQLException {
    try (Connection writer = logIn(one, "writer");
        Connection reader = logIn(other, "reader");
        var writes = writer.createStatement();
        var reads = reader.createStatement()) {
      writes.execute("SET statement_timeout = '60s'; SET verdigris.replicas = 1");
      writes.execute("INSERT INTO t VALUES (9001, 'replicated')");
      assertThat(first(reads.executeQuery("SELECT a FROM t WHERE id = 9001")))
          .isEqualTo("replicated");

      writes.execute("SET verdigris.replicas = 2"); // more than there are
      var commit =
          new FutureTask<>(() -> writes.execute("BEGIN; DELETE FROM t WHERE id = 9001; COMMIT"));
      Thread.ofVirtual().start(commit);
      awaitRead(reader, "SELECT count(*) FROM t WHERE id = 9001", "0");
      writes.cancel();
      assertThatThrownBy(commit::get)
          .cause()
          .isInstanceOfSatisfying(
              SQLException.class, failure -> assertThat(failure.getSQLState()).isEqualTo("40003"))
          .hasMessageContaining("committed on this node");
      String token = first(writes.executeQuery("SHOW verdigris.position"));
      reads.execute("SET statement_timeout = '60s'");
      reads.execute("SELECT set_config('verdigris.after', '" + token + "', false)");
      assertThat(first(reads.executeQuery("SELECT count(*) FROM t WHERE id = 9001")))
          .isEqualTo("0");

      assertThatThrownBy(() -> reads.execute("SELECT set_config('verdigris.after', 'x', false)"))
          .hasMessageContaining("invalid position token");
      reads.execute("SET statement_timeout = '200ms'");
      assertThatThrownBy(() -> reads.execute("SET verdigris.after = '" + token + "000'"))
          .hasMessageContaining("statement timeout");
    }
  }

  private static String first(ResultSet rows) throws SQLException {
    try (rows) {
      assertThat(rows.next()).isTrue();
      return rows.getString(1);
    }
  }

  private static VerdigrisClient http(Agent agent) {
    return new VerdigrisClient(
        URI.create("http://127.0.0.1:" + agent.apiAddresses().getFirst().getPort()), null);
  }

  private static List<List<Object>> readOverHttp(Agent agent, String query) {
    var rows = new ArrayList<List<Object>>();
    http(agent)
        .query(
            Statement.of(query),
            null,
            new RowSink() {
              @Override
              public void columns(List<String> names) {}

              @Override
              public void row(List<Object> values) {
                rows.add(values);
              }
            });
    return rows;
  }

  private static String metrics(Agent agent) throws Exception {
    int port = Objects.requireNonNull(agent.metricsAddress()).getPort();
    try (InputStream response =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return new String(response.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @BeforeEach
  void clearTable() throws SQLException {
    run(one, "DELETE FROM t");
    try (Connection remote = logIn(other, "reader")) {
      awaitRead(remote, "SELECT count(*) FROM t", "0");
    }
  }

  @Test
  void insertReachesPeerOverPostgresHttpAndLiveQuery() throws Exception {
    try (Subscription live = http(other).subscribe(Statement.of("SELECT id, a FROM t"));
        Connection local = logIn(one, "writer");
        Connection remote = logIn(other, "reader")) {
      var events = live.iterator();
      assertThat(events.next()).isInstanceOf(LiveEvent.Start.class);
      assertThat(events.next()).isInstanceOf(LiveEvent.Complete.class);
      try (var insert = local.prepareStatement("INSERT INTO t VALUES (?, ?)")) {
        insert.setInt(1, 7);
        insert.setString(2, "seven");
        assertThat(insert.executeUpdate()).isEqualTo(1);
      }
      assertThat(events.next())
          .isInstanceOfSatisfying(
              LiveEvent.Change.class,
              change -> {
                assertThat(change.kind()).isEqualTo(LiveEvent.Kind.INSERT);
                assertThat(change.values()).isEqualTo(List.of(7L, "seven"));
              });
      awaitRead(remote, "SELECT a FROM t WHERE id = 7", "seven");
      assertThat(readOverHttp(other, "SELECT id, a FROM t")).containsExactly(List.of(7L, "seven"));
    }
  }

  @Test
  void transactionReplicatesAtomicallyAfterCommit() throws Exception {
    try (Connection local = logIn(one, "writer");
        Connection remote = logIn(other, "reader")) {
      local.setAutoCommit(false);
      local.createStatement().execute("INSERT INTO t VALUES (1, 'not yet')");
      run(one, "INSERT INTO t VALUES (2, 'meanwhile')");
      awaitRead(remote, "SELECT a FROM t WHERE id = 2", "meanwhile");
      awaitRead(remote, "SELECT count(*) FROM t", "1");
      local.createStatement().execute("INSERT INTO t VALUES (3, 'as well')");
      local.commit();
      awaitRead(remote, "SELECT count(*) FROM t WHERE id = 3", "1");
      awaitRead(remote, "SELECT group_concat(id) FROM (SELECT id FROM t ORDER BY id)", "1,2,3");
    }
  }

  @Test
  void readRoleCannotWriteOnAnyNode() throws Exception {
    for (Agent agent : List.of(one, other)) {
      try (Connection reader = logIn(agent, "reader")) {
        assertThatThrownBy(() -> reader.createStatement().execute("INSERT INTO t VALUES (1, 'x')"))
            .isInstanceOfSatisfying(
                SQLException.class, error -> assertThat(error.getSQLState()).isEqualTo("42501"));
      }
    }
  }

  @Test
  void metricsCountPostgresConnectionsAndRequests() throws Exception {
    try (Connection local = logIn(one, "writer")) {
      local.createStatement().execute("INSERT INTO t VALUES (1, 'x')");
      awaitRead(local, "SELECT a FROM t", "x");
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(metrics(one))
                  .contains("\ncorro_api_active_streams{protocol=\"pg\",source=\"postgres\"} 1"));
      assertThat(metrics(one))
          .containsPattern("\ncorro_api_connection_count\\{protocol=\"pg\"} [1-9]")
          .contains("\ncorro_api_connection_count{protocol=\"http\"} 0")
          .containsPattern(
              "\ncorro_agent_changes_processing_time_seconds_count" + "\\{source=\"local\"} [1-9]")
          .containsPattern(
              "\ncorro_api_queries_processing_time_seconds_count" + "\\{result=\"success\"} [1-9]");
    }
  }
}

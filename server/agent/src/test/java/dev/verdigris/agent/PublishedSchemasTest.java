package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the unmodified schemas of well-known applications on two nodes, which take turns writing.
///
/// Each file in `schemas` contains the definitions, the statements for each node (`-- one`, `--
/// other`), and a query with the row that it must return on both nodes (`-- then`).
@Order(1)
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT) // each test has its own nodes
@Tag("long")
@Tag("extended")
class PublishedSchemasTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String TABLES =
      """
      SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite%'
          AND name NOT LIKE '%\\_\\_vg\\_%' ESCAPE '\\' AND name NOT GLOB 'verdigris_*'
      ORDER BY rowid\
      """;

  @TempDir private Path directory;

  private Agent one;
  private Agent other;

  /// Each schema gets new nodes, because every dropped table makes later DDL slower.
  @BeforeEach
  void start() throws Exception {
    one = start("one", "[]");
    other = start("other", "['127.0.0.1:" + one.gossipAddress().getPort() + "']");
  }

  private Agent start(String name, String peers) throws Exception {
    return Agent.start(
        Config.parse(
            """
            db.path = '%1$s/%2$s/state.db'
            api.bind_addr = '127.0.0.1:0'
            api.pg = { addr = '127.0.0.1:0', trust = true }
            gossip = { bind_addr = '127.0.0.1:0', plaintext = true, bootstrap = %3$s }
            admin.uds_path = '%1$s/%2$s/admin.sock'
            access.users = [{ name = 'app', role = 'admin' }]
            """
                .formatted(directory, name, peers),
            name,
            Map.of()));
  }

  @AfterEach
  void stop() {
    other.close();
    one.close();
  }

  /// The protocol over which a client sends its statements.
  private interface Protocol {
    void send(Agent agent, List<String> statements) throws Exception;
  }

  static List<Path> schemas() throws IOException {
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/schemas"))) {
      return files.sorted().toList();
    }
  }

  /// The second run reuses the names that the first one has dropped.
  @ParameterizedTest
  @MethodSource("schemas")
  void publishedSchemaReplicatesOverHttpAndPostgresql(Path schema) throws Exception {
    runScript(schema, PublishedSchemasTest::sendOverHttp);
    runScript(schema, PublishedSchemasTest::sendOverPostgresql);
  }

  private static void sendOverHttp(Agent agent, List<String> statements) {
    http(agent).transact(statements.stream().map(Statement::of).toList(), null);
  }

  private static void sendOverPostgresql(Agent agent, List<String> statements) throws SQLException {
    try (Connection connection =
        DriverManager.getConnection(
            "jdbc:postgresql://127.0.0.1:"
                + agent.postgresAddresses().getFirst().getPort()
                + "/verdigris",
            "app",
            "")) {

      connection.setAutoCommit(false);
      for (String statement : statements) {
        // PostgreSQL drops a referenced table only with CASCADE.
        connection
            .createStatement()
            .execute(statement.startsWith("DROP TABLE") ? statement + " CASCADE" : statement);
      }
      connection.commit();
    }
  }

  private void runScript(Path schema, Protocol protocol) throws Exception {
    String[] parts = Files.readString(schema).split("\n-- (?=one|other|then)");
    protocol.send(one, statements(parts[0]));
    for (String part : Arrays.asList(parts).subList(1, parts.length - 1)) {
      awaitEqual();
      protocol.send(part.startsWith("one") ? one : other, statements(part));
    }
    awaitEqual();
    String[] end = parts[parts.length - 1].strip().split("\n");
    assertThat(read(one, end[1])).containsExactly(end[2]);
    assertThat(read(other, end[1])).containsExactly(end[2]);
    dropAll(protocol);
  }

  /// Splits a section of a file into statements, skipping the comment on its first line.
  private static List<String> statements(String part) {
    return Arrays.stream(part.substring(part.indexOf('\n')).split(";\\s*\n|;$"))
        .map(String::strip)
        .filter(statement -> !statement.isEmpty())
        .toList();
  }

  private void awaitEqual() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(20))
        .ignoreException(ClientException.class) // a table was dropped during the read
        .untilAsserted(() -> assertThat(content(other)).isEqualTo(content(one)));
  }

  private static Map<String, List<String>> content(Agent agent) {
    return read(agent, TABLES).stream()
        .collect(
            Collectors.toMap(
                table -> table,
                table -> read(agent, "SELECT * FROM \"" + table + "\" ORDER BY 1, 2")));
  }

  private void dropAll(Protocol protocol) throws Exception {
    var tables = new ArrayList<String>(read(one, TABLES));
    Collections.reverse(tables);
    protocol.send(one, tables.stream().map(table -> "DROP TABLE \"" + table + '"').toList());
    awaitEqual();
    assertThat(read(other, TABLES)).isEmpty();
  }

  private static VerdigrisClient http(Agent agent) {
    return new VerdigrisClient(
        URI.create("http://127.0.0.1:" + agent.apiAddresses().getFirst().getPort()), null);
  }

  private static List<String> read(Agent agent, String query) {
    var rows = new ArrayList<String>();
    http(agent)
        .query(
            Statement.of(query),
            null,
            new RowSink() {
              @Override
              public void columns(List<String> names) {}

              @Override
              public void row(List<Object> values) {
                rows.add(values.stream().map(String::valueOf).collect(Collectors.joining("|")));
              }
            });
    return rows;
  }
}

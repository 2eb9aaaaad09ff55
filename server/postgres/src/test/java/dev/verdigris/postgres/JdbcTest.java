package dev.verdigris.postgres;

import dev.verdigris.postgres.jdbc.Case;
import dev.verdigris.postgres.jdbc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the shared client compatibility cases against a node with pgjdbc.
class JdbcTest {
  /// The connection properties that select each of pgjdbc's protocol modes.
  private static final List<Map<String, String>> MODES =
      List.of(
          Map.of(),
          Map.of("preferQueryMode", "simple"),
          Map.of("prepareThreshold", "1", "reWriteBatchedInserts", "true"));

  private static PostgresNode node;

  @BeforeAll
  static void start() throws IOException {
    node =
        new PostgresNode(
            Files.readString(Path.of("../../testing/postgres/clients/tables/node.sql")));
  }

  @AfterAll
  static void close() {
    node.close();
  }

  static Stream<Arguments> cases() {
    return MODES.stream()
        .flatMap(mode -> Case.all().stream().map(testCase -> Arguments.of(testCase, mode)));
  }

  @ParameterizedTest(name = "{0} {1}")
  @MethodSource("cases")
  @Timeout(value = 1, unit = TimeUnit.MINUTES)
  @Tag("long")
  void pgjdbcPassesCompatibilityCase(Case testCase, Map<String, String> mode) throws Exception {
    var properties = new Properties();
    properties.putAll(mode);
    properties.setProperty("user", "admin");
    properties.setProperty("password", PostgresNode.PASSWORD);
    testCase
        .body()
        .run(new Server("127.0.0.1", node.passwordPort(), PostgresNode.DATABASE, properties));
  }
}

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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// That Java programs can use a node as a PostgreSQL, by the cases that all clients do.
class JdbcTest {
  /// The ways in which pgjdbc speaks the protocol, by what is set for them.
  private static final List<Map<String, String>> WAYS =
      List.of(
          Map.of(),
          Map.of("preferQueryMode", "simple"),
          Map.of("prepareThreshold", "1", "reWriteBatchedInserts", "true"));

  private static PostgresNode node;

  @BeforeAll
  static void start() throws IOException {
    node = new PostgresNode(Files.readString(Path.of("clients/tables/node.sql")));
  }

  @AfterAll
  static void close() {
    node.close();
  }

  static Stream<Arguments> cases() {
    return WAYS.stream().flatMap(way -> Case.all().stream().map(each -> Arguments.of(each, way)));
  }

  @ParameterizedTest(name = "{0} {1}")
  @MethodSource("cases")
  @Timeout(value = 1, unit = TimeUnit.MINUTES)
  void pgjdbcFindsAPostgres(Case each, Map<String, String> way) throws Exception {
    var properties = new Properties();
    properties.putAll(way);
    properties.setProperty("user", "admin");
    properties.setProperty("password", PostgresNode.PASSWORD);
    each.work()
        .run(new Server("127.0.0.1", node.passwordPort(), PostgresNode.DATABASE, properties));
  }
}

package dev.verdigris.postgres.functions;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ClientStatementsTest {
  private static SqlRunner client;

  @BeforeAll
  static void open(@TempDir Path directory) {
    client = new SqlRunner(directory);
  }

  @AfterAll
  static void close() {
    client.close();
  }

  static List<String> statements() {
    return SqlRunner.lines("client-statements.sql");
  }

  @ParameterizedTest
  @MethodSource("statements")
  void runsDriverAndToolQueriesWithoutError(String sql) {
    assertThatCode(() -> client.rows(sql)).doesNotThrowAnyException();
  }
}

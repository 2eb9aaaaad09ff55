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
  private static Client client;

  @BeforeAll
  static void open(@TempDir Path folder) {
    client = new Client(folder);
  }

  @AfterAll
  static void close() {
    client.close();
  }

  static List<String> statements() {
    return Client.lines("client-statements.sql");
  }

  @ParameterizedTest
  @MethodSource("statements")
  void whatDriversAndToolsAskIsAnswered(String sql) {
    assertThatCode(() -> client.rows(sql)).doesNotThrowAnyException();
  }
}

package dev.verdigris.sql.lexer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WhitespaceTest {
  @ParameterizedTest(name = "[{index}]")
  @ValueSource(strings = {" \013\013", "-- comment\n\013", "\uFEFF"})
  void lexerAndBindingSkipWhatSqliteSkips(String space) {
    try (Connection sqlite = Connection.openMemory()) {
      sqlite.exec("SELECT 1 + " + space + "2");
      assertThat(sqlite.prepareFirst(space)).isNull();
    }
    assertThat(StatementText.split(space)).isEmpty();
  }
}

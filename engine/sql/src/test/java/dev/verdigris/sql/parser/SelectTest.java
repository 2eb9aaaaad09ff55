package dev.verdigris.sql.parser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.Bytecode;
import dev.verdigris.sqlite.Connection;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SelectTest {
  private static final Connection CONNECTION = Bytecode.openWithTables();

  @AfterAll
  static void close() {
    CONNECTION.close();
  }

  static List<String> selects() {
    return Bytecode.statements("selects.txt");
  }

  @ParameterizedTest
  @MethodSource("selects")
  void printedQueryCompilesToSameBytecode(String sql) {
    String printed = Sql.parseSelect(sql).sql();
    assertThat(Bytecode.of(CONNECTION, printed))
        .as(printed)
        .isEqualTo(Bytecode.of(CONNECTION, sql));
  }
}

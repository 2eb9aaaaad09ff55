package dev.verdigris.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sql.lexer.StatementText;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ParameterValuesTest {
  private final ParameterValues values = new ParameterValues();

  @BeforeEach
  void addValues() {
    values.add("a");
    values.add("b");
    values.addNamed(":n=x", text -> text);
  }

  private List<String> bind(String sql) {
    return values.bindTo(StatementText.split(sql)).stream()
        .map(statement -> statement.params().toString())
        .toList();
  }

  /// SQLite gives `?N` the position N, and any other parameter the position after the highest.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT ?, :n; SELECT :n, ?  | [[a, x], [x, b]]
          SELECT ?2, :n; SELECT ?1    | [[null, b, x], [a]]
          SELECT ?1, ?, :n, :n        | [[a, b, x]]
          """)
  void statementsShareTheValues(String sql, String bound) {
    assertThat(bind(sql)).hasToString(bound);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT ?3, :n           | there is no value for ?3
          SELECT ?0, :n           | there is no value for ?0
          SELECT ?99999999999, :n | there is no value for ?99999999999
          SELECT ?, :n            | the SQL uses 1 of the 2 given
          """)
  void missingOrUnusedValueIsRejected(String sql, String message) {
    assertThatThrownBy(() -> bind(sql))
        .isInstanceOf(SqlInputException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource({"x, is not NAME=VALUE", "=x, is not NAME=VALUE", "@n=y, n has two values"})
  void malformedOrRepeatedAssignmentIsRejected(String assignment, String message) {
    assertThatThrownBy(() -> values.addNamed(assignment, text -> text))
        .isInstanceOf(SqlInputException.class)
        .hasMessageContaining(message);
  }
}

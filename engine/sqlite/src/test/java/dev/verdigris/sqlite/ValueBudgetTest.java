package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueBudgetTest {
  private static final String TWO_VALUES = "SELECT randomblob(600000), randomblob(600000)";

  private final Connection connection = Connection.openMemory();

  @AfterEach
  void close() {
    connection.close();
  }

  @Test
  void valuesOfOneRowShareTheBudget() {
    connection.setValueBudget(1 << 20);

    assertThatThrownBy(() -> run(TWO_VALUES))
        .hasMessageContaining("interrupted: a value exceeds 512 KiB");
    run("SELECT randomblob(1000000)");

    connection.setValueBudget(0);
    run(TWO_VALUES);
  }

  @Test
  void budgetDoesNotRaiseALowerLimit() {
    connection.limit(Limit.VALUE_BYTES, 1_000);
    connection.setValueBudget(1 << 20);

    assertThatThrownBy(() -> run("SELECT randomblob(2000)")).hasMessageContaining("too big");
  }

  @Test
  void abortDuringAStepRestoresTheOriginalLimit() {
    connection.setValueBudget(1 << 20);
    connection.stopWhen(() -> {
      connection.denyLargeValues();
      return true;
    });
    assertThatThrownBy(
            () -> run("WITH n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT max(i) FROM n"))
        .isInstanceOf(SqliteException.class);

    connection.stopWhen(null);
    connection.clearAbort();
    connection.setValueBudget(0);

    run("SELECT randomblob(2000000)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '→',
      quoteCharacter = '§',
      textBlock =
          """
          SELECT a || b, f(g (c))                  → 3
          INSERT INTO t VALUES (1), (2), (3), (4)  → 1
          SELECT 'it''s (||', "(", `(`, [(] -- (   → 0
          SELECT f /* ' , */ (1), f /* ' */ (2)    → 2
          """)
  void countsFunctionCallsAndConcatenations(String sql, int count) {
    assertThat(ValueBudget.countOperations(sql)).isEqualTo(count);
  }

  private void run(String sql) {
    try (Statement statement = connection.prepare(sql)) {
      statement.run();
    }
  }
}

package dev.verdigris.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PrinterTest {
  @Test
  void randomTreesRoundTripThroughPrinterAndParser() {
    for (long seed = 0; seed < 1_000; seed++) {
      Select select = new RandomTrees(new Random(seed)).select(3);
      String sql = select.sql();
      assertThat(Sql.parse(sql)).as("seed " + seed + ": " + sql).isEqualTo(select);
    }
  }

  /// Compares with a fully parenthesized form, which does not depend on any precedence rule.
  @Test
  void minimalParenthesesPreserveMeaningInSqlite() {
    int compared = 0;
    try (Connection connection = Connection.openMemory()) {
      connection.exec("CREATE TABLE t (id, name, age)");
      for (long seed = 0; seed < 2_000; seed++) {
        Expression expression = new RandomOperators(new Random(seed)).expression(4);
        String from = " AS x FROM t";
        var explicit = new StringBuilder();
        RandomOperators.writeWithAllParentheses(expression, explicit);
        try {
          var expected = Bytecode.of(connection, "SELECT " + explicit + from);
          compared++;
          assertThat(Bytecode.of(connection, "SELECT " + expression.sql() + from))
              .as("seed " + seed + ": " + expression.sql() + "\n is " + explicit)
              .isEqualTo(expected);
        } catch (SqliteException rejected) {
          assertThat(rejected.message()).as("seed " + seed).contains("row value");
        }
      }
    }
    assertThat(compared).isGreaterThan(1_500);
  }
}

package dev.verdigris.crr.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import org.junit.jupiter.api.Test;

class EngineSqlTest {
  @Test
  void runningStatementIsNeverEvicted() {
    try (var connection = Connection.openMemory();
        var sql = new EngineSql(connection)) {
      Statement running = sql.get("VALUES (1), (2)");
      running.step();
      for (int i = 0; i <= EngineSql.STATEMENTS_MAX; i++) {
        assertThat(sql.queryLong("SELECT " + i)).isEqualTo(i);
      }
      assertThat(running.step()).isTrue();
      assertThat(running.columnLong(0)).isEqualTo(2);
    }
  }
}

package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class StatementCacheTest {
  private static final MemoryPlan PLAN = MemoryPlan.PROCESS;

  @Test
  void largeStatementsAreEvictedBelowTheCountLimitAndReleasedOnClose() {
    long before = PLAN.usedBytes(MemoryUse.SQL_CACHE);
    try (Connection connection = Connection.openMemory()) {
      for (int i = 0; i < 100; i++) {
        connection.cached(wide(i)).close();
      }

      assertThat(PLAN.usedBytes(MemoryUse.SQL_CACHE) - before).isBetween(100_000L, 4L << 20);
    }
    assertThat(PLAN.usedBytes(MemoryUse.SQL_CACHE)).isEqualTo(before);
  }

  @Test
  void fullShareEvictsInternalStatementsOnlyAfterTheTransaction() {
    try (Connection connection = Connection.openMemory();
        var sql = new PreparedStatements(connection);
        MemoryAccount others = PLAN.open(MemoryUse.SQL_CACHE)) {
      others.set(PLAN.limitBytes(MemoryUse.SQL_CACHE));
      sql.control("BEGIN");
      Statement first = sql.get(wide(0));
      for (int i = 1; i < 10; i++) {
        sql.run(wide(i));
      }
      Statement small = sql.get("SELECT 1");
      sql.control("SAVEPOINT s");
      assertThat(first.rows().number()).isZero();

      sql.control("COMMIT");

      assertThat(sql.get(wide(0))).isNotSameAs(first);
      assertThat(sql.get("SELECT 1")).isSameAs(small);
    }
  }

  @Test
  void largeParameterIsFreedAfterTheTransaction() {
    String length = "SELECT ifnull(length(?1), -1)";
    try (Connection connection = Connection.openMemory();
        var sql = new PreparedStatements(connection)) {
      sql.control("BEGIN");
      assertThat(sql.get(length).bindBlob(1, new byte[1 << 20]).rows().number()).isEqualTo(1 << 20);

      sql.control("COMMIT");

      assertThat(sql.queryLong(length)).isEqualTo(-1);
    }
  }

  private static String wide(int first) {
    return "SELECT " + first + ", random()".repeat(1_000);
  }
}

package dev.verdigris.sim.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Shows the one behavior of SQLite by which [SequentialApplication] lets a node differ from it.
class PlainSqliteTest {
  /// SQLite counts deferred violations. A new parent lowers the count by its children, also by older
  /// orphans that were never counted, and SQLite skips the remaining child tables at a count of 0.
  /// The order of tables differs between nodes, which makes this a documented difference.
  @ParameterizedTest
  @CsvSource({"a, b, false", "b, a, true"})
  void plainSqliteWithOrphansDependsOnTheOrderOfTables(String first, String second, boolean commits)
      throws SQLException {
    String child = "CREATE TABLE %s (p REFERENCES parent DEFERRABLE INITIALLY DEFERRED)";
    try (var sqlite = new PlainSqlite()) {
      sqlite.transact(
          List.of(
              PlainSqlite.FOREIGN_KEYS_OFF,
              "CREATE TABLE parent (id INTEGER PRIMARY KEY)",
              child.formatted(first),
              child.formatted(second),
              "INSERT INTO b VALUES (1), (1)"));

      assertThat(
              sqlite.transact(List.of("INSERT INTO a VALUES (1)", "INSERT INTO parent VALUES (1)")))
          .isEqualTo(commits);
    }
  }
}

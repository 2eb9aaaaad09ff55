package dev.verdigris.store.database;

import static dev.verdigris.store.testing.TestStores.replicate;
import static dev.verdigris.store.testing.TestStores.select;
import static dev.verdigris.store.testing.TestStores.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.testing.TestStores;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the recovery of the rows that a drop of their table had not seen.
class DroppedTableRecoveryTest {
  @TempDir private Path directory;
  private Store store;

  @BeforeEach
  void loseTable() {
    store = open(1);
    try (Store behind = open(2)) {
      write(store, "CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT, n INT, extra INT)");
      replicate(store, behind);
      write(store, "INSERT INTO t VALUES (1, 'a', 1, 0), (2, 'b', 2, 0), (3, 'deleted', 3, 0)");
      write(store, "DELETE FROM t WHERE id = 3", "ALTER TABLE t RENAME name TO title");
      write(store, "ALTER TABLE t DROP n", "ALTER TABLE t ADD n INT", "UPDATE t SET n = id + 10");
      write(store, "ALTER TABLE t ADD role TEXT DEFAULT 'admin'");
      write(store, "UPDATE t SET role = 'editor' WHERE id = 2");
      write(behind, "DROP TABLE t");
      replicate(behind, store);
    }
    write(store, "CREATE TABLE t(id INTEGER PRIMARY KEY, title TEXT NOT NULL, n INT)");
    SnapshotFile.copy(directory.resolve("1.db"), directory.resolve("backup.db"), () -> false);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Store open(int actor) {
    Store opened = TestStores.open(directory.resolve(actor + ".db"), actor, List.of());
    opened.setDdlMode(Deadline.NONE, Ddl.CLUSTER);
    return opened;
  }

  private TableRecovery.Report recover(String dropped, @Nullable String where) {
    return new TableRecovery(store, new TableRecovery.Request("t", where, false, false, dropped))
        .run(directory.resolve("backup.db"), directory.resolve("scratch.db"));
  }

  @Test
  void rowsReturnUnderTheLastNamesOfTheirColumns() {
    TableRecovery.Report report = recover("t", null);

    assertThat(select(store, "SELECT * FROM t")).containsExactly("[1,\"a\",11]", "[2,\"b\",12]");
    assertThat(report.ignoredColumns()).contains("extra");
    assertThat(report.unwrittenColumns()).isEmpty();
  }

  @Test
  void columnIsReportedIfOlderRowGetsItsPresentDefault() {
    write(store, "ALTER TABLE t ADD role TEXT DEFAULT 'guest'");

    TableRecovery.Report report = recover("t", null);

    assertThat(select(store, "SELECT role FROM t")).containsExactly("[\"guest\"]", "[\"editor\"]");
    assertThat(report.unwrittenColumns()).containsExactly("role");
  }

  @Test
  void columnIsNotReportedIfEverySelectedRowHasItsValue() {
    write(store, "ALTER TABLE t ADD role TEXT DEFAULT 'guest'");

    assertThat(recover("t", "id = 2").unwrittenColumns()).isEmpty();
  }

  @Test
  void conditionSelectsRows() {
    recover("t", "id > 1");

    assertThat(select(store, "SELECT id FROM t")).containsExactly("[2]");
  }

  @Test
  void unknownIdentityIsRejectedWithThoseThatHaveRows() {
    assertThatThrownBy(() -> recover("new_t", null))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("it has such rows of: t");
  }
}

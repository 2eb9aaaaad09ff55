package dev.verdigris.store.database;

import static dev.verdigris.store.database.Peers.sendAll;
import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sqlite.SqliteException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests, on two nodes, the PostgreSQL forms of `ALTER TABLE` that SQLite does not support.
class AlterTableTest {
  @AutoClose private final ReplicaGroup group = new ReplicaGroup(1_000_000_000L);
  private final Replica a = group.open();
  private final Replica b = group.open();

  @Test
  void concurrentNullReappearsWhenNotNullIsDropped() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT DEFAULT 'none', n INTEGER UNIQUE)");
    group.syncAll();
    run(b, "INSERT INTO t VALUES (1, NULL, NULL), (2, 'x', NULL), (3, 'y', 3)");
    run(a, "ALTER TABLE t ALTER x SET NOT NULL, ALTER n SET NOT NULL");
    group.syncAll();
    Replica late = group.open();
    sendAll(a, late);
    for (Replica replica : group.all()) {
      assertThat(text(replica, "SELECT id, x, n < 0 FROM t WHERE n <> 0 OR id = 1"))
          .isEqualTo("1,none,0 2,x,1 3,y,0");
      assertThat(text(replica, "SELECT key, value, other_key FROM verdigris_conflicts"))
          .isEqualTo("2,0,1");
    }
    run(b, "ALTER TABLE t ALTER x DROP NOT NULL, ALTER n DROP NOT NULL");
    group.syncAll();
    for (Replica replica : group.all()) {
      assertThat(text(replica, "SELECT * FROM t")).isEqualTo("1,null,null 2,x,null 3,y,3");
      assertThat(text(replica, "SELECT * FROM verdigris_conflicts")).isEmpty();
    }
  }

  @Test
  void setNotNullFailsIfRowsContainNull() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT DEFAULT 'none')",
        "INSERT INTO t VALUES (1, NULL)");
    assertThatThrownBy(() -> run(a, "ALTER TABLE t ALTER x SET NOT NULL"))
        .hasMessageContaining("has rows without a value for it");
  }

  @Test
  void rowsKeepTheirValueWhenDefaultIsDropped() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT)", "INSERT INTO t VALUES (1, 'x')");
    group.syncAll();
    run(b, "INSERT INTO t VALUES (2, 'y')");
    run(
        a,
        "ALTER TABLE t ADD COLUMN kind VARCHAR(9) DEFAULT 'it''s' NOT NULL",
        "ALTER TABLE t ALTER COLUMN kind DROP DEFAULT");
    group.syncAll();
    Replica late = group.open();
    sendAll(a, late);
    for (Replica replica : group.all()) {
      assertThat(text(replica, "SELECT * FROM t")).isEqualTo("1,x,it's 2,y,it's");
      assertThatThrownBy(() -> run(replica, "INSERT INTO t(id, x) VALUES (3, 'z')"))
          .hasMessageContaining("NOT NULL constraint failed: t.kind");
    }
    run(
        b,
        "ALTER TABLE t ALTER kind SET DEFAULT 'new', ALTER kind DROP NOT NULL",
        "INSERT INTO t(id, x) VALUES (3, 'z')");
    group.syncAll();
    for (Replica replica : group.all()) {
      assertThat(text(replica, "SELECT kind FROM t")).isEqualTo("it's it's new");
    }
  }

  @Test
  void columnTypeChangeReachesAllNodes() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, n TEXT)", "INSERT INTO t VALUES (1, '07')");
    run(a, "ALTER TABLE t ALTER COLUMN n TYPE integer USING n::integer");
    group.syncAll();
    for (Replica replica : group.all()) {
      assertThat(text(replica, "SELECT n, typeof(n) FROM t")).isEqualTo("7,integer");
    }
    run(b, "ALTER TABLE t ALTER COLUMN n SET DATA TYPE text");
    group.syncAll();
    assertThat(text(a, "SELECT n FROM t")).isEqualTo("07");
  }

  @Test
  void oneStatementCanMakeSeveralChanges() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT, y TEXT)",
        "CREATE INDEX i ON t(x)",
        "ALTER TABLE ONLY t ADD COLUMN p TEXT, ADD COLUMN IF NOT EXISTS x TEXT, "
            + "DROP COLUMN y CASCADE, DROP COLUMN IF EXISTS z, "
            + "ADD CONSTRAINT short CHECK (length(p) < 3)");
    group.syncAll();
    assertThat(text(b, "SELECT name FROM pragma_table_info('t')")).isEqualTo("id x p");
    assertThat(text(b, "SELECT name FROM pragma_index_list('t')")).isEqualTo("i");
    assertThatThrownBy(() -> run(b, "INSERT INTO t(p) VALUES ('long')"))
        .hasMessageContaining("CHECK constraint failed: short");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n INT CHECK (n > 0)                         | t_n_check
          n INT, CHECK (n > 0)                        | t_check
          n INT CONSTRAINT positive CHECK (n > 0)     | positive
          n INT, CONSTRAINT "Positive" CHECK (n > 0)  | "Positive"
          """)
  void constraintIsDroppedByItsPostgresName(String columns, String name) {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, " + columns + ")",
        "ALTER TABLE t DROP CONSTRAINT " + name,
        "INSERT INTO t VALUES (1, -1)",
        "ALTER TABLE t DROP CONSTRAINT IF EXISTS " + name);
    group.syncAll();
    assertThat(text(b, "SELECT n FROM t")).isEqualTo("-1");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          n INT CHECK (n > 0)                         | t_n_check
          n INT, CONSTRAINT positive CHECK (n > 0)    | positive
          """)
  void constraintRenameReachesAllNodes(String columns, String name) {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, " + columns + ")",
        "ALTER TABLE t RENAME CONSTRAINT " + name + " TO above_zero",
        "ALTER TABLE t RENAME CONSTRAINT t_pkey TO key_of_t");
    group.syncAll();
    assertThatThrownBy(() -> run(b, "INSERT INTO t(n) VALUES (-1)"))
        .hasMessageContaining("CHECK constraint failed: above_zero");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ALTER TABLE t ALTER COLUMN missing DROP DEFAULT     | no such column: "missing"
          ALTER TABLE t RENAME CONSTRAINT missing TO x        | no such constraint: missing
          ALTER TABLE t DROP CONSTRAINT missing               | no such constraint: missing
          """)
  void alteringMissingColumnOrConstraintFails(String sql, String message) {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT)");
    assertThatThrownBy(() -> run(a, sql))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining(message);
  }
}

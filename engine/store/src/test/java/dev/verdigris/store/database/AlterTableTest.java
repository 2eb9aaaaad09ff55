package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Ddl;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests, on two nodes, the PostgreSQL forms of `ALTER TABLE` that SQLite does not support.
class AlterTableTest {
  private final List<Replica> replicas = new ArrayList<>();
  private final Replica a = replica();
  private final Replica b = replica();

  private Replica replica() {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(1, replicas.size() + 1)),
            new HybridClock(() -> 1_000_000_000L));
    replica.setDdlMode(Ddl.CLUSTER);
    replicas.add(replica);
    return replica;
  }

  @AfterEach
  void checkAndClose() {
    Replicas.checkAndClose(replicas);
  }

  private static void run(Replica replica, String... statements) {
    replica.transact(
        session -> {
          List.of(statements).forEach(session::execute);
          return true;
        });
  }

  private void syncAll() {
    for (int round = 0; round < 2; round++) {
      for (Replica from : replicas) {
        replicas.stream().filter(to -> to != from).forEach(to -> sendAll(from, to));
      }
    }
  }

  private static void sendAll(Replica from, Replica to) {
    from.versionVector()
        .forEach(
            (actor, versions) -> {
              var changesets = new ArrayList<Changeset>();
              from.read(
                  new Need.Whole(actor, VersionRange.of(1, versions.head().value())),
                  changesets::add);
              assertThat(to.apply(changesets).parked()).isEmpty();
            });
  }

  private static String rows(Replica replica, String sql) {
    var rows = new ArrayList<String>();
    try (var all = replica.connection().prepare(sql)) {
      while (all.step()) {
        var row = new ArrayList<String>();
        for (int column = 0; column < all.columnCount(); column++) {
          row.add(String.valueOf(all.columnText(column)));
        }
        rows.add(String.join(",", row));
      }
    }
    return String.join(" ", rows);
  }

  @Test
  void concurrentNullReappearsWhenNotNullIsDropped() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT DEFAULT 'none', n INTEGER UNIQUE)");
    syncAll();
    run(b, "INSERT INTO t VALUES (1, NULL, NULL), (2, 'x', NULL), (3, 'y', 3)");
    run(a, "ALTER TABLE t ALTER x SET NOT NULL, ALTER n SET NOT NULL");
    syncAll();
    Replica late = replica();
    sendAll(a, late);
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT id, x, n < 0 FROM t WHERE n <> 0 OR id = 1"))
          .isEqualTo("1,none,0 2,x,1 3,y,0");
      assertThat(rows(replica, "SELECT key, value, other_key FROM verdigris_conflicts"))
          .isEqualTo("2,0,1");
    }
    run(b, "ALTER TABLE t ALTER x DROP NOT NULL, ALTER n DROP NOT NULL");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT * FROM t")).isEqualTo("1,null,null 2,x,null 3,y,3");
      assertThat(rows(replica, "SELECT * FROM verdigris_conflicts")).isEmpty();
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
    syncAll();
    run(b, "INSERT INTO t VALUES (2, 'y')");
    run(
        a,
        "ALTER TABLE t ADD COLUMN kind VARCHAR(9) DEFAULT 'it''s' NOT NULL",
        "ALTER TABLE t ALTER COLUMN kind DROP DEFAULT");
    syncAll();
    Replica late = replica();
    sendAll(a, late);
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT * FROM t")).isEqualTo("1,x,it's 2,y,it's");
      assertThatThrownBy(() -> run(replica, "INSERT INTO t(id, x) VALUES (3, 'z')"))
          .hasMessageContaining("NOT NULL constraint failed: t.kind");
    }
    run(
        b,
        "ALTER TABLE t ALTER kind SET DEFAULT 'new', ALTER kind DROP NOT NULL",
        "INSERT INTO t(id, x) VALUES (3, 'z')");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT kind FROM t")).isEqualTo("it's it's new");
    }
  }

  @Test
  void columnTypeChangeReachesAllNodes() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, n TEXT)", "INSERT INTO t VALUES (1, '07')");
    run(a, "ALTER TABLE t ALTER COLUMN n TYPE integer USING n::integer");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT n, typeof(n) FROM t")).isEqualTo("7,integer");
    }
    run(b, "ALTER TABLE t ALTER COLUMN n SET DATA TYPE text");
    syncAll();
    assertThat(rows(a, "SELECT n FROM t")).isEqualTo("07");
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
    syncAll();
    assertThat(rows(b, "SELECT name FROM pragma_table_info('t')")).isEqualTo("id x p");
    assertThat(rows(b, "SELECT name FROM pragma_index_list('t')")).isEqualTo("i");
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
    syncAll();
    assertThat(rows(b, "SELECT n FROM t")).isEqualTo("-1");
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
    syncAll();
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

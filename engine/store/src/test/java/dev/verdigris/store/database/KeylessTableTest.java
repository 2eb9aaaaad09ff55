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

/// Tests, on two nodes, tables that get their primary key after their rows, as in a database dump.
class KeylessTableTest {
  private final List<Replica> replicas = new ArrayList<>();
  private final Replica a = replica();
  private final Replica b = replica();

  private Replica replica() {
    Replica replica =
        Replica.open(
            ReplicaConfig.memory(new ActorId(1, replicas.size() + 1)),
            new HybridClock(() -> 1_798_761_600_000_000_000L));
    replica.setDdlMode(Ddl.CLUSTER);
    replicas.add(replica);
    return replica;
  }

  @AfterEach
  void checkAndClose() {
    Replicas.checkAndClose(replicas);
  }

  /// @return the notices that the client receives
  private static List<String> run(Replica replica, String... statements) {
    return replica
        .<List<String>, RuntimeException>transact(
            session -> {
              var notices = new ArrayList<String>();
              for (String statement : statements) {
                session.execute(statement);
                String notice = session.takeNotice();
                if (notice != null) {
                  notices.add(notice);
                }
              }
              return notices;
            })
        .value();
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
  void tableIsLocalUntilItGetsPrimaryKeyAndThenReplicatesItsRows() {
    assertThat(run(a, "CREATE TABLE t(id integer NOT NULL, name TEXT, n INT DEFAULT 4)"))
        .singleElement()
        .asString()
        .contains("table t and its rows exist only on this node")
        .contains("ADD PRIMARY KEY");
    run(
        a,
        "INSERT INTO t(id, name) VALUES (2, 'Bo'), (1, 'Ida')",
        "CREATE INDEX t_n ON t(n)",
        "ALTER TABLE ONLY t ADD CONSTRAINT t_name UNIQUE (name)");
    syncAll();
    assertThat(rows(b, "SELECT 1 FROM sqlite_schema WHERE name = 't'")).isEmpty();
    assertThat(run(a, "ALTER TABLE ONLY t ADD CONSTRAINT t_pkey PRIMARY KEY (id)")).isEmpty();
    syncAll();
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("1,Ida,4 2,Bo,4");
    assertThat(rows(b, "SELECT name FROM pragma_index_list('t') WHERE origin = 'c'"))
        .isEqualTo("t_n");
    assertThatThrownBy(() -> run(b, "INSERT INTO t(name) VALUES ('Ida')"))
        .hasMessageContaining("UNIQUE constraint failed: t.name");
    run(b, "INSERT INTO t(name) VALUES ('Eve')");
    syncAll();
    assertThat(rows(a, "SELECT name, n FROM t WHERE id > 1000")).isEqualTo("Eve,4");
  }

  @Test
  void addingPrimaryKeyIsTransactional() {
    run(a, "CREATE TABLE u(id TEXT)", "INSERT INTO u VALUES ('kept')");
    a.transact(
        session -> {
          session.execute("CREATE TABLE t(id TEXT, x)");
          session.execute("INSERT INTO t VALUES ('a', 1)");
          session.execute("ALTER TABLE t ADD PRIMARY KEY (id)");
          session.savepoint("s");
          session.execute("ALTER TABLE u ADD PRIMARY KEY (id)");
          session.rollbackTo("s");
          return session.execute("INSERT INTO u VALUES ('kept')");
        });
    syncAll();
    assertThat(rows(b, "SELECT * FROM t")).isEqualTo("a,1");
    assertThat(rows(b, "SELECT 1 FROM sqlite_schema WHERE name = 'u'")).isEmpty();
    assertThat(rows(a, "SELECT * FROM u")).isEqualTo("kept kept");
  }

  @Test
  void sequenceColumnsGetGeneratedValues() {
    run(
        a,
        "CREATE TABLE t(id bigint NOT NULL, n int, x TEXT)",
        "INSERT INTO t VALUES (1, 1, 'a')",
        "ALTER TABLE t ALTER COLUMN id ADD GENERATED BY DEFAULT AS IDENTITY (START WITH 1)",
        "ALTER TABLE ONLY t ALTER COLUMN n SET DEFAULT nextval('public.t_n_seq'::regclass)",
        "INSERT INTO t(x) VALUES ('b')",
        "ALTER TABLE t ADD PRIMARY KEY (id)");
    syncAll();
    run(b, "INSERT INTO t(x) VALUES ('c')");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT x, id > 1000, n > 1000 FROM t ORDER BY x"))
          .isEqualTo("a,0,0 b,1,1 c,1,1");
      assertThat(rows(replica, "SELECT count(DISTINCT id), count(DISTINCT n) FROM t"))
          .isEqualTo("3,3");
    }
  }

  @Test
  void generatedKeyHas32BitsIfDeclaredAsInt() {
    run(
        a,
        "CREATE TABLE t(id int)",
        "ALTER TABLE t ALTER id SET DEFAULT nextval('s')",
        "ALTER TABLE t ADD PRIMARY KEY (id)",
        "INSERT INTO t DEFAULT VALUES",
        "CREATE TABLE u(id bigint PRIMARY KEY)",
        "ALTER TABLE u ALTER id ADD GENERATED ALWAYS AS IDENTITY",
        "ALTER TABLE u ALTER id SET DEFAULT nextval('s')",
        "INSERT INTO u DEFAULT VALUES");
    syncAll();
    assertThat(rows(b, "SELECT t.id < 1 << 31, u.id > 1 << 31 FROM t, u")).isEqualTo("1,1");
  }

  @Test
  void existingRowsGetKeysWhenKeyColumnIsAdded() {
    run(
        a,
        "CREATE TABLE t AS SELECT 'a' AS x UNION ALL SELECT 'b'",
        "ALTER TABLE t ADD COLUMN id INTEGER PRIMARY KEY");
    syncAll();
    assertThat(rows(b, "SELECT x FROM t WHERE id > 1000")).isEqualTo("a b");
  }

  /// This happens when two instances of an application start at the same time.
  @Test
  void twoNodesCanAddKeyToTablesWithTheSameName() {
    for (Replica replica : replicas) {
      run(replica, "CREATE TABLE t(id INT NOT NULL, x TEXT)", "INSERT INTO t VALUES (1, 'x')");
    }
    run(b, "INSERT INTO t VALUES (2, 'of b')", "ALTER TABLE t ADD COLUMN y INT");
    run(a, "ALTER TABLE t ADD CONSTRAINT t_pk PRIMARY KEY (id)");
    syncAll();
    assertThat(rows(b, "SELECT x FROM t")).as("the local table is unchanged").isEqualTo("x of b");
    run(b, "ALTER TABLE t ADD CONSTRAINT t_pk PRIMARY KEY (id)");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT id, x, y FROM t")).isEqualTo("1,x,null 2,of b,null");
    }
  }

  @Test
  void localTableCannotReplaceClusterTableWithDifferentKey() {
    run(b, "CREATE TABLE t(id INT, x TEXT)", "INSERT INTO t VALUES (7, 'of b')");
    run(a, "CREATE TABLE t(x TEXT PRIMARY KEY)", "INSERT INTO t VALUES ('of a')");
    syncAll();
    assertThatThrownBy(() -> run(b, "ALTER TABLE t ADD PRIMARY KEY (id)"))
        .hasMessageContaining(
            "with a different primary key; rename the local table with ALTER TABLE … RENAME TO …");
    run(b, "ALTER TABLE t RENAME TO u", "ALTER TABLE u ADD PRIMARY KEY (id)");
    b.setDdlMode(Ddl.CLUSTER);
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT * FROM t")).isEqualTo("of a");
      assertThat(rows(replica, "SELECT * FROM u")).isEqualTo("7,of b");
    }
  }

  @Test
  void droppedAndReloadedTableHasOnlyReloadedRows() {
    run(a, "CREATE TABLE t(id INT PRIMARY KEY, x TEXT)", "INSERT INTO t VALUES (1, 'a'), (2, 'b')");
    syncAll();
    run(
        b,
        "ALTER TABLE IF EXISTS ONLY t DROP CONSTRAINT IF EXISTS t_pkey",
        "ALTER TABLE IF EXISTS ONLY none DROP CONSTRAINT IF EXISTS none_pkey");
    assertThat(rows(b, "SELECT x FROM t")).isEqualTo("a b");
    run(
        b,
        "DROP TABLE IF EXISTS t",
        "CREATE TABLE t(id INT NOT NULL, x TEXT)",
        "INSERT INTO t VALUES (1, 'c'), (3, 'd')");
    run(b, "ALTER TABLE ONLY t ADD CONSTRAINT t_pkey PRIMARY KEY (id)");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT * FROM t")).isEqualTo("1,c 3,d");
    }
  }

  @Test
  void addingKeyFailsOnDuplicateOrNullValues() {
    run(a, "CREATE TABLE t(id INT, x TEXT)", "INSERT INTO t VALUES (1, 'a'), (1, 'b')");
    assertThatThrownBy(() -> run(a, "ALTER TABLE t ADD PRIMARY KEY (id)"))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("several rows with the same primary key (id)");
    run(a, "UPDATE t SET id = NULL WHERE x = 'b'");
    assertThatThrownBy(() -> run(a, "ALTER TABLE t ADD PRIMARY KEY (id)"))
        .hasMessageContaining("with NULL in the primary key (id)");
    assertThat(rows(a, "SELECT * FROM t")).isEqualTo("1,a null,b");
  }

  @Test
  void keyOfReplicatedTableCannotBeChanged() {
    run(a, "CREATE TABLE t(id INT, x TEXT, CONSTRAINT named PRIMARY KEY (id))");
    assertThatThrownBy(() -> run(a, "ALTER TABLE t DROP CONSTRAINT named"))
        .hasMessageContaining("cannot drop the primary key of table 't'");
    assertThatThrownBy(() -> run(a, "ALTER TABLE t ADD PRIMARY KEY (x)"))
        .hasMessageContaining("more than one primary key");
  }

  /// `sqlite3 .dump` writes tables in the order of their creation.
  @Test
  void childrenMayPrecedeParentsWhenForeignKeysAreOff() {
    run(
        a,
        "PRAGMA foreign_keys=OFF",
        "CREATE TABLE child(id INTEGER PRIMARY KEY, p INT REFERENCES parent(id))",
        "INSERT INTO child VALUES (1, 7), (2, 8)",
        "CREATE TABLE parent(id INTEGER PRIMARY KEY)",
        "INSERT INTO parent VALUES (7)");
    syncAll();
    for (Replica replica : replicas) {
      assertThat(rows(replica, "SELECT * FROM child")).isEqualTo("1,7 2,8");
      assertThat(rows(replica, "SELECT key, value FROM verdigris_conflicts")).isEqualTo("2,8");
    }
    assertThatThrownBy(() -> run(a, "INSERT INTO child VALUES (3, 9)"))
        .hasMessageContaining("FOREIGN KEY constraint failed");
  }
}

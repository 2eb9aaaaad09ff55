package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests merging the writes of one replica into another.
class MergeTest {
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b)";

  private final HybridClock clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();

  private Replica open(long id, String... schema) {
    Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(0, id)), clock);
    replica.applySchema(List.of(schema));
    opened.add(replica);
    return replica;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private static void write(Replica replica, String... statements) {
    replica.transact(
        session -> {
          for (String statement : statements) {
            session.execute(statement);
          }
          return true;
        });
  }

  private static String rows(Replica replica, String query) {
    var rows = new ArrayList<String>();
    try (Statement row = replica.connection().prepare(query)) {
      while (row.step()) {
        rows.add(
            IntStream.range(0, row.columnCount())
                .mapToObj(i -> String.valueOf(row.columnText(i)))
                .collect(Collectors.joining(",")));
      }
    }
    return String.join(" ", rows);
  }

  private static List<Changeset> all(Replica replica) {
    var changesets = new ArrayList<Changeset>();
    replica.read(new Need.Whole(replica.actor(), VersionRange.of(1, 1_000)), changesets::add);
    return changesets;
  }

  @Test
  void batchOfNewRowsMergesWithExistingRowsAmongThem() {
    String table = "CREATE TABLE t(k INTEGER PRIMARY KEY NOT NULL, v, w)";
    Replica a = open(1, table);
    Replica b = open(2, table);
    a.transact(session -> session.execute("INSERT INTO t VALUES (30, 'older', 1)"));
    b.transact(session -> session.execute("INSERT INTO t VALUES (130, 'older', 1)"));
    b.transact(session -> session.execute("UPDATE t SET v = 'newer'"));
    a.transact(
        session ->
            session.execute("INSERT INTO t SELECT value, 'v', 2 FROM generate_series(50, 99)"));
    a.transact(
        session ->
            session.execute("INSERT INTO t SELECT value, 'v', 2 FROM generate_series(100, 150)"));
    b.apply(all(a));
    a.apply(all(b));
    assertThat(b.digest()).isEqualTo(a.digest());
    assertThat(rows(b, "SELECT count(*), sum(w) FROM t")).isEqualTo("102,203");
    assertThat(rows(b, "SELECT v, w FROM t WHERE k = 130")).isEqualTo("newer,2");
  }

  /// The existing row falls into each of the batched clock statements in turn, or into none.
  @ParameterizedTest
  @ValueSource(ints = {1, 96, 97, 200, 208, 230})
  void batchSpanningSeveralStatementsMergesWithWideKey(int known) {
    String table =
        "CREATE TABLE t(a, b, c, d, e, f, g, h, k, v,"
            + " PRIMARY KEY (a, b, c, d, e, f, g, h, k)) WITHOUT ROWID";
    String insert = "INSERT INTO t SELECT 'a', x'0b', 1.5, 4, 5, 6, 7, 8, value, ";
    Replica a = open(1, table);
    Replica b = open(2, table);
    b.transact(session -> session.execute(insert + "1000 FROM (SELECT " + known + " AS value)"));
    a.transact(session -> session.execute(insert + "1 FROM generate_series(1, 230)"));
    b.apply(all(a));
    a.apply(all(b));
    assertThat(b.digest()).isEqualTo(a.digest());
    assertThat(rows(b, "SELECT count(*), sum(v) FROM t")).isEqualTo("230,1229");
  }

  // Returns table definitions of various kinds, each with statements that write to it.

  static List<Arguments> tables() {
    String wide =
        IntStream.range(0, 1_999).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
    return List.of(
        Arguments.of(
            "CREATE TABLE t(k INTEGER PRIMARY KEY NOT NULL, v)",
            List.of(
                "INSERT INTO t VALUES (-1, 'a'), (9223372036854775807, x'00ff'), (3, 1.5)",
                "UPDATE t SET k = 4 WHERE k = 3",
                "UPDATE t SET rowid = 5 WHERE k = 4",
                "INSERT INTO t VALUES (5, 'again') ON CONFLICT DO UPDATE SET v = 'upsert'",
                "INSERT OR REPLACE INTO t VALUES (-1, 'replaced')",
                "DELETE FROM t WHERE k > 100",
                "INSERT INTO t VALUES (3, NULL)")),
        Arguments.of(
            "CREATE TABLE t(k TEXT PRIMARY KEY NOT NULL, v INTEGER)",
            List.of(
                "INSERT INTO t VALUES ('', 1), ('1', 2), ('ä', 3), ('a'||char(0)||'b', 4)",
                "UPDATE t SET v = v + 1",
                "UPDATE OR REPLACE t SET k = 'ä' WHERE k = '1'")),
        Arguments.of(
            "CREATE TABLE t(k BLOB PRIMARY KEY NOT NULL, v REAL)",
            List.of(
                "INSERT INTO t VALUES (x'', 1), (x'00', 2), (zeroblob(300), 3)",
                "DELETE FROM t WHERE k = x'00'",
                "UPDATE t SET v = 2.5")),
        Arguments.of(
            "CREATE TABLE t(a TEXT NOT NULL, b INTEGER NOT NULL, v, "
                + "PRIMARY KEY (b, a)) WITHOUT ROWID",
            List.of(
                "INSERT INTO t VALUES ('x', 1, 'q'), ('y', 1, 'r'), ('x', 2, 's')",
                "UPDATE t SET b = 3 WHERE a = 'y'",
                "UPDATE t SET a = 'z', v = 'moved' " + "WHERE b = 2",
                "DELETE FROM t WHERE b = 1")),
        Arguments.of(
            "CREATE TABLE t(k INTEGER PRIMARY KEY NOT NULL, i INT, x ANY, "
                + "s TEXT, r REAL, b BLOB) STRICT",
            List.of(
                "INSERT INTO t VALUES (1, 2, '3', '4', 5, x'06')",
                "UPDATE t SET x = 3, r = 5.5",
                "UPDATE t SET x = 3.0, b = NULL")),
        Arguments.of(
            "CREATE TABLE t(k INTEGER PRIMARY KEY NOT NULL, v INTEGER, "
                + "d AS (v * 2), w INTEGER DEFAULT 7, s AS (v + w) STORED)",
            List.of(
                "INSERT INTO t(k, v) VALUES (1, 2), (2, 3)",
                "UPDATE t SET v = 10, w = 1 " + "WHERE k = 2",
                "UPDATE t SET k = 3 WHERE k = 1")),
        Arguments.of(
            "CREATE TABLE t(k TEXT PRIMARY KEY NOT NULL)",
            List.of(
                "INSERT INTO t VALUES ('a'), ('b')",
                "DELETE FROM t WHERE k = 'a'",
                "INSERT INTO t VALUES ('a'), ('c')",
                "UPDATE t SET k = 'd' WHERE k = 'c'",
                "DELETE FROM t WHERE k = 'b'")),
        Arguments.of(
            "CREATE TABLE t(a INTEGER NOT NULL, b TEXT NOT NULL, " + "PRIMARY KEY (a, b))",
            List.of("INSERT INTO t VALUES (1, 'x'), (2, 'y')", "UPDATE t SET a = a + 10")),
        Arguments.of(
            "CREATE TABLE t(\"the \"\"key\"\"\" TEXT PRIMARY KEY NOT NULL, "
                + "\"select\", \"ü [x]\", \"a'b\" DEFAULT 'it''s', \"-1 \")",
            List.of(
                "INSERT INTO t(\"the \"\"key\"\"\", \"select\") VALUES ('k', 1), ('l', 2)",
                "UPDATE t SET \"ü [x]\" = 5, \"a'b\" = 'q' WHERE \"select\" = 1",
                "UPDATE t SET \"the \"\"key\"\"\" = 'm', \"-1 \" = 0 " + "WHERE \"select\" = 2")),
        Arguments.of(
            "CREATE TABLE t(k INTEGER PRIMARY KEY NOT NULL, " + wide + ")",
            List.of(
                "INSERT INTO t(k, c0, c1998) VALUES (1, 'first', 'last'), " + "(2, 3, 4)",
                "UPDATE t SET c1000 = 5",
                "DELETE FROM t WHERE k = 2",
                "INSERT INTO t(k, c62) VALUES (2, 'x')")));
  }

  @ParameterizedTest
  @MethodSource("tables")
  void tablesOfEveryKindConvergeInAnyOrder(String table, List<String> statements) {
    Replica one = open(1, table);
    Replica inOrder = open(2, table);
    Replica shuffled = open(3, table);
    var random = new Random(1);
    var changesets = new ArrayList<Changeset>();
    for (String statement : statements) {
      write(one, statement);
      List<Changeset> now = all(one);
      inOrder.apply(now);
      changesets.addAll(now);
      changesets.addAll(now);
    }
    Collections.shuffle(changesets, random);
    shuffled.apply(changesets);
    String everything = "SELECT * FROM t ORDER BY 1";
    assertThat(rows(one, everything)).isNotEmpty();
    for (Replica peer : List.of(inOrder, shuffled)) {
      assertThat(rows(peer, "SELECT count(*) FROM __vg_parked")).isEqualTo("0");
      assertThat(rows(peer, everything)).isEqualTo(rows(one, everything));
      assertThat(peer.digest()).isEqualTo(one.digest());
    }
  }

  @Test
  void returningClauseReturnsWrittenRows() {
    Replica one = open(1, SCHEMA);
    String returned =
        one.transact(
                session -> {
                  try (Statement row =
                      session.prepare(
                          "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3) ON CONFLICT DO UPDATE SET"
                              + " b = 9 RETURNING id, b")) {
                    var ids = new ArrayList<String>();
                    while (row.step()) {
                      ids.add(row.columnText(0) + ":" + row.columnText(1));
                    }
                    return ids.toString();
                  }
                })
            .value();
    assertThat(returned).isEqualTo("[1:2, 2:3]");
    Replica two = open(2, SCHEMA);
    two.apply(all(one));
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  // User-defined triggers and views.

  private Replica openWithTriggers(long id, String... triggers) {
    Replica replica = open(id, SCHEMA, "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)");
    write(replica, "CREATE TABLE seen(what)");
    write(replica, triggers);
    return replica;
  }

  @Test
  void userTriggerWritesAreReplicatedAndNotRepeated() {
    String copy =
        "CREATE TRIGGER copies AFTER INSERT ON t BEGIN "
            + "INSERT INTO u VALUES (NEW.id, random()); "
            + "INSERT OR IGNORE INTO seen VALUES (NEW.a); END";
    String count =
        "CREATE TRIGGER counts AFTER UPDATE ON t BEGIN "
            + "UPDATE u SET n = n + 1; INSERT INTO seen VALUES (NEW.a); END";
    Replica one = openWithTriggers(1, copy, count);
    Replica two = openWithTriggers(2, copy, count);
    write(one, "INSERT INTO t VALUES (1, 'x', 1), (2, 'y', 2)");
    two.apply(all(one));
    write(one, "UPDATE t SET a = 'z' WHERE id = 2");
    two.apply(all(one));
    assertThat(rows(two, "SELECT * FROM u")).isEqualTo(rows(one, "SELECT * FROM u"));
    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(rows(two, "SELECT * FROM seen"))
        .as("the trigger still writes to local tables")
        .isEqualTo("x y z");
    write(two, "INSERT INTO t VALUES (3, 'mine', 1)");
    one.apply(all(two));
    assertThat(rows(one, "SELECT count(*) FROM u")).isEqualTo("3");
    assertThat(one.digest()).isEqualTo(two.digest());
  }

  /// SQLite fires the newest trigger first. The internal trigger must record a row before a
  /// user-defined trigger changes it further.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "AFTER INSERT ON t WHEN NEW.a = 'bad' BEGIN DELETE FROM t WHERE id = NEW.id; END",
        "AFTER INSERT ON t BEGIN UPDATE t SET id = id + 100 WHERE id = NEW.id; END",
        "AFTER INSERT ON t BEGIN SELECT RAISE(IGNORE); END",
        "AFTER UPDATE ON t BEGIN DELETE FROM t WHERE id = NEW.id AND NEW.a = 'bad'; END",
        "AFTER DELETE ON t BEGIN INSERT INTO t VALUES (OLD.id, OLD.a, 'again'); END"
      })
  void triggerChangesToTheTriggeringRowAreReplicated(String trigger) {
    Replica one = open(1, SCHEMA);
    String rebuilt = SCHEMA.replace("b)", "b DEFAULT 5)");
    write(
        one,
        "INSERT INTO t VALUES (1, 'x', 1), (2, 'y', 2)",
        "CREATE TRIGGER x " + trigger,
        "INSERT INTO t VALUES (3, 'bad', 3), (4, 'z', 4)");
    write(one, "UPDATE t SET a = 'bad' WHERE b = 2", "DELETE FROM t WHERE b = 1");
    assertSame(one, open(2, SCHEMA));
    one.applySchema(SchemaText.all("test", List.of(rebuilt)), Permission.DESTRUCTIVE);
    write(one, "INSERT INTO t VALUES (5, 'bad', 5)", "UPDATE t SET a = 'bad' WHERE b = 4");
    assertSame(one, open(3, rebuilt));
  }

  private static void assertSame(Replica one, Replica joiner) {
    joiner.apply(all(one));
    assertThat(rows(joiner, "SELECT * FROM t")).isEqualTo(rows(one, "SELECT * FROM t"));
    assertThat(joiner.digest()).isEqualTo(one.digest());
    assertThat(Checker.check(one.connection(), CheckProgress.NONE).findings()).isEmpty();
  }

  /// The trigger on the originating node did not see this row. Deleting it here would be a change
  /// that no clock records.
  @ParameterizedTest
  @ValueSource(strings = {"TEXT", "TEXT COLLATE NOCASE"})
  void triggerDeletesReplicatedRowsOnlyOnOriginatingNode(String type) {
    String schema = "CREATE TABLE t(id " + type + " PRIMARY KEY NOT NULL, a)";
    String trims =
        "CREATE TRIGGER trims AFTER INSERT ON t BEGIN "
            + "DELETE FROM t WHERE a < NEW.a - 2; DELETE FROM seen; END";
    Replica one = open(1, schema);
    Replica two = open(2, schema);
    write(one, "CREATE TABLE seen(what)", trims, "INSERT INTO t VALUES ('A', 10)");
    write(
        two,
        "CREATE TABLE seen(what)",
        trims,
        "INSERT INTO t VALUES ('B', 1)",
        "INSERT INTO seen VALUES (1)");
    two.apply(all(one));
    assertThat(rows(two, "SELECT a FROM t ORDER BY a")).isEqualTo("1 10");
    assertThat(rows(two, "SELECT * FROM seen")).isEmpty();
    write(
        two,
        "INSERT INTO t VALUES ('C', 11)",
        "DELETE FROM t WHERE id = 'C'",
        "UPDATE t SET id = 'D'");
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("D,10");
    one.apply(all(two));
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("D,10");
    assertThat(one.digest()).isEqualTo(two.digest());
    assertThat(Checker.check(two.connection(), CheckProgress.NONE).findings()).isEmpty();
  }

  @Test
  void writeThroughViewReplicatesAsRows() {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    write(
        one,
        "CREATE VIEW v AS SELECT id, a FROM t",
        "CREATE TRIGGER vi INSTEAD OF INSERT ON v BEGIN "
            + "INSERT INTO t VALUES (NEW.id, upper(NEW.a), 0); END",
        "INSERT INTO v VALUES (1, 'x')");
    two.apply(all(one));
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("1,X,0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ROLLBACK", "ABORT", "FAIL"})
  void triggerCannotRejectRemoteRow(String resolution) {
    Replica one = open(1, SCHEMA);
    Replica two =
        openWithTriggers(
            2,
            "CREATE TRIGGER rejects AFTER INSERT ON t BEGIN SELECT RAISE("
                + resolution
                + ", 'no b'); END");
    write(one, "INSERT INTO t VALUES (2, 'y', 2), (3, 'bad', 50)");
    assertThat(two.apply(all(one)).parked()).isEmpty();
    assertThat(rows(two, "SELECT id FROM t")).isEqualTo("2 3");
  }

  @Test
  void versionThatEndsTransactionDoesNotBlockOtherVersions() {
    Replica one = open(1, SCHEMA, "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)");
    Replica two = open(2, SCHEMA, "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)");
    Peers.failClockInserts(two, "NEW.id IN (3, 5)");
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    write(one, "INSERT INTO t VALUES (2, 'y', 2), (3, 'bad', 50)");
    write(one, "INSERT INTO t VALUES (4, 'z', 4)");
    write(one, "INSERT INTO t VALUES (5, 'bad too', 50)");
    write(one, "INSERT INTO u VALUES (6, 6)");
    RemoteResult result = two.apply(all(one));
    assertThat(result.parked())
        .extracting(parked -> parked.version().value())
        .containsExactly(2L, 4L);
    assertThat(result.parked())
        .allSatisfy(parked -> assertThat(parked.reason()).contains("injected"));
    assertThat(rows(two, "SELECT id FROM t UNION SELECT id FROM u")).isEqualTo("1 4 6");
    assertThat(result.touched().rows()).isEqualTo(3);
    assertThat(two.versionVector()).isEqualTo(one.versionVector());

    two.connection().exec("DROP TRIGGER rejects");
    SchemaResult schema =
        two.applySchema(List.of(SCHEMA, "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)"));
    assertThat(schema.unparked().touched().rows()).isEqualTo(3);
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void negativeZeroEqualsZeroAsInSqlite() {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    write(one, "INSERT INTO t VALUES (1, 'x', 0.0)");
    two.apply(all(one));
    write(one, "UPDATE t SET b = -0.0");
    two.apply(all(one));
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"INSERT", "UPDATE", "DELETE"})
  void triggerCannotIgnoreRemoteWrite(String event) {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    write(one, "INSERT INTO t VALUES (1, 'x', 1), (2, 'y', 2)");
    two.apply(all(one));
    write(two, "CREATE TRIGGER ignores BEFORE " + event + " ON t BEGIN SELECT RAISE(IGNORE); END");
    write(one, "INSERT INTO t VALUES (3, 'z', 3)");
    write(one, "UPDATE t SET a = 'new' WHERE id = 1");
    write(one, "DELETE FROM t WHERE id = 2");
    assertThat(two.apply(all(one)).parked()).isEmpty();
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "DEFERRABLE INITIALLY DEFERRED"})
  void localForeignKeyCannotPreventRemoteDeletion(String when) {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    write(one, "INSERT INTO t VALUES (1, 'x', 1), (2, 'y', 2)");
    two.apply(all(one));
    write(two, "CREATE TABLE p(id REFERENCES t(id) " + when + ")", "INSERT INTO p VALUES (1)");
    write(one, "DELETE FROM t WHERE id = 1");
    write(one, "DELETE FROM t WHERE id = 2");
    assertThat(two.apply(all(one)).parked()).isEmpty();
    assertThat(rows(two, "SELECT id FROM t")).isEmpty();
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void parkedVersionThatRollsBackDoesNotBlockSchemaChange() {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    Peers.failClockInserts(two, "true");
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    two.apply(all(one));
    SchemaResult result =
        two.applySchema(
            List.of(
                SCHEMA,
                "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)",
                "CREATE TABLE more(id INTEGER PRIMARY KEY NOT NULL)"));
    assertThat(result.unparked().parked()).hasSize(1);
    assertThat(rows(two, "SELECT count(*) FROM more, __vg_parked")).isEqualTo("0");
    assertThat(rows(two, "SELECT reason FROM __vg_parked")).contains("injected");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ROLLBACK", "IGNORE", "REPLACE", "FAIL"})
  void conflictClauseNeitherAbortsBatchNorSkipsRow(String clause) {
    Replica one = open(1, SCHEMA);
    Replica strict =
        open(
            2,
            "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT NOT NULL "
                + "ON CONFLICT "
                + clause
                + " DEFAULT 'x', b)");
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    write(one, "INSERT INTO t VALUES (2, NULL, 2)");
    write(one, "INSERT INTO t VALUES (3, 'z', 3)");
    assertThat(strict.apply(all(one)).parked()).isEmpty();
    assertThat(rows(strict, "SELECT id, a FROM t")).isEqualTo("1,x 2,x 3,z");
  }

  // Versions become visible atomically.

  /// Returns a replica with a four-chunk version that updates the rows of an earlier version.
  private Replica openWithChunkedVersion() {
    Replica one = open(1, SCHEMA);
    write(
        one,
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 600) "
            + "INSERT INTO t SELECT i, 'old', 0 FROM n");
    write(one, "UPDATE t SET a = 'some longer text for row ' || id, b = 1");
    assertThat(all(one)).hasSizeGreaterThan(3);
    return one;
  }

  @Test
  void chunkedVersionIsAtomicDespiteReorderingDuplicatesAndRestarts(@TempDir Path directory) {
    Replica one = openWithChunkedVersion();
    for (long seed = 0; seed < 5; seed++) {
      var random = new Random(seed);
      var chunks = new ArrayList<>(all(one));
      chunks.addAll(all(one));
      Collections.shuffle(chunks, random);
      Path file = directory.resolve(seed + ".db");
      Replica two = Replica.open(ReplicaConfig.file(file, new ActorId(0, 2)), clock);
      try {
        two.applySchema(List.of(SCHEMA));
        for (Changeset chunk : chunks) {
          two.apply(List.of(chunk));
          assertThat(rows(two, "SELECT count(*) FROM t")).as("seed %d", seed).isIn("0", "600");
          if (random.nextInt(3) == 0) {
            two.close();
            two = Replica.open(ReplicaConfig.file(file, null), clock);
          }
        }
        assertThat(two.digest()).as("seed %d", seed).isEqualTo(one.digest());
        assertThat(two.versionVector()).isEqualTo(one.versionVector());
        assertThat(rows(two, "SELECT count(*) FROM __vg_buffer")).isEqualTo("0");
      } finally {
        two.close();
      }
    }
  }

  @Test
  void unmergeableChunkedVersionIsParkedEntirely() {
    Replica one = openWithChunkedVersion();
    Replica strict = open(2, SCHEMA);
    strict
        .connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN NEW.id >= 600 BEGIN"
                + " SELECT RAISE(ABORT, 'injected'); END");
    List<Changeset> chunks = all(one).reversed();
    for (Changeset chunk : chunks) {
      strict.apply(List.of(chunk));
      strict.apply(List.of(chunk));
    }
    assertThat(rows(strict, "SELECT count(*) FROM t")).isEqualTo("0");
    assertThat(rows(strict, "SELECT version FROM __vg_parked")).isEqualTo("2");
    assertThat(strict.versionVector())
        .as("the version is stored and not fetched again")
        .isEqualTo(one.versionVector());
    var relayed = new ArrayList<Changeset>();
    strict.read(new Need.Whole(one.actor(), VersionRange.of(1, 9)), relayed::add);
    Replica three = open(3, SCHEMA);
    three.apply(relayed);
    assertThat(three.digest()).isEqualTo(one.digest());
  }

  @Test
  void failureBeforeCommitLeavesVersionOutOfVersionVector() {
    Replica one = openWithChunkedVersion();
    Replica two = open(2, SCHEMA);
    two.core()
        .transactions()
        .beforeCommit(
            () -> {
              throw new IllegalStateException("the power fails");
            });
    assertThatThrownBy(() -> two.apply(all(one))).hasMessage("the power fails");
    assertThat(two.versionVector()).isEmpty();
    two.core().transactions().beforeCommit(() -> {});
    two.apply(all(one));
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  // Compatibility with cr-sqlite.

  @Test
  void changesViewHasTenColumnsAndIsReadOnly() {
    Replica one = open(1, SCHEMA);
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    assertThat(
            rows(
                one, "SELECT group_concat(name, ' ') FROM pragma_table_info(" + "'crsql_changes')"))
        .isEqualTo("table pk cid val col_version db_version site_id cl seq ts");
    for (String sql :
        List.of(
            "DELETE FROM crsql_changes",
            "UPDATE crsql_changes SET val = 1",
            "INSERT INTO crsql_changes VALUES ('t', x'010901', 'a', 'y', 2, 2, NULL, 1, 0, "
                + "'0')")) {
      assertThatThrownBy(() -> write(one, sql)).as(sql).isInstanceOf(SqliteException.class);
    }
    assertThat(one.versionVector().get(one.actor()))
        .isNotNull()
        .satisfies(versions -> assertThat(versions.head()).isEqualTo(new DbVersion(1)));
  }
}

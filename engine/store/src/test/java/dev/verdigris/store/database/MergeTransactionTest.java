package dev.verdigris.store.database;

import static dev.verdigris.store.database.Peers.writtenBy;
import static dev.verdigris.store.database.Replicas.write;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what the store adds to a merge: user triggers, failed transactions and the authorizer. The
/// merge itself is tested in `engine/crr`.
class MergeTransactionTest {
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

  // Returns table definitions of various kinds, each with statements that write to it.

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
    two.apply(writtenBy(one));
    write(one, "UPDATE t SET a = 'z' WHERE id = 2");
    two.apply(writtenBy(one));
    assertThat(text(two, "SELECT * FROM u")).isEqualTo(text(one, "SELECT * FROM u"));
    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(text(two, "SELECT * FROM seen"))
        .as("the trigger still writes to local tables")
        .isEqualTo("x y z");
    write(two, "INSERT INTO t VALUES (3, 'mine', 1)");
    one.apply(writtenBy(two));
    assertThat(text(one, "SELECT count(*) FROM u")).isEqualTo("3");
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
    joiner.apply(writtenBy(one));
    assertThat(text(joiner, "SELECT * FROM t")).isEqualTo(text(one, "SELECT * FROM t"));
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
    two.apply(writtenBy(one));
    assertThat(text(two, "SELECT a FROM t ORDER BY a")).isEqualTo("1 10");
    assertThat(text(two, "SELECT * FROM seen")).isEmpty();
    write(
        two,
        "INSERT INTO t VALUES ('C', 11)",
        "DELETE FROM t WHERE id = 'C'",
        "UPDATE t SET id = 'D'");
    assertThat(text(two, "SELECT * FROM t")).isEqualTo("D,10");
    one.apply(writtenBy(two));
    assertThat(text(one, "SELECT * FROM t")).isEqualTo("D,10");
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
    two.apply(writtenBy(one));
    assertThat(text(two, "SELECT * FROM t")).isEqualTo("1,X,0");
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
    assertThat(two.apply(writtenBy(one)).parked()).isEmpty();
    assertThat(text(two, "SELECT id FROM t")).isEqualTo("2 3");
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
    RemoteResult result = two.apply(writtenBy(one));
    assertThat(result.parked())
        .extracting(parked -> parked.version().value())
        .containsExactly(2L, 4L);
    assertThat(result.parked())
        .allSatisfy(parked -> assertThat(parked.reason()).contains("injected"));
    assertThat(text(two, "SELECT id FROM t UNION SELECT id FROM u")).isEqualTo("1 4 6");
    assertThat(result.touched().rows()).isEqualTo(3);
    assertThat(two.versionVector()).isEqualTo(one.versionVector());

    two.connection().exec("DROP TRIGGER rejects");
    SchemaResult schema =
        two.applySchema(List.of(SCHEMA, "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)"));
    assertThat(schema.unparked().touched().rows()).isEqualTo(3);
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"INSERT", "UPDATE", "DELETE"})
  void triggerCannotIgnoreRemoteWrite(String event) {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    write(one, "INSERT INTO t VALUES (1, 'x', 1), (2, 'y', 2)");
    two.apply(writtenBy(one));
    write(two, "CREATE TRIGGER ignores BEFORE " + event + " ON t BEGIN SELECT RAISE(IGNORE); END");
    write(one, "INSERT INTO t VALUES (3, 'z', 3)");
    write(one, "UPDATE t SET a = 'new' WHERE id = 1");
    write(one, "DELETE FROM t WHERE id = 2");
    assertThat(two.apply(writtenBy(one)).parked()).isEmpty();
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "DEFERRABLE INITIALLY DEFERRED"})
  void localForeignKeyCannotPreventRemoteDeletion(String when) {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    write(one, "INSERT INTO t VALUES (1, 'x', 1), (2, 'y', 2)");
    two.apply(writtenBy(one));
    write(two, "CREATE TABLE p(id REFERENCES t(id) " + when + ")", "INSERT INTO p VALUES (1)");
    write(one, "DELETE FROM t WHERE id = 1");
    write(one, "DELETE FROM t WHERE id = 2");
    assertThat(two.apply(writtenBy(one)).parked()).isEmpty();
    assertThat(text(two, "SELECT id FROM t")).isEmpty();
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void parkedVersionThatRollsBackDoesNotBlockSchemaChange() {
    Replica one = open(1, SCHEMA);
    Replica two = open(2, SCHEMA);
    Peers.failClockInserts(two, "true");
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    two.apply(writtenBy(one));
    SchemaResult result =
        two.applySchema(
            List.of(
                SCHEMA,
                "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL, n)",
                "CREATE TABLE more(id INTEGER PRIMARY KEY NOT NULL)"));
    assertThat(result.unparked().parked()).hasSize(1);
    assertThat(text(two, "SELECT count(*) FROM more, __vg_parked")).isEqualTo("0");
    assertThat(text(two, "SELECT reason FROM __vg_parked")).contains("injected");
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
    assertThat(writtenBy(one)).hasSizeGreaterThan(3);
    return one;
  }

  @Test
  void failureBeforeCommitLeavesVersionOutOfVersionVector() {
    Replica one = openWithChunkedVersion();
    Replica two = open(2, SCHEMA);
    two.core()
        .transactions()
        .beforeCommit(() -> {
          throw new IllegalStateException("the power fails");
        });
    assertThatThrownBy(() -> two.apply(writtenBy(one))).hasMessage("the power fails");
    assertThat(two.versionVector()).isEmpty();
    two.core().transactions().beforeCommit(() -> {});
    two.apply(writtenBy(one));
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  // Compatibility with cr-sqlite.

  @Test
  void changesViewHasTenColumnsAndIsReadOnly() {
    Replica one = open(1, SCHEMA);
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    assertThat(
            text(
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

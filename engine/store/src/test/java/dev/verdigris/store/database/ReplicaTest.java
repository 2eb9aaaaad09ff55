package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.store.TransactionRolledBackException;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaTest {
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b)";

  private final HybridClock clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(1);
  private final Replica two = open(2);

  private Replica open(long id) {
    Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(0, id)), clock);
    replica.applySchema(List.of(SCHEMA));
    opened.add(replica);
    return replica;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private static LocalResult<Long> write(Replica replica, String... statements) {
    return replica.transact(session -> {
      long changes = 0;
      for (String statement : statements) {
        changes += session.execute(statement);
      }
      return changes;
    });
  }

  private static String rows(Replica replica, String query) {
    return rows(replica.connection(), query);
  }

  private static String rows(Connection connection, String query) {
    var text = new StringBuilder();
    try (Statement row = connection.prepare(query)) {
      while (row.step()) {
        for (int i = 0; i < row.columnCount(); i++) {
          text.append(i == 0 ? text.isEmpty() ? "" : " " : ",").append(row.columnText(i));
        }
      }
    }
    return text.toString();
  }

  private static List<Changeset> all(Replica replica) {
    return read(replica, new Need.Whole(replica.actor(), VersionRange.of(1, 1_000)));
  }

  private static List<Changeset> read(Replica replica, Need need) {
    var changesets = new ArrayList<Changeset>();
    replica.read(need, changesets::add);
    return changesets;
  }

  /// Returns the version vector entry that `replica` has for the first replica.
  private ActorVersions versionsOfFirst(Replica replica) {
    return replica.versionVector().getOrDefault(one.actor(), ActorVersions.EMPTY);
  }

  @Test
  void integralRealIsRejectedAsUntypedKey() {
    one.applySchema(List.of("CREATE TABLE loose(k NOT NULL, f REAL NOT NULL, PRIMARY KEY (k, f))"));
    write(one, "INSERT INTO loose VALUES (1, 2.0), (1.5, 2), ('1.0', 2), (1e300, 2)");
    for (String sql :
        List.of(
            "INSERT INTO loose VALUES (1.0, 3)",
            "UPDATE loose SET k = 1.0 WHERE k = 1",
            "UPDATE loose SET k = -0.0 WHERE k = 1")) {
      assertThatThrownBy(() -> write(one, sql))
          .isInstanceOf(SqliteException.class)
          .hasMessageContaining("write the integer");
    }
    write(one, "UPDATE loose SET k = 2 WHERE k = 1.0");
    assertThat(rows(one, "SELECT k, f FROM loose ORDER BY k"))
        .isEqualTo("1.5,2.0 2,2.0 1.0e+300,2.0 1.0,2.0");
  }

  @Test
  void writeUsesVersionAndReportsLastSeq() {
    LocalResult<Long> result = write(one, "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    assertThat(result.value()).isEqualTo(2);
    assertThat(result.commit())
        .isNotNull()
        .satisfies(commit -> {
          assertThat(commit.version()).isEqualTo(new DbVersion(1));
          assertThat(commit.lastSeq()).isEqualTo(new Seq(1));
          assertThat(commit.actorVersions()).isEqualTo(versionsOfFirst(one));
        });
  }

  @Test
  void onlySmallCommitIncludesItsChanges() {
    one.core().transactions().includeChangesInCommits(() -> true);
    var random = new SplittableRandom(1);
    int withChanges = 0;
    for (int i = 0; i < 300; i++) {
      int id = random.nextInt(20);
      Commit commit =
          write(
                  one,
                  List.of(
                          "INSERT OR REPLACE INTO t VALUES (" + id + ", 'x', " + i + ")",
                          "UPDATE t SET b = b + 1 WHERE id < " + id,
                          "UPDATE OR REPLACE t SET id = id + 1 WHERE id = " + id,
                          "DELETE FROM t WHERE id = " + id)
                      .get(random.nextInt(4)),
                  "UPDATE t SET a = 'y" + i + "' WHERE id = " + random.nextInt(20))
              .commit();
      if (commit != null && commit.changes() != null) {
        withChanges++;
        assertThat(List.<Changeset>of(commit.changes()))
            .isEqualTo(
                read(one, new Need.Whole(one.actor(), VersionRange.single(commit.version()))));
      }
    }
    assertThat(withChanges).isGreaterThan(200);
    assertThat(
            write(one, "INSERT INTO t SELECT value, 'x', 0 FROM generate_series(100, 140)")
                .commit())
        .isNotNull()
        .matches(commit -> commit.changes() == null);
    assertThat(write(one, "INSERT INTO t VALUES (999, hex(zeroblob(5000)), 0)").commit())
        .isNotNull()
        .matches(commit -> commit.changes() == null);
  }

  @Test
  void noOpWriteUsesNoVersion() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    assertThat(
            write(
                    one,
                    "UPDATE t SET a = 'x', b = 2",
                    "DELETE FROM t WHERE id = 7",
                    "INSERT OR IGNORE INTO t VALUES (1, 'z', 9)")
                .commit())
        .isNull();
    assertThat(write(one, "CREATE TABLE plain(z)", "INSERT INTO plain VALUES (1)").commit())
        .isNull();
  }

  @Test
  void changeOfValueTypeIsAChange() {
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    assertThat(write(one, "UPDATE t SET b = 1.0").commit()).isNotNull();
    assertThat(write(one, "UPDATE t SET b = '1'").commit()).isNotNull();
  }

  @Test
  void failingStatementRollsBackTransaction() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    assertThatThrownBy(
            () -> write(one, "UPDATE t SET a = 'lost'", "INSERT INTO t VALUES (1, 'again', 2)"))
        .isInstanceOf(SqliteException.class);
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,x,2");
    assertThat(versionsOfFirst(one).head()).isEqualTo(new DbVersion(1));
    assertThat(write(one, "UPDATE t SET a = 'kept'").commit())
        .isNotNull()
        .extracting(Commit::version)
        .isEqualTo(new DbVersion(2));
  }

  @Test
  void orRollbackAbortsWholeTransaction() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    assertThatThrownBy(() ->
            one.transact(session -> {
              session.execute("INSERT INTO t VALUES (2, 'lost', 0)");
              Statement update = session.prepare("UPDATE t SET a = 'prepared before'");
              assertThatThrownBy(
                      () -> session.execute("INSERT OR ROLLBACK INTO t VALUES (1, 'y', 0)"))
                  .isInstanceOf(SqliteException.class);
              assertThatThrownBy(() -> session.execute("UPDATE t SET a = 'astray'"))
                  .isInstanceOf(TransactionRolledBackException.class);
              return update.step();
            }))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("rolled back");
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,x,2");
    assertThat(all(one)).hasSize(1);
  }

  @Test
  void rowsAndVersionVectorCommitAtomically() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    two.core()
        .transactions()
        .beforeCommit(() -> {
          assertThat(rows(two, "SELECT count(*) FROM t")).as("written already").isEqualTo("1");
          throw new IllegalStateException("the power fails");
        });
    assertThatThrownBy(() -> two.apply(all(one))).hasMessage("the power fails");
    assertThatThrownBy(() -> write(two, "INSERT INTO t VALUES (2, 'y', 2)"))
        .hasMessage("the power fails");
    assertThat(
            rows(
                two,
                "SELECT (SELECT count(*) FROM t), (SELECT count(*) FROM t__vg_clock), "
                    + "(SELECT count(*) FROM __vg_log), (SELECT count(*) FROM __vg_book)"))
        .isEqualTo("0,0,0,0");
    assertThat(two.versionVector()).isEmpty();

    two.core().transactions().beforeCommit(() -> {});
    two.apply(all(one));
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("1,x,2");
    assertThat(two.versionVector()).isEqualTo(one.versionVector());
  }

  @Test
  void externalWriterIsRejectedBySqlite(@TempDir Path directory) {
    Path file = directory.resolve("state.db");
    try (Replica replica = Replica.open(ReplicaConfig.file(file, new ActorId(0, 9)), clock)) {
      replica.applySchema(List.of(SCHEMA));
      write(replica, "INSERT INTO t VALUES (1, 'x', 2)");
      try (Connection foreign = Connection.open(file, OpenMode.READ_WRITE)) {
        for (String sql :
            List.of("INSERT INTO t VALUES (2, 'y', 3)", "DELETE FROM t", "UPDATE t SET a = 'y'")) {
          assertThatThrownBy(() -> foreign.prepare(sql).close())
              .isInstanceOf(SqliteException.class)
              .hasMessageContaining("through the node (verdigris exec");
        }
        assertThat(rows(foreign, "SELECT * FROM t")).isEqualTo("1,x,2");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "COMMIT",
        "ROLLBACK",
        "BEGIN",
        "SAVEPOINT s",
        "ATTACH ':memory:' AS m",
        "DETACH main",
        "PRAGMA recursive_triggers = 0",
        "PRAGMA writable_schema = 1",
        "DELETE FROM __vg_log",
        "UPDATE t__vg_clock SET __vg_ver = 9",
        "DROP TABLE t",
        "ALTER TABLE t ADD COLUMN c",
        "DROP TRIGGER t__vg_insert",
        "CREATE INDEX i ON t(a)",
        "CREATE TEMP TRIGGER x AFTER INSERT ON t BEGIN SELECT 1; END",
        "CREATE TEMP TABLE t(id, a, b)",
        "CREATE TABLE temp.t(id, a, b)",
        "CREATE TEMP VIEW t AS SELECT 1",
        "CREATE TABLE __vg_mine(x)",
        "SELECT vg_touched(1, 1)",
        "INSERT INTO t SELECT vg_take(1,1,1), 1, 1",
        "SELECT \"" + Names.INSERTED + "\"(1, 1)",
        "DROP TABLE crsql_changes"
      })
  void clientsCannotTouchTransactionsSettingsOrInternalObjects(String sql) {
    assertThatThrownBy(() ->
            one.transact(session -> {
              try {
                return session.execute(sql);
              } finally {
                assertThat(session.denialReason()).as(sql).isNotNull();
              }
            }))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("not authorized");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WITH a AS (SELECT * FROM crsql_changes) SELECT 1, crsql_site_id() AS id FROM a",
        "WITH a AS (SELECT 1) SELECT * FROM a, crsql_changes AS c",
        "SELECT 'WITH a__vg_b AS (SELECT 1)' -- WITH a__vg_b AS (SELECT 1)"
      })
  void clientsMayMentionInternalNamesBesideCommonTableExpressions(String sql) {
    assertThatCode(() -> write(one, sql)).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "WITH a__vg_b AS (SELECT vg_touched(1, 1)) SELECT * FROM a__vg_b",
        "WITH a AS (SELECT 1), 'CRSQL_b'(x) AS MATERIALIZED (SELECT 1) SELECT * FROM crsql_b",
        "WITH RECURSIVE [__corro_a] /* */ (x, y) AS NOT MATERIALIZED (SELECT 1, 2) SELECT 1",
        "SELECT (WITH `verdigris_conflicts` AS (SELECT 1) SELECT * FROM verdigris_conflicts)",
        "CREATE VIEW v AS WITH \"a__VG_b\" AS (SELECT vg_touched(1, 1)) SELECT * FROM a__vg_b",
        "CREATE TRIGGER x AFTER INSERT ON t BEGIN SELECT * FROM (WITH a__vg_b AS (SELECT"
            + " vg_touched(1, 1)) SELECT * FROM a__vg_b); END"
      })
  void clientsCannotGiveCommonTableExpressionAnInternalName(String sql) {
    assertThatThrownBy(() -> write(one, sql))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("is internal; rename the common table expression");
  }

  @Test
  void renamesLocalTableAndItsColumnsOutsideClusterMode() {
    write(
        one,
        "CREATE TABLE mine(x, y)",
        "CREATE VIEW v AS SELECT x FROM mine",
        "INSERT INTO mine VALUES (1, 2)");

    write(one, "ALTER TABLE mine RENAME TO ours");
    write(one, "ALTER TABLE ours RENAME x TO z", "ALTER TABLE ours DROP COLUMN y");

    assertThat(rows(one, "SELECT z, * FROM ours")).isEqualTo("1,1");
    assertThat(rows(one, "SELECT * FROM v")).isEqualTo("1");
    assertThatThrownBy(() -> write(one, "ALTER TABLE ours RENAME TO a__vg_b"))
        .hasStackTraceContaining("the name a__vg_b is reserved");
    assertThatThrownBy(() -> write(one, "ALTER TABLE t RENAME TO u"))
        .hasMessageContaining("not authorized");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE u(x)",
        "CREATE TABLE u AS SELECT 1",
        "DROP TABLE mine",
        "ALTER TABLE mine ADD COLUMN y",
        "CREATE INDEX i ON mine(x)",
        "DROP INDEX mine_x",
        "CREATE VIEW v AS SELECT 1",
        "CREATE VIRTUAL TABLE f USING fts5(x)",
        "CREATE TRIGGER tr AFTER INSERT ON mine BEGIN SELECT 1; END"
      })
  void sessionWithForbiddenSchemaChangesCanOnlyWriteRows(String sql) {
    write(one, "CREATE TABLE mine(x, z)", "CREATE INDEX mine_x ON mine(x)");
    one.transact(session -> {
      // The statement cache must not serve this to the next client.
      session.prepare(sql).close();
      return true;
    });

    assertThatThrownBy(() ->
            one.transact(session -> {
              session.forbidSchemaChanges("only for some");
              session.execute("INSERT INTO mine VALUES (1, 2)");
              try {
                return session.execute(sql);
              } finally {
                assertThat(session.denialReason()).as(sql).isEqualTo("only for some");
              }
            }))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("not authorized");

    write(one, sql);
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "rowid", "_rowid_", "OID", "\"RowID\""})
  void keyCanBeUpdatedThroughAnyRowidAlias(String name) {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)", "UPDATE t SET " + name + " = 7, b = 3");
    two.apply(all(one));
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("7,x,3");
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void localVersionCounterSurvivesRestart() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    write(one, "UPDATE t SET b = 3");
    try (Replica again = Replica.open(ReplicaConfig.image(one.image()), clock)) {
      assertThat(again.versionVector()).isEqualTo(one.versionVector());
      Commit next = again.transact(session -> session.execute("DELETE FROM t")).commit();
      assertThat(next).isNotNull().extracting(Commit::version).isEqualTo(new DbVersion(3));
    }
  }

  @Test
  void localVersionsRecoveredFromPeersAreNeverReused() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    byte[] backup = one.image();
    write(one, "UPDATE t SET b = 3");
    write(one, "UPDATE t SET b = 4");
    two.apply(all(one));
    write(two, "UPDATE t SET b = 5"); // Overwrites everything in the versions that come back.
    try (Replica restored = Replica.open(ReplicaConfig.image(backup), clock)) {
      restored.apply(all(two));
      restored.apply(all(one));
      try (Replica again = Replica.open(ReplicaConfig.image(restored.image()), clock)) {
        assertThat(again.versionVector()).isEqualTo(restored.versionVector());
        assertThat(versionsOfFirst(again).head()).isEqualTo(new DbVersion(3));
      }
    }
  }

  @Test
  void largeTransactionIsChunkedAndAppliedAtomically() {
    write(
        one,
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000) "
            + "INSERT INTO t SELECT i, 'some text for row ' || i, i FROM n");
    List<Changeset> chunks = all(one);
    assertThat(chunks).hasSizeGreaterThan(50);
    for (Changeset chunk : chunks.reversed().subList(0, chunks.size() - 1)) {
      two.apply(List.of(chunk));
      assertThat(rows(two, "SELECT count(*) FROM t")).isEqualTo("0");
    }
    assertThat(versionsOfFirst(two).partials()).hasSize(1);
    two.apply(List.of(chunks.getFirst()));
    assertThat(rows(two, "SELECT count(*), sum(b) FROM t")).isEqualTo("10000,50005000");
    assertThat(two.versionVector()).isEqualTo(one.versionVector());
    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(rows(two, "SELECT count(*) FROM __vg_buffer")).isEqualTo("0");
  }

  @Test
  void partialVersionIsServedAndCompletedOnRequest() {
    write(
        one,
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) "
            + "INSERT INTO t SELECT i, 'some text for row ' || i, i FROM n");
    List<Changeset> chunks = all(one);
    two.apply(List.of(chunks.get(0), chunks.get(2)));
    Replica three = open(3);
    three.apply(read(two, new Need.Whole(one.actor(), VersionRange.of(1, 9))));
    assertThat(versionsOfFirst(three)).isEqualTo(versionsOfFirst(two));

    RangeSet missing = partial(three).missing();
    var part = new Need.Part(one.actor(), new DbVersion(1), missing);
    assertThat(read(two, part)).as("the peer lacks the same chunks").isEmpty();
    three.apply(read(one, part));
    assertThat(three.digest()).isEqualTo(one.digest());
  }

  private PartialVersion partial(Replica replica) {
    return versionsOfFirst(replica).partials().firstEntry().getValue();
  }

  @Test
  void overwrittenVersionsAreServedAsCleared() {
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    write(one, "UPDATE t SET a = 'y', b = 2");
    write(one, "UPDATE t SET a = 'z', b = 3");
    List<Changeset> changesets = all(one);
    assertThat(changesets)
        .hasSize(2)
        .contains(new Changeset.Cleared(one.actor(), VersionRange.of(1, 2)));
    two.apply(changesets);
    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(two.versionVector()).isEqualTo(one.versionVector());
  }

  @Test
  void missingVersionsAreNotServed() {
    for (int i = 0; i < 5; i++) {
      write(one, "INSERT OR REPLACE INTO t VALUES (" + i % 2 + ", 'x', " + i + ")");
    }
    List<Changeset> last = read(one, new Need.Whole(one.actor(), VersionRange.of(5, 5)));
    two.apply(last);
    assertThat(versionsOfFirst(two))
        .isNotNull()
        .extracting(ActorVersions::gaps)
        .isEqualTo(RangeSet.of(1, 4));
    assertThat(read(two, new Need.Whole(one.actor(), VersionRange.of(1, 9)))).isEqualTo(last);
  }

  @Test
  void rowsOfUnknownTableAreStoredRelayedAndShownOnceItExists() {
    one.applySchema(List.of("CREATE TABLE later(id TEXT PRIMARY KEY NOT NULL, v)"));
    write(one, "INSERT INTO later VALUES ('a', 1)", "INSERT INTO t VALUES (1, 'x', 1)");
    write(one, "INSERT INTO t VALUES (2, 'y', 2)");

    RemoteResult result = two.apply(all(one));
    assertThat(result.parked()).isEmpty();
    assertThat(result.touched().rows()).as("only visible rows are counted").isEqualTo(2);
    assertThat(rows(two, "SELECT * FROM t"))
        .as("rows of known tables are visible")
        .isEqualTo("1,x,1 2,y,2");
    assertThat(two.versionVector()).isEqualTo(one.versionVector());
    assertThat(two.digest().clocks()).isEqualTo(one.digest().clocks());
    assertThat(read(two, new Need.Whole(one.actor(), VersionRange.of(1, 2)))).isEqualTo(all(one));

    two.applySchema(List.of("CREATE TABLE later(id TEXT PRIMARY KEY NOT NULL, v)"));
    assertThat(rows(two, "SELECT * FROM later")).isEqualTo("a,1");
    assertThat(two.digest()).isEqualTo(one.digest());
    assertThat(rows(two, "SELECT count(*) FROM __vg_attic")).isEqualTo("0");
  }

  @Test
  void unstorableRowIsHiddenAndTheRestOfItsVersionIsMerged() {
    Replica strict = Replica.open(ReplicaConfig.memory(new ActorId(0, 5)), clock);
    opened.add(strict);
    strict.applySchema(
        List.of(
            "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, g AS (nullif(id, 2)) NOT"
                + " NULL)"));
    write(one, "INSERT INTO t VALUES (1, 'x', 5), (2, 'y', 50)");
    write(one, "INSERT INTO t VALUES (3, 'z', 5)");
    assertThat(strict.apply(all(one)).parked()).isEmpty();
    assertThat(rows(strict, "SELECT id, a, b FROM t")).isEqualTo("1,x,5 3,z,5");
    assertThat(strict.digest()).isEqualTo(one.digest());
  }

  @Test
  void unexpectedMergeErrorParksVersionAndRestOfBatchCommits() {
    Replica strict = Replica.open(ReplicaConfig.memory(new ActorId(0, 5)), clock);
    opened.add(strict);
    strict.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b)"));
    strict
        .connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN NEW.id = 3 BEGIN SELECT"
                + " json(NEW.id || 'no JSON'); END");
    write(one, "INSERT INTO t VALUES (1, 'x', '[]')");
    write(one, "INSERT INTO t VALUES (2, 'y', '[]'), (3, 'z', 'no JSON')");
    write(one, "INSERT INTO t VALUES (4, 'z', '[]')");

    assertThat(strict.apply(all(one)).parked())
        .singleElement()
        .satisfies(parked -> {
          assertThat(parked.version()).isEqualTo(new DbVersion(2));
          assertThat(parked.reason()).as("not a broken constraint").contains("malformed JSON");
        });
    assertThat(rows(strict, "SELECT id FROM t")).isEqualTo("1 4");
    assertThat(strict.versionVector()).as("it is not fetched again").isEqualTo(one.versionVector());
    assertThat(read(strict, new Need.Whole(one.actor(), VersionRange.of(1, 3))))
        .as("it is relayed")
        .isEqualTo(all(one));
  }

  @Test
  void addedColumnsAndRowsOfAdoptedTablesReplicate() {
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    String wider =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, c DEFAULT 5, "
            + "d TEXT NOT NULL DEFAULT 'd')";
    assertThat(one.applySchema(List.of(wider)).changed()).containsExactly("t");
    assertThat(one.applySchema(List.of(wider)).changed()).isEmpty();
    write(one, "UPDATE t SET c = 6", "INSERT INTO t(id) VALUES (2)");
    write(
        one,
        "CREATE TABLE old(k TEXT PRIMARY KEY NOT NULL, v)",
        "INSERT INTO old VALUES ('a', 1), ('b', 2)");
    SchemaResult adopted =
        one.applySchema(List.of("CREATE TABLE old(k TEXT PRIMARY KEY NOT NULL, v)"));
    assertThat(adopted.commit()).isNotNull().extracting(Commit::lastSeq).isEqualTo(new Seq(1));

    two.applySchema(List.of(wider, "CREATE TABLE old(k TEXT PRIMARY KEY NOT NULL, v)"));
    two.apply(all(one));
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("1,x,1,6,d 2,null,null,5,d");
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE TABLE x(a)",
        "CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL, a, UNIQUE (a) ON CONFLICT FAIL)",
        "CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL, a REFERENCES t(id))",
        "CREATE TABLE x(id TEXT NOT NULL, a, PRIMARY KEY(id COLLATE NOCASE))",
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT)",
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a BLOB, b)",
        "CREATE TABLE __vg_x(id TEXT PRIMARY KEY NOT NULL)",
        "CREATE TABLE y AS SELECT 1",
        "CREATE VIEW v AS SELECT 1",
        "INSERT INTO t VALUES (1, 2, 3)",
        "CREATE TABL",
        "VACUUM",
        "CREATE TEMP TABLE x(id TEXT PRIMARY KEY NOT NULL)",
        "PRAGMA journal_mode = DELETE"
      })
  void unreplicableSchemaIsRejected(String sql) {
    assertThatThrownBy(
            () -> one.applySchema(List.of("CREATE TABLE fine(id TEXT PRIMARY KEY NOT NULL)", sql)))
        .isInstanceOf(SchemaException.class);
    assertThat(rows(one, "SELECT count(*) FROM sqlite_schema WHERE name LIKE 'fine%'"))
        .isEqualTo("0");
    assertThat(write(one, "INSERT INTO t VALUES (1, 'x', 2)").commit()).isNotNull();
  }

  @Test
  void peerCanRestoreLostLocalVersions() {
    byte[] backup = one.image();
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    two.apply(all(one));
    try (Replica restored = Replica.open(ReplicaConfig.image(backup), clock)) {
      restored.apply(read(two, new Need.Whole(one.actor(), VersionRange.of(1, 1))));
      assertThat(restored.digest()).isEqualTo(one.digest());
      assertThat(write(restored, "UPDATE t SET a = 'y'").commit())
          .isNotNull()
          .extracting(Commit::version)
          .isEqualTo(new DbVersion(2));
    }
  }

  @Test
  void allStateSurvivesReopening(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("state.db");
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    write(one, "INSERT INTO t VALUES (2, 'x', 1)");
    var member =
        new PersistedMember(
            new MemberUpdate(
                new Identity(
                    new ActorId(1, 2),
                    NodeAddress.of(new byte[] {127, 0, 0, 1}, 8787),
                    new Timestamp(-5),
                    new ClusterId(3, 65_535)),
                4,
                Liveness.SUSPECT),
            Duration.ofMillis(7));
    var part =
        new Changeset.Full(
            two.actor(), new DbVersion(3), List.of(), SeqRange.of(2, 4), new Seq(9), clock.now());
    ContentDigest digest;
    var versionVector = new TreeMap<ActorId, ActorVersions>();
    try (Replica replica = Replica.open(ReplicaConfig.file(file, new ActorId(0, 9)), clock)) {
      replica.applySchema(List.of(SCHEMA));
      replica.apply(all(one).reversed());
      replica.apply(List.of(part));
      write(replica, "UPDATE t SET a = 'mine'");
      replica.saveMembers(List.of(member));
      assertThat(replica.clusterId()).isZero();
      replica.setClusterId(40_000);
      digest = replica.digest();
      versionVector.putAll(replica.versionVector());
    }
    try (Replica replica = Replica.open(ReplicaConfig.file(file, null), clock)) {
      assertThat(replica.actor()).isEqualTo(new ActorId(0, 9));
      assertThat(replica.clusterId()).isEqualTo(40_000);
      assertThat(replica.digest()).isEqualTo(digest);
      assertThat(replica.versionVector()).isEqualTo(versionVector);
      assertThat(replica.loadMembers()).containsExactly(member);
      try (Replica copy = Replica.open(ReplicaConfig.image(replica.image()), clock)) {
        assertThat(copy.digest()).isEqualTo(digest);
      }
    }
  }

  @Test
  void changesCanBeReadAsInCrsqlite() {
    write(one, "INSERT INTO t VALUES (1, 'x', 1), (2, 'y', 2)");
    write(one, "UPDATE t SET a = 'z' WHERE id = 2");
    write(one, "DELETE FROM t WHERE id = 1");
    two.apply(all(one));
    for (Replica replica : List.of(one, two)) {
      assertThat(
              rows(
                  replica,
                  "SELECT \"table\", hex(pk), cid, val, col_version, "
                      + "db_version, hex(site_id), cl, seq FROM crsql_changes ORDER BY pk, cid"))
          .isEqualTo(
              "t,010901,-1,null,2,3,00000000000000000000000000000001,2,0 "
                  + "t,010902,a,z,2,2,00000000000000000000000000000001,1,0 "
                  + "t,010902,b,2,1,1,00000000000000000000000000000001,1,1");
      assertThat(rows(replica, "SELECT hex(site_id) FROM crsql_site_id WHERE ordinal = 0"))
          .isEqualTo(replica.actor().toString());
    }
    assertThat(write(one, "INSERT INTO t SELECT 9, cid, val FROM crsql_changes LIMIT 1").commit())
        .isNotNull();
  }

  @Test
  void allChangesOfRowCarryItsCurrentCausalLength() {
    write(one, "INSERT INTO t VALUES (1, 'x', 1)");
    write(one, "DELETE FROM t");
    write(one, "INSERT INTO t VALUES (1, 'y', 1)");
    write(one, "UPDATE t SET b = 2");
    assertThat(all(one))
        .filteredOn(Changeset.Full.class::isInstance)
        .flatExtracting(changeset -> ((Changeset.Full) changeset).changes())
        .extracting(Change::causalLength)
        .containsOnly(3L);
  }
}

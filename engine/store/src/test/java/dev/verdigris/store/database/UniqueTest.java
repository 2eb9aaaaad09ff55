package dev.verdigris.store.database;

import static dev.verdigris.store.database.Peers.sendMissing;
import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `UNIQUE` constraints other than the primary key. Each node enforces them locally, and all
/// nodes resolve concurrent violations by the same rule.
class UniqueTest {
  private static final String PERSON =
      "CREATE TABLE person(id INTEGER PRIMARY KEY, "
          + "email TEXT UNIQUE, login TEXT NOT NULL UNIQUE, rank INTEGER NOT NULL UNIQUE)";

  @AutoClose private final ReplicaGroup group = new ReplicaGroup();
  private final Replica a = group.open();
  private final Replica b = group.open();

  private void syncAll() {
    sendMissing(a, b);
    sendMissing(b, a);
  }

  private void assertOnBoth(String sql, String expected) {
    assertThat(text(a, sql)).isEqualTo(expected);
    assertThat(text(b, sql)).isEqualTo(expected);
  }

  private static final String CONFLICTS =
      "SELECT \"key\", columns, value, other_key "
          + "FROM verdigris_conflicts ORDER BY pk, columns";

  private void createPersonTable() {
    run(a, PERSON);
    syncAll();
  }

  @Test
  void nodeRejectsDuplicateOfKnownValue() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 1)");
    syncAll();
    assertThatThrownBy(() -> run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ole', 2)"))
        .isInstanceOf(SqliteException.class)
        .hasMessage("UNIQUE constraint failed: person.email");
    run(
        b,
        "INSERT INTO person VALUES (2, 'ida@x', 'ole', 2) "
            + "ON CONFLICT (email) DO UPDATE SET login = excluded.login");
    syncAll();
    assertOnBoth("SELECT * FROM person", "1,ida@x,ole,1");
    assertOnBoth(CONFLICTS, "");
  }

  @Test
  void writeToADroppedColumnDoesNotInheritThePlaceholderOfThePreviousRow() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, email TEXT UNIQUE, fax TEXT)");
    run(a, "INSERT INTO t VALUES (1, 'ida@x', NULL)");
    syncAll();
    run(a, "ALTER TABLE t DROP COLUMN fax");
    run(a, "INSERT INTO t VALUES (2, 'ole@x')");
    run(b, "INSERT INTO t VALUES (3, 'ole@x', NULL)");
    run(b, "UPDATE t SET fax = '555' WHERE id = 1");
    syncAll();
    assertThat(a.digest().clocks()).isEqualTo(b.digest().clocks());
    assertThat(Checker.check(a.connection(), CheckProgress.NONE).findings()).isEmpty();
  }

  @Test
  void firstWriterKeepsTheValue() {
    createPersonTable();
    run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ida', 7)");
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 7)");
    syncAll();
    assertOnBoth("SELECT id, email, login FROM person", "1,null,ida (conflict 1) 2,ida@x,ida");
    assertOnBoth("SELECT count(DISTINCT rank), min(rank) < 0, max(rank) FROM person", "2,1,7");
    assertOnBoth(CONFLICTS, "1,email,ida@x,2 1,login,ida,2 1,rank,7,2");
    assertThat(a.digest()).isEqualTo(b.digest());
  }

  @Test
  void losingRowGetsItsValueWhenWinnerReleasesIt() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ole', 2)");
    syncAll();
    run(b, "UPDATE person SET email = 'i@x' WHERE id = 1");
    assertThat(text(b, "SELECT id, email FROM person")).isEqualTo("1,i@x 2,ida@x");
    syncAll();
    assertOnBoth("SELECT id, email FROM person", "1,i@x 2,ida@x");
    assertOnBoth(CONFLICTS, "");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          BLOB | x'00ff'                 | typeof(v) = 'blob'
          BLOB | x''                     | typeof(v) = 'blob'
          UUID | zeroblob(16)            | length(v) = 16
          ""   | 7                       | v < 0
          ""   | 1.5                     | v < 0
          JSON | 'true'                  | v ->> 'conflict' NOTNULL
          """)
  void losingValueOfAnyTypeIsReplacedAndRestored(String type, String value, String placeholder) {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, v %s NOT NULL UNIQUE)".formatted(type));
    syncAll();
    run(a, "INSERT INTO t VALUES (1, %s)".formatted(value));
    run(b, "INSERT INTO t VALUES (2, %s)".formatted(value));
    syncAll();
    assertOnBoth("SELECT id FROM t WHERE v = " + value, "1");
    assertOnBoth("SELECT %s FROM t WHERE id = 2".formatted(placeholder), "1");
    run(a, "DELETE FROM t WHERE id = 1");
    syncAll();
    assertOnBoth("SELECT id FROM t WHERE v = " + value, "2");
  }

  @Test
  void conflictIsResolvedByUpdatingOrDeletingLosingRow() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ida', 2)");
    syncAll();
    run(a, "UPDATE person SET email = 'i@x' WHERE id = 2");
    syncAll();
    assertOnBoth(CONFLICTS, "2,login,ida,1");
    run(b, "DELETE FROM person WHERE id = 2");
    syncAll();
    assertOnBoth(CONFLICTS, "");
  }

  @Test
  void losingRowCanMoveToAnotherKeyWhileItsOldKeyIsReused() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, NULL, 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, NULL, 'ida', 2)");
    syncAll();

    run(b, "UPDATE person SET id = 3 WHERE id = 2", "INSERT INTO person VALUES (2, NULL, 'o', 4)");
    syncAll();

    assertOnBoth("SELECT id, login FROM person ORDER BY id", "1,ida 2,o 3,ida (conflict 3)");
    assertThat(text(b, CONFLICTS)).isEqualTo(text(a, CONFLICTS)).isNotEmpty();
  }

  @Test
  void losingRowsCanSwapKeys() {
    createPersonTable();
    Replica c = group.open();
    sendMissing(a, c);
    run(a, "INSERT INTO person VALUES (1, NULL, 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, NULL, 'ida', 2)");
    run(c, "INSERT INTO person VALUES (3, NULL, 'ida', 3)");
    group.syncAll();

    run(b, "UPDATE person SET id = -id WHERE id > 1", "UPDATE person SET id = 5 + id WHERE id < 0");
    syncAll();

    assertOnBoth(
        "SELECT * FROM person ORDER BY id",
        "1,null,ida,1 2,null,ida (conflict 2),3 3,null,ida (conflict 3),2");
  }

  @Test
  void rowsCanSwapUniqueValues() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'a@x', 'a', 1), (2, 'b@x', 'b', 2)");
    syncAll();
    run(
        a,
        "UPDATE person SET login = '' WHERE id = 1",
        "UPDATE person SET login = 'a' WHERE id = 2",
        "UPDATE person SET login = 'b' WHERE id = 1");
    syncAll();
    assertOnBoth("SELECT id, login FROM person ORDER BY id", "1,b 2,a");
    assertOnBoth(CONFLICTS, "");
  }

  /// Applications that update whole rows write back the placeholder that they have read.
  @Test
  void writingBackPlaceholderKeepsOriginalValue() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ida', 2)");
    syncAll();
    run(b, "UPDATE person SET email = NULL, login = 'ida (conflict 2)', rank = 3 WHERE id = 2");
    run(a, "DELETE FROM person WHERE id = 1");
    syncAll();
    assertOnBoth("SELECT * FROM person", "2,ida@x,ida,3");
  }

  @Test
  void placeholderIsExemptFromCheckConstraints() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, "
            + "code TEXT NOT NULL UNIQUE CHECK (length(code) = 2))");
    syncAll();
    run(a, "INSERT INTO t VALUES (1, 'ab')");
    run(b, "INSERT INTO t VALUES (2, 'ab')");
    syncAll();
    assertOnBoth("SELECT * FROM t", "1,ab 2,ab (conflict 2)");
    assertThatThrownBy(() -> run(a, "UPDATE t SET code = 'abc'"))
        .hasMessageContaining("CHECK constraint failed");
  }

  @Test
  void uniqueIndexNeedsNoLocalDuplicatesAndPeersListTheirs() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, code TEXT NOT NULL)",
        "INSERT INTO t VALUES (1, 'x'), (2, 'y')");
    syncAll();
    run(b, "INSERT INTO t VALUES (3, 'x'), (4, 'y'), (5, 'y')");
    assertThatThrownBy(() -> run(b, "CREATE UNIQUE INDEX t_code ON t(code)"))
        .hasMessageContaining("3 rows with the same code");
    assertThat(text(b, "SELECT count(DISTINCT code) FROM t")).isEqualTo("2");
    run(a, "CREATE UNIQUE INDEX t_code ON t(code)");
    syncAll();
    assertOnBoth("SELECT * FROM t", "1,x 2,y 3,x (conflict 3) 4,y (conflict 4) 5,y (conflict 5)");
    assertOnBoth(CONFLICTS, "3,code,x,1 4,code,y,2 5,code,y,2");

    run(a, "ALTER TABLE t ADD COLUMN more TEXT DEFAULT (lower('M'))"); // This rebuilds the table.
    syncAll();
    assertOnBoth(
        "SELECT id, code FROM t WHERE id > 2",
        "3,x (conflict 3) 4,y (conflict 4) 5,y (conflict 5)");
    assertOnBoth(CONFLICTS, "3,code,x,1 4,code,y,2 5,code,y,2");

    run(b, "DROP INDEX t_code");
    syncAll();
    assertOnBoth("SELECT id, code FROM t", "1,x 2,y 3,x 4,y 5,y");
    assertOnBoth(CONFLICTS, "");
  }

  /// Several rows get the same default in a column that their writer did not know.
  @Test
  void implicitDefaultsCanConflict() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)");
    syncAll();
    run(
        a,
        "ALTER TABLE t ADD COLUMN code TEXT NOT NULL DEFAULT 'x'",
        "CREATE UNIQUE INDEX t_code ON t(code)");
    run(b, "INSERT INTO t VALUES (1), (2), (3)");
    syncAll();
    assertOnBoth("SELECT * FROM t ORDER BY id", "1,x 2,x (conflict 2) 3,x (conflict 3)");
    run(b, "DELETE FROM t WHERE id = 1");
    syncAll();
    assertOnBoth("SELECT * FROM t ORDER BY id", "2,x 3,x (conflict 3)");
    assertThat(Checker.check(a.connection(), CheckProgress.NONE).findings()).isEmpty();
    run(a, "ALTER TABLE t ADD COLUMN more TEXT DEFAULT (lower('M'))"); // This rebuilds the table.
    syncAll();
    assertThat(Checker.check(b.connection(), CheckProgress.NONE).findings()).isEmpty();
    run(b, "DROP TABLE t");
    syncAll();
  }

  @Test
  void conflictingDefaultIsListedWithColumnAffinity() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)");
    syncAll();
    run(a, "ALTER TABLE t ADD COLUMN size REAL DEFAULT 2", "CREATE UNIQUE INDEX t_size ON t(size)");
    run(b, "INSERT INTO t VALUES (1), (2)");
    syncAll();
    assertOnBoth(CONFLICTS, "2,size,2.0,1");
    assertThat(a.digest()).isEqualTo(b.digest());
  }

  @Test
  void schemaFileAddsUniqueOnlyWithoutDuplicates() {
    String plain = "CREATE TABLE t(id INTEGER PRIMARY KEY, code TEXT NOT NULL)";
    String unique = "CREATE TABLE t(id INTEGER PRIMARY KEY, code TEXT NOT NULL UNIQUE)";
    a.applySchema(List.of(plain));
    run(a, "INSERT INTO t VALUES (1, 'x'), (2, 'x')");
    assertThatThrownBy(
            () -> a.applySchema(SchemaText.all("test", List.of(unique)), Permission.DESTRUCTIVE))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("keys [2] and [1]");
    run(a, "DELETE FROM t WHERE id = 2");
    a.applySchema(SchemaText.all("test", List.of(unique)), Permission.DESTRUCTIVE);
    assertThatThrownBy(() -> run(a, "INSERT INTO t VALUES (2, 'x')"))
        .hasMessage("UNIQUE constraint failed: t.code");
  }

  @Test
  void newClusterFromBackupKeepsOriginalValuesOfConflicts(@TempDir Path directory)
      throws IOException {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ole', 2)");
    syncAll();
    Path backup = directory.resolve("backup.db");
    Files.write(backup, a.image());
    SnapshotFile.resetForNewCluster(backup, () -> false);
    try (Replica restored =
        Replica.open(ReplicaConfig.file(backup, new ActorId(7, 7)), new HybridClock(() -> 0))) {
      assertThat(text(restored, "SELECT id, email FROM person ORDER BY id"))
          .isEqualTo("1,ida@x 2,null");
      assertThat(text(restored, CONFLICTS)).isEqualTo("2,email,ida@x,1");
      run(restored, "DELETE FROM person WHERE id = 1");
      assertThat(text(restored, "SELECT email FROM person")).isEqualTo("ida@x");
      assertThat(Checker.check(restored.connection(), CheckProgress.NONE).findings()).isEmpty();
    }
  }

  @Test
  void newClusterFromBackupKeepsTheWinnersOfPendingReplacements(@TempDir Path directory)
      throws IOException {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, x TEXT UNIQUE, y TEXT, z TEXT, UNIQUE (y, z) ON"
            + " CONFLICT REPLACE)");
    syncAll();
    Replica observer = group.open();
    run(a, "INSERT INTO t VALUES (1, 'p', 'a', 'a'), (4, 'q', 'b', 'b'), (5, 'x', 'c', 'c')");
    run(b, "INSERT INTO t VALUES (2, 'r', 'a', 'a'), (3, 's', 'b', 'b'), (6, 'x', 'd', 'd')");
    sendMissing(a, observer);
    sendMissing(b, observer);
    assertThat(text(observer, "SELECT count(*) FROM verdigris_conflicts")).isEqualTo("3");
    Path backup = Files.write(directory.resolve("backup.db"), observer.image());

    SnapshotFile.resetForNewCluster(backup, () -> false);

    try (Replica restored =
        Replica.open(ReplicaConfig.file(backup, new ActorId(7, 7)), new HybridClock(() -> 0))) {
      for (String query : List.of("SELECT * FROM t ORDER BY id", CONFLICTS)) {
        assertThat(text(restored, query)).isEqualTo(text(observer, query));
      }
      assertThat(Checker.check(restored.connection(), CheckProgress.NONE).findings()).isEmpty();
    }
  }

  @Test
  void integrityCheckFindsUnlistedConflicts() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ida', 2)");
    syncAll();
    String rename = "UPDATE verdigris_conflicts SET columns = '%s' WHERE columns = '%s'";
    b.connection().exec(rename.formatted("rank", "email"));
    assertThat(Checker.check(b.connection(), CheckProgress.NONE).findings())
        .extracting(Object::toString)
        .containsExactly(
            "row: table \"person\", key (2): the row has a placeholder in email but is not listed"
                + " as a conflict",
            "row: table \"person\", key (2): the row is listed as a conflict on rank but has no"
                + " placeholder");
    b.connection().exec(rename.formatted("email", "rank"));
  }

  @Test
  void nothingIsResolvedWithoutUniqueConstraints() {
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1)");
    assertThat(a.applyPendingActions()).isEmpty();
  }

  /// The node that made the later write deletes the losing row in an ordinary local transaction.
  @Test
  void onConflictClauseDeletesLosingRow() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, first UNIQUE ON CONFLICT IGNORE, "
            + "latest, UNIQUE (latest) ON CONFLICT REPLACE)");
    syncAll();
    run(a, "INSERT INTO t VALUES (1, 'x', 1), (3, 'y', 3)");
    run(b, "INSERT INTO t VALUES (2, 'x', 2), (4, 'z', 3)");
    syncAll();
    syncAll();
    assertOnBoth("SELECT * FROM t ORDER BY id", "1,x,1 4,z,3");
    assertOnBoth(CONFLICTS, "");
    run(b, "INSERT INTO t VALUES (5, 'x', 1)", "INSERT INTO t VALUES (6, 'v', 3)");
    syncAll();
    assertOnBoth("SELECT * FROM t ORDER BY id", "1,x,1 6,v,3");
  }

  @Test
  void lateJoinerHasTheSameConflicts() {
    createPersonTable();
    run(a, "INSERT INTO person VALUES (1, 'ida@x', 'ida', 1)");
    run(b, "INSERT INTO person VALUES (2, 'ida@x', 'ole', 2)");
    syncAll();
    Replica late = group.open();
    sendMissing(a, late);
    assertThat(text(late, CONFLICTS)).isEqualTo("2,email,ida@x,1");
    assertThat(late.digest()).isEqualTo(a.digest());
  }
}

package dev.verdigris.crr.merge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabases;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests merging the writes of one database into another.
class MergeTest {
  private static final String SCHEMA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b)";

  @AutoClose private final TestDatabases databases = new TestDatabases();

  @Test
  void batchOfNewRowsMergesWithExistingRowsAmongThem() {
    String table = "CREATE TABLE t(k INTEGER PRIMARY KEY NOT NULL, v, w)";
    TestDatabase a = databases.open(1).create(table);
    TestDatabase b = databases.open(2).create(table);
    a.write("INSERT INTO t VALUES (30, 'older', 1)");
    b.write("INSERT INTO t VALUES (130, 'older', 1)");
    b.write("UPDATE t SET v = 'newer'");
    a.write("INSERT INTO t SELECT value, 'v', 2 FROM generate_series(50, 99)");
    a.write("INSERT INTO t SELECT value, 'v', 2 FROM generate_series(100, 150)");
    b.apply(a.written());
    a.apply(b.written());
    assertThat(b.digest()).isEqualTo(a.digest());
    assertThat(b.rows("SELECT count(*), sum(w) FROM t")).isEqualTo("102,203");
    assertThat(b.rows("SELECT v, w FROM t WHERE k = 130")).isEqualTo("newer,2");
  }

  /// The existing row falls into each of the batched clock statements in turn, or into none.
  @ParameterizedTest
  @ValueSource(ints = {1, 96, 97, 200, 208, 230})
  void batchSpanningSeveralStatementsMergesWithWideKey(int known) {
    String table =
        "CREATE TABLE t(a, b, c, d, e, f, g, h, k, v,"
            + " PRIMARY KEY (a, b, c, d, e, f, g, h, k)) WITHOUT ROWID";
    String insert = "INSERT INTO t SELECT 'a', x'0b', 1.5, 4, 5, 6, 7, 8, value, ";
    TestDatabase a = databases.open(1).create(table);
    TestDatabase b = databases.open(2).create(table);
    b.write(insert + "1000 FROM (SELECT " + known + " AS value)");
    a.write(insert + "1 FROM generate_series(1, 230)");
    b.apply(a.written());
    a.apply(b.written());
    assertThat(b.digest()).isEqualTo(a.digest());
    assertThat(b.rows("SELECT count(*), sum(v) FROM t")).isEqualTo("230,1229");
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
    TestDatabase one = databases.open(1).create(table);
    TestDatabase inOrder = databases.open(2).create(table);
    TestDatabase shuffled = databases.open(3).create(table);
    var random = new Random(1);
    var changesets = new ArrayList<Changeset>();
    for (String statement : statements) {
      one.write(statement);
      List<Changeset> now = one.written();
      inOrder.apply(now);
      changesets.addAll(now);
      changesets.addAll(now);
    }
    Collections.shuffle(changesets, random);
    shuffled.apply(changesets);
    String everything = "SELECT * FROM t ORDER BY 1";
    assertThat(one.rows(everything)).isNotEmpty();
    for (TestDatabase peer : List.of(inOrder, shuffled)) {
      assertThat(peer.rows("SELECT count(*) FROM __vg_parked")).isEqualTo("0");
      assertThat(peer.rows(everything)).isEqualTo(one.rows(everything));
      assertThat(peer.digest()).isEqualTo(one.digest());
    }
  }

  @Test
  void returningClauseReturnsWrittenRows() {
    TestDatabase one = databases.open(1).create(SCHEMA);
    String returned =
        one.transact(connection -> {
          try (Statement row =
              connection.prepare(
                  "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3) ON CONFLICT DO UPDATE SET"
                      + " b = 9 RETURNING id, b")) {
            var ids = new ArrayList<String>();
            while (row.step()) {
              ids.add(row.columnText(0) + ":" + row.columnText(1));
            }
            return ids.toString();
          }
        });
    assertThat(returned).isEqualTo("[1:2, 2:3]");
    TestDatabase two = databases.open(2).create(SCHEMA);
    two.apply(one.written());
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void negativeZeroEqualsZeroAsInSqlite() {
    TestDatabase one = databases.open(1).create(SCHEMA);
    TestDatabase two = databases.open(2).create(SCHEMA);
    one.write("INSERT INTO t VALUES (1, 'x', 0.0)");
    two.apply(one.written());
    one.write("UPDATE t SET b = -0.0");
    two.apply(one.written());
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @ParameterizedTest
  @ValueSource(strings = {"ROLLBACK", "IGNORE", "REPLACE", "FAIL"})
  void conflictClauseNeitherAbortsBatchNorSkipsRow(String clause) {
    TestDatabase one = databases.open(1).create(SCHEMA);
    TestDatabase strict =
        databases
            .open(2)
            .create(
                "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT NOT NULL "
                    + "ON CONFLICT "
                    + clause
                    + " DEFAULT 'x', b)");
    one.write("INSERT INTO t VALUES (1, 'x', 1)");
    one.write("INSERT INTO t VALUES (2, NULL, 2)");
    one.write("INSERT INTO t VALUES (3, 'z', 3)");
    assertThat(strict.apply(one.written()).parked()).isEmpty();
    assertThat(strict.rows("SELECT id, a FROM t")).isEqualTo("1,x 2,x 3,z");
  }

  // Versions become visible atomically.

  /// Returns a replica with a four-chunk version that updates the rows of an earlier version.
  private TestDatabase openWithChunkedVersion() {
    TestDatabase one = databases.open(1).create(SCHEMA);
    one.write(
        "WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 600) "
            + "INSERT INTO t SELECT i, 'old', 0 FROM n");
    one.write("UPDATE t SET a = 'some longer text for row ' || id, b = 1");
    assertThat(one.written()).hasSizeGreaterThan(3);
    return one;
  }

  @Test
  void chunkedVersionIsAtomicDespiteReorderingDuplicatesAndRestarts(@TempDir Path directory) {
    TestDatabase one = openWithChunkedVersion();
    for (long seed = 0; seed < 5; seed++) {
      var random = new Random(seed);
      var chunks = new ArrayList<>(one.written());
      chunks.addAll(one.written());
      Collections.shuffle(chunks, random);
      Path file = directory.resolve(seed + ".db");
      TestDatabase two = TestDatabase.inFile(file, 2, databases.clock());
      try {
        two.create(SCHEMA);
        for (Changeset chunk : chunks) {
          two.apply(List.of(chunk));
          assertThat(two.rows("SELECT count(*) FROM t")).as("seed %d", seed).isIn("0", "600");
          if (random.nextInt(3) == 0) {
            two.close();
            two = TestDatabase.inFile(file, 2, databases.clock());
          }
        }
        assertThat(two.digest()).as("seed %d", seed).isEqualTo(one.digest());
        assertThat(two.versionVector()).isEqualTo(one.versionVector());
        assertThat(two.rows("SELECT count(*) FROM __vg_buffer")).isEqualTo("0");
      } finally {
        two.close();
      }
    }
  }

  @Test
  void unmergeableChunkedVersionIsParkedEntirely() {
    TestDatabase one = openWithChunkedVersion();
    TestDatabase strict = databases.open(2).create(SCHEMA);
    strict
        .connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN NEW.id >= 600 BEGIN"
                + " SELECT RAISE(ABORT, 'injected'); END");
    List<Changeset> chunks = one.written().reversed();
    for (Changeset chunk : chunks) {
      strict.apply(List.of(chunk));
      strict.apply(List.of(chunk));
    }
    assertThat(strict.rows("SELECT count(*) FROM t")).isEqualTo("0");
    assertThat(strict.rows("SELECT version FROM __vg_parked")).isEqualTo("2");
    assertThat(strict.versionVector())
        .as("the version is stored and not fetched again")
        .isEqualTo(one.versionVector());
    List<Changeset> relayed = strict.read(new Need.Whole(one.actor(), VersionRange.of(1, 9)));
    TestDatabase three = databases.open(3).create(SCHEMA);
    three.apply(relayed);
    assertThat(three.digest()).isEqualTo(one.digest());
  }
}

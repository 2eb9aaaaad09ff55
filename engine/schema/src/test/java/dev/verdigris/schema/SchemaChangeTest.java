package dev.verdigris.schema;

import static dev.verdigris.crr.testing.TestDatabase.sendAll;
import static dev.verdigris.schema.Schemas.applyDestructively;
import static dev.verdigris.schema.Schemas.applySchema;
import static dev.verdigris.schema.Schemas.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabase.Altered;
import dev.verdigris.crr.testing.TestDatabase.Commit;
import dev.verdigris.crr.testing.TestDatabases;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.SchemaException.Code;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaChangeTest {
  private static final String T = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b)";
  private static final String T_WITHOUT_B =
      "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT)";

  @AutoClose private final TestDatabases databases = new TestDatabases();
  private final TestDatabase one = open(databases, 1, T);
  private final TestDatabase two = open(databases, 2, T);

  @Test
  void nameDifferingOnlyInCaseIsRejected() {
    applySchema(one, List.of("CREATE TABLE kv(k TEXT PRIMARY KEY NOT NULL, v)"));
    for (String schema :
        List.of(
            "CREATE TABLE KV(k TEXT PRIMARY KEY NOT NULL, v)",
            "CREATE TABLE kv(k TEXT PRIMARY KEY NOT NULL, V)")) {
      assertThat(rejection(one, Permission.DESTRUCTIVE, schema).code())
          .isEqualTo(Code.SPELLED_OTHERWISE);
    }
  }

  private static SchemaException rejection(
      TestDatabase replica, Permission permission, String... schema) {
    return Objects.requireNonNull(
        catchThrowableOfType(
            SchemaException.class,
            () -> applySchema(replica, SchemaText.all("test", List.of(schema)), permission)));
  }

  @Test
  void addingColumnTouchesNoRowAndCreatesNoVersion() {
    one.write("INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    String before =
        one.rows("SELECT hex(__vg_cells) FROM t__vg_clock")
            + one.rows("SELECT count(*) FROM __vg_log");
    long clocks = one.digest().clocks();
    Altered<SchemaChange.Outcome> result =
        applySchema(
            one,
            List.of(
                "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, "
                    + "c TEXT NOT NULL DEFAULT 'c', up TEXT AS (upper(a)))"));
    assertThat(result.outcome().changed()).containsExactly("t");
    assertThat(result.commit()).isNull();
    assertThat(
            one.rows("SELECT hex(__vg_cells) FROM t__vg_clock")
                + one.rows("SELECT count(*) FROM __vg_log"))
        .isEqualTo(before);
    assertThat(one.digest().clocks()).isEqualTo(clocks);
    assertThat(one.rows("SELECT id, c, up FROM t")).isEqualTo("1,c,X 2,c,Y");
  }

  @Test
  void nonDeterministicDefaultIsWrittenToExistingRowsIfTheColumnIsRequired() {
    String wider =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, "
            + "made TEXT DEFAULT CURRENT_TIMESTAMP, at DATETIME NOT NULL DEFAULT (unixepoch()),"
            + " token NOT NULL DEFAULT (hex(randomblob(4))), three DEFAULT (1 + 2), "
            + "word TEXT NOT NULL DEFAULT word, yes DEFAULT TRUE)";
    one.write("INSERT INTO t VALUES (1, 'y', 2)");
    applySchema(one, List.of(wider));
    two.write("INSERT INTO t VALUES (2, 'z', 3)");
    sendAll(two, one);
    String all = "SELECT id, a, made, at, token, three, word, yes FROM t ORDER BY id";
    String first = one.rows(all + " LIMIT 1");
    sendAll(one, two);
    applySchema(two, List.of(wider));
    sendAll(two, one);
    assertThat(one.rows(all))
        .startsWith(first)
        .matches("1,y,null,\\d{10},(\\w{8}),3,word,1 2,z,null,\\d{10},(?!\\1)\\w{8},3,word,1");
    assertThat(two.rows(all)).isEqualTo(one.rows(all));

    one.write("INSERT INTO t(id) VALUES (3)");
    sendAll(one, two);
    assertThat(one.rows("SELECT made > '2', at > 0, length(token) FROM t WHERE id = 3"))
        .isEqualTo("1,1,8");
    assertThat(two.rows(all)).isEqualTo(one.rows(all));
  }

  @Test
  void tableCanBecomeWithoutRowidAndKeepItsClocks() {
    one.write("INSERT INTO t VALUES (1, 'x', 2)");
    long clocks = one.digest().clocks();
    applyDestructively(one, T + " WITHOUT ROWID");
    assertThat(one.digest().clocks()).isEqualTo(clocks);
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,x,2");
  }

  @Test
  void destructiveChangeIsListedAndNotApplied() {
    applySchema(one, List.of("CREATE TABLE gone(id TEXT PRIMARY KEY NOT NULL)"));
    one.write("INSERT INTO t VALUES (1, 'x', 2), (2, 'y', NULL)");
    SchemaException rejection =
        rejection(
            one,
            Permission.ADDITIVE,
            "-- without b\n"
                + "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT DEFAULT 'z')",
            "CREATE TABLE fresh(id TEXT PRIMARY KEY NOT NULL)");
    assertThat(rejection.code()).isEqualTo(Code.DESTRUCTIVE);
    assertThat(rejection)
        .hasMessageContaining("test line 2 (CREATE TABLE t")
        .hasMessageContaining(
            "won't remove column without the destructive flag set "
                + "(table: 't', column: 'b'): 1 row has a value in it")
        .hasMessageContaining(
            "won't change column without the destructive flag set "
                + "(table: 't', column: 'a'): 2 rows have a value in it")
        .hasMessageContaining("verdigris reload --allow-destructive");
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,x,2 2,y,null");
    assertThat(one.rows("SELECT count(*) FROM sqlite_schema WHERE name = 'fresh'")).isEqualTo("0");
    assertThat(applySchema(one, List.of(T)).outcome().omittedTables())
        .as("a table that no schema file defines")
        .containsExactly("gone");
  }

  @Test
  void droppedColumnIsRelayedAndRestoredWhenReadded() {
    one.write("INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    sendAll(one, two);
    applyDestructively(two, T_WITHOUT_B);
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("1,x 2,y");
    one.write("UPDATE t SET a = 'z', b = 9 WHERE id = 1");
    sendAll(one, two);
    assertThat(two.rows("SELECT * FROM t"))
        .as("the remaining columns are updated")
        .isEqualTo("1,z 2,y");

    TestDatabase third = open(databases, 3, T);
    sendAll(two, third);
    assertThat(third.rows("SELECT * FROM t")).isEqualTo("1,z,9 2,y,3");
    assertThat(third.digest()).isEqualTo(one.digest());
    assertThat(two.digest().clocks()).isEqualTo(one.digest().clocks());

    two.write("DELETE FROM t WHERE id = 2", "UPDATE t SET id = 7 WHERE id = 1");
    applySchema(two, List.of(T));
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("7,z,9");
    assertThat(two.rows("SELECT count(*) FROM __vg_attic")).isEqualTo("0");
    sendAll(two, one);
    assertThat(one.digest()).isEqualTo(two.digest());
  }

  @Test
  void droppedTableIsRelayedAndRestoredWithLaterWrites() {
    one.write("INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    sendAll(one, two);
    assertThat(
            applyDestructively(two, "CREATE TABLE other(id TEXT PRIMARY KEY NOT NULL)")
                .outcome()
                .changed())
        .containsExactly("other", "t");
    assertThat(two.rows("SELECT name FROM sqlite_schema WHERE tbl_name = 't'")).isEmpty();
    one.write("DELETE FROM t WHERE id = 1", "UPDATE t SET a = 'z'");
    sendAll(one, two);
    assertThat(two.digest().clocks()).isEqualTo(one.digest().clocks());
    TestDatabase third = open(databases, 3, T);
    sendAll(two, third);
    assertThat(third.digest()).isEqualTo(one.digest());

    applyDestructively(two, "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, c, b, a TEXT)");
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("2,null,3,z");
    two.write("UPDATE t SET b = 4", "INSERT INTO t(id, c) VALUES (5, 'c')");
    sendAll(two, one);
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("2,z,4 5,null,null");
    assertThat(one.digest().clocks()).isEqualTo(two.digest().clocks());
  }

  @Test
  void changedColumnKeepsClocksIndexesAndUserTriggers() {
    one.write("INSERT INTO t VALUES (1, '7', 2)", "CREATE TABLE seen(id)");
    one.connection()
        .exec(
            "CREATE TRIGGER mine AFTER UPDATE ON t BEGIN "
                + "INSERT INTO seen VALUES (NEW.id); END");
    long clocks = one.digest().clocks();
    applyDestructively(
        one,
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b DEFAULT 1, "
            + "a INTEGER CHECK (a > 0))",
        "CREATE INDEX t_a ON t(a)");
    assertThat(one.rows("SELECT id, b, a, typeof(a) FROM t")).isEqualTo("1,2,7,integer");
    assertThat(one.digest().clocks()).isEqualTo(clocks);
    one.write("UPDATE t SET a = 8");
    assertThat(one.rows("SELECT * FROM seen")).isEqualTo("1");
    assertThat(one.rows("SELECT name FROM pragma_index_list('t')")).isEqualTo("t_a");

    SchemaException rejection =
        rejection(
            one,
            Permission.DESTRUCTIVE,
            "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b, a INTEGER CHECK (a > 10))");
    assertThat(rejection.code()).isEqualTo(Code.ROWS_DO_NOT_FIT);
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,2,8");
    one.write("UPDATE t SET b = NULL");
    assertThat(
            rejection(
                one,
                Permission.DESTRUCTIVE,
                "CREATE TABLE t(id INTEGER PRIMARY KEY " + "NOT NULL, b NOT NULL DEFAULT 1, a)"))
        .hasMessageContaining("line 1 ")
        .hasMessageContaining("column 'b' is NOT NULL");
  }

  @Test
  void userTriggersSurviveAndDoNotFireWhenColumnIsRestored() {
    one.write(
        "INSERT INTO t VALUES (1, '7', 2)",
        "CREATE TABLE seen(id)",
        "CREATE TRIGGER mine AFTER UPDATE ON T BEGIN " + "INSERT INTO seen VALUES (NEW.id); END");
    applyDestructively(one, "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b)");
    applySchema(one, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b, a TEXT)"));
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,2,7");
    assertThat(one.rows("SELECT * FROM seen")).isEmpty();
    one.write("UPDATE t SET a = 8");
    assertThat(one.rows("SELECT * FROM seen")).isEqualTo("1");
  }

  @Test
  void changeThatBreaksUserTriggerIsRejected() {
    one.write(
        "INSERT INTO t VALUES (1, '7', 2)",
        "CREATE TABLE seen(id)",
        "CREATE TRIGGER mine AFTER INSERT ON t BEGIN " + "INSERT INTO seen VALUES (NEW.a); END",
        "CREATE TRIGGER other AFTER DELETE ON seen BEGIN DELETE FROM t; END");
    String withoutA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b)";
    SchemaException rejection = rejection(one, Permission.DESTRUCTIVE, withoutA);
    assertThat(rejection.code()).isEqualTo(Code.TRIGGER_BREAKS);
    assertThat(rejection).hasMessageContaining("mine: no such column: NEW.a");
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,7,2");
    assertThat(rejection(one, Permission.DESTRUCTIVE, "CREATE TABLE u(id PRIMARY KEY NOT NULL)"))
        .hasMessageContaining("'seen'");

    one.write("DROP TRIGGER mine");
    applyDestructively(one, withoutA);
    one.write("INSERT INTO t VALUES (2, 3)");
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,2 2,3");
  }

  @Test
  void extendedKeyReplicatesRowsAgainAndKeepsOldRowsForPeers() {
    String longer =
        "CREATE TABLE t(id INTEGER NOT NULL, part TEXT NOT NULL DEFAULT 'p', "
            + "a TEXT, b, PRIMARY KEY (id, part))";
    one.write("INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    sendAll(one, two);
    assertThat(rejection(two, Permission.ADDITIVE, longer))
        .hasMessageContaining(
            "can't add a primary key without the destructive flag set (table: 't', columns: "
                + "'part'): its 2 rows would get new keys");
    Altered<SchemaChange.Outcome> result = applyDestructively(two, longer);
    assertThat(result.commit()).isNotNull().extracting(Commit::lastSeq).isEqualTo(new Seq(1));
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("1,p,x,2 2,p,y,3");
    sendAll(two, one);
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,x,2 2,y,3");
    one.write("INSERT INTO t VALUES (3, 'z', 4)");
    sendAll(one, two);
    assertThat(two.rows("SELECT count(*) FROM t")).isEqualTo("2");

    TestDatabase third = open(databases, 3, T);
    sendAll(two, third);
    assertThat(third.digest()).isEqualTo(one.digest());
    applyDestructively(one, longer);
    sendAll(one, two);
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("1,p,x,2 2,p,y,3 3,p,z,4");
    assertThat(two.digest().rows()).isEqualTo(one.digest().rows());

    two.write("INSERT INTO t VALUES (1, 'q', 'x', 2)");
    assertThat(rejection(two, Permission.DESTRUCTIVE, T)).hasMessageContaining("UNIQUE");
    assertThat(
            rejection(
                    one,
                    Permission.DESTRUCTIVE,
                    "CREATE TABLE t(a TEXT NOT NULL, " + "b NOT NULL, PRIMARY KEY (a, b))")
                .code())
        .isEqualTo(Code.KEY_REPLACED);
  }

  @Test
  void changeToColumnThatIsALocalKeyIsParked() {
    one.write("INSERT INTO t VALUES (1, 'x', 2)", "CREATE TABLE plain(x)");
    TestDatabase other = open(databases, 3, "CREATE TABLE t(a PRIMARY KEY NOT NULL, id, b)");
    List<Changeset> changesets = one.read(new Need.Whole(one.actor(), VersionRange.of(1, 9)));
    assertThat(other.apply(changesets).parked())
        .singleElement()
        .satisfies(parked ->
            assertThat(parked.reason()).contains("column a is part of the key of table t"));
    assertThat(other.rows("SELECT name FROM __vg_column"))
        .as("no column was registered")
        .isEqualTo("id b");
  }

  @Test
  void newTableListsStoredRemoteValuesThatViolateIt() {
    applySchema(one, List.of("CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"));
    one.write("INSERT INTO later VALUES (1, -1)");
    sendAll(one, two);
    String strict = "CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v CHECK (v > 0))";
    applySchema(two, List.of(strict));
    assertThat(two.rows("SELECT kind, key, value FROM verdigris_conflicts"))
        .isEqualTo("check,1,-1");
    one.write("UPDATE later SET v = 1");
    sendAll(one, two);
    applySchema(two, List.of(strict));
    assertThat(two.rows("SELECT * FROM later")).isEqualTo("1,1");
  }

  @Test
  void localTableWithRowsIsNotMergedWithStoredRemoteRows() {
    applySchema(one, List.of("CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"));
    one.write("INSERT INTO later VALUES (1, 1)");
    sendAll(one, two);
    two.write(
        "CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)",
        "INSERT INTO later VALUES (2, 2)");
    assertThat(
            rejection(
                two, Permission.ADDITIVE, "CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"))
        .hasMessageContaining("insert its rows again");
    two.write("DELETE FROM later");
    applySchema(two, List.of("CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"));
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void localRowsAreReplicatedWhenTheirTableTakesTheNameOfADroppedOne() {
    applyDestructively(one, "CREATE TABLE other(id INTEGER PRIMARY KEY NOT NULL)");
    one.write(T, "INSERT INTO t VALUES (1, 'local', 2)");
    applyDestructively(one, T);
    sendAll(one, two);
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("1,local,2");
  }

  @Test
  void typeChangeThatConvertsAKeyIsRejected() {
    String untyped = "CREATE TABLE k(id PRIMARY KEY NOT NULL, v)";
    applySchema(one, List.of(T, untyped));
    one.write("INSERT INTO k VALUES ('007', 1)");
    assertThat(rejection(one, Permission.DESTRUCTIVE, T, untyped.replace("id ", "id INT ")))
        .hasMessageContaining("would be converted");
    assertThat(one.rows("SELECT * FROM k")).isEqualTo("007,1");
  }

  @Test
  void unmergeableVersionsBeyondParkingLimitRemainGaps() {
    TestDatabase strict = open(databases, 3, T);
    strict
        .connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN NEW.id >= 0 BEGIN SELECT"
                + " RAISE(ABORT, 'injected'); END");
    for (int i = 0; i < 10_001; i++) {
      one.write("INSERT INTO t VALUES (" + i + ", 'x', 50)");
    }
    one.write("INSERT INTO t VALUES (-1, 'x', 5)");
    List<Changeset> changesets = one.read(new Need.Whole(one.actor(), VersionRange.of(1, 20_000)));
    Engine.ApplyResult result = strict.apply(changesets);
    assertThat(result.parked()).hasSize(10_001);
    assertThat(result.parked().getLast().isStored()).isFalse();
    assertThat(Objects.requireNonNull(strict.versionVector().get(one.actor())).gaps())
        .isEqualTo(RangeSet.of(10_001, 10_001));
    assertThat(strict.rows("SELECT id FROM t")).as("others are merged").isEqualTo("-1");

    strict.connection().exec("DROP TRIGGER rejects");
    applySchema(strict, List.of(T));
    strict.apply(changesets);
    assertThat(strict.digest()).isEqualTo(one.digest());
    assertThat(strict.versionVector()).isEqualTo(one.versionVector());
  }

  /// SQLite allows at most 2,000 columns.
  @ParameterizedTest
  @CsvSource({"1, 1999", "46, 1954", "62, 62"})
  @Tag("long")
  void tableMayHaveAsManyColumnsAsSqliteAllows(int keyCount, int columnCount) {
    String columns =
        IntStream.range(0, columnCount).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
    String keys =
        IntStream.range(0, keyCount).mapToObj(i -> "k" + i).collect(Collectors.joining(", "));
    String last = "c" + (columnCount - 1);
    String wide =
        "CREATE TABLE wide("
            + keys.replace(",", " NOT NULL,")
            + " NOT NULL, "
            + columns
            + ", PRIMARY KEY ("
            + keys
            + "))";
    applySchema(one, List.of(wide));
    one.write(
        "INSERT INTO wide("
            + keys
            + ", c0, "
            + last
            + ") VALUES ("
            + keys.replace("k", "")
            + ", 'first', 'last')");
    sendAll(one, two);
    applySchema(two, List.of(wide));
    two.write("UPDATE wide SET " + last + " = 'other'", "UPDATE wide SET k0 = 7, c0 = 1");
    sendAll(two, one);
    assertThat(one.rows("SELECT k0, c0, c1, " + last + " FROM wide")).isEqualTo("7,1,null,other");
    assertThat(one.digest()).isEqualTo(two.digest());
    applyDestructively(one, T, wide.replace(last, last + " TEXT"));
    one.write("DELETE FROM wide");
    sendAll(one, two);
    assertThat(two.rows("SELECT count(*) FROM wide")).isEqualTo("0");

    String longer =
        wide.replace("CREATE TABLE wide(", "CREATE TABLE longer(k NOT NULL, ")
            .replace("c1, ", "")
            .replace("PRIMARY KEY (", "PRIMARY KEY (k, ");
    if (keyCount > 1) {
      assertThat(rejection(one, Permission.ADDITIVE, longer))
          .hasMessageContaining("has " + (keyCount + 1) + " columns, but the limit is " + keyCount)
          .extracting(SchemaException::code)
          .isEqualTo(Code.KEY_TOO_LONG);
    }
  }

  /// The reference must explain every error code.
  @Test
  void everyErrorCodeIsDocumented() throws IOException {
    String page = Files.readString(Path.of("../..", "docs/reference/schema.md"));
    assertThat(Code.values()).allSatisfy(code -> assertThat(page).contains("\n| `" + code + "` |"));
  }

  @Test
  void indexesFollowTheSchema() {
    applySchema(one, List.of(T + "; CREATE INDEX i ON t(a); CREATE INDEX \"my j\" ON t(b);"));
    applySchema(one, List.of(T, "DROP INDEX IF EXISTS i; CREATE INDEX \"my j\" ON t(b, a)"));
    assertThat(
            one.rows(
                "SELECT sql FROM sqlite_schema WHERE type = 'index' AND tbl_name = 't' AND sql"
                    + " NOTNULL"))
        .isEqualTo("CREATE INDEX \"my j\" ON t(b, a)");
  }

  @Test
  void reformattedSchemaIsNoChange() {
    String schema =
        "CREATE TABLE s(id TEXT PRIMARY KEY NOT NULL, n INT DEFAULT (1+1) NULL); "
            + "CREATE INDEX s_n ON s(n)";
    applySchema(one, List.of(schema));
    assertThat(
            applySchema(
                    one,
                    List.of(
                        """
                        create table s (
                            id TEXT primary key not null, -- names the row
                            n INT default (1 + 1) null
                        );
                        create index s_n on s (n asc)\
                        """))
                .outcome()
                .changed())
        .isEmpty();
  }

  @Test
  void quotedNamesAndCommentsAreHandled() {
    String odd =
        "/* ; */ CREATE TABLE \"my \"\"t\"(\"a key\" TEXT NOT NULL, -- the ' key\n"
            + "[b;c] DEFAULT 'x, ) y', PRIMARY KEY (\"a key\")) -- end";
    applySchema(one, List.of(odd, T));
    one.write("INSERT INTO \"my \"\"t\" VALUES ('k', 1)");
    applyDestructively(
        one, "CREATE TABLE \"my \"\"t\"(\"a key\" TEXT NOT NULL PRIMARY KEY, `d e`)", T);
    applyDestructively(one, odd, T);
    assertThat(one.rows("SELECT * FROM \"my \"\"t\"")).isEqualTo("k,1");
  }

  @Test
  void notNullColumnIsEmptyInOlderRowsAndRequiredInNewOnes() {
    String wider =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, name "
            + "VARCHAR(9) NOT NULL, n INT NOT NULL DEFAULT NULL, x BLOB NOT NULL, r REAL "
            + "NOT NULL)";
    one.write("INSERT INTO t VALUES (1, 'y', 2)");
    assertThat(applySchema(one, List.of(wider)).commit()).isNull();
    two.write("INSERT INTO t VALUES (2, 'z', 3)");
    sendAll(two, one);
    String all = "SELECT id, quote(name), quote(n), quote(x), quote(r) FROM t ORDER BY id";
    assertThat(one.rows(all)).isEqualTo("1,'',0,X'',0.0 2,'',0,X'',0.0");
    assertThatThrownBy(() -> one.write("INSERT INTO t(id, n, x, r) VALUES (3, 1, x'', 1)"))
        .hasMessageContaining("NOT NULL constraint failed: t.name");
    one.write("INSERT INTO t VALUES (3, 'z', 3, 'Ida', 4, x'05', 6.5)");
    sendAll(one, two);
    applySchema(two, List.of(wider));
    assertThat(two.rows(all)).isEqualTo(one.rows(all)).endsWith("3,'Ida',4,X'05',6.5");
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void keyCanBeExtendedTogetherWithNotNullColumn() {
    one.write("INSERT INTO t VALUES (1, 'y', 2)");
    applyDestructively(
        one,
        "CREATE TABLE t(id INTEGER NOT NULL, part TEXT NOT NULL DEFAULT 'p', "
            + "a TEXT NOT NULL, c TEXT NOT NULL, PRIMARY KEY (id, part))");
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("1,p,y,");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CREATE TABL x | SYNTAX
          CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL,\u00a0a) | SYNTAX
          CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL, a INTEGER\u2009DEFAULT 1) | SYNTAX
          CREATE INDEX i ON missing(a) | SYNTAX
          CREATE VIEW v AS SELECT 1 | UNSUPPORTED_STATEMENT
          CREATE TEMP TABLE x(id TEXT PRIMARY KEY NOT NULL) | UNSUPPORTED_STATEMENT
          CREATE TABLE x AS SELECT 1 | UNSUPPORTED_STATEMENT
          INSERT INTO t VALUES (1, 2, 3) | UNSUPPORTED_STATEMENT
          DROP INDEX i | UNSUPPORTED_STATEMENT
          CREATE INDEX i ON t(a); DROP INDEX IF EXISTS i | INDEX_MADE_AND_DROPPED
          CREATE TABLE IF NOT EXISTS t(id TEXT PRIMARY KEY NOT NULL) | DEFINED_TWICE
          CREATE TABLE crsql_x(id TEXT PRIMARY KEY NOT NULL) | RESERVED_NAME
          CREATE TABLE x(a) | NO_PRIMARY_KEY
          CREATE TABLE x(a NOT NULL, PRIMARY KEY(a COLLATE NOCASE)) | KEY_COLLATION
          CREATE TABLE x(a COLLATE RTRIM NOT NULL, PRIMARY KEY(a COLLATE BINARY)) | KEY_COLLATION
          CREATE TABLE x(id PRIMARY KEY, a UNIQUE ON CONFLICT ROLLBACK) | UNIQUE_CONSTRAINT
          CREATE TABLE x(a TEXT PRIMARY KEY, b AS (a + 1) UNIQUE) | UNIQUE_CONSTRAINT
          CREATE TABLE x(a, b, PRIMARY KEY (a, b), UNIQUE (b)) | UNIQUE_CONSTRAINT
          CREATE TABLE x(a PRIMARY KEY, b, c, d, UNIQUE (b, c), \
          UNIQUE (c, d), UNIQUE (d, b)) | UNIQUE_CONSTRAINT
          CREATE UNIQUE INDEX i ON t(trim(a)) | UNIQUE_CONSTRAINT
          CREATE UNIQUE INDEX i ON t(a) WHERE a > 10 | UNIQUE_CONSTRAINT
          CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL, a REFERENCES t) | FOREIGN_KEY
          CREATE TABLE plain(id TEXT PRIMARY KEY NOT NULL, b) | TABLE_DIFFERS
          """)
  void everyRejectionHasCodeAndLocationAndChangesNothing(String sql, Code code) {
    one.write("CREATE TABLE plain(id TEXT PRIMARY KEY NOT NULL, a)");
    SchemaException rejection = rejection(one, Permission.ADDITIVE, T + ";\n\n" + sql);
    assertThat(rejection.code()).isEqualTo(code);
    assertThat(rejection.location())
        .isNotNull()
        .satisfies(location -> assertThat(location.line()).isEqualTo(3));
    assertThat(one.rows("SELECT count(*) FROM sqlite_schema WHERE name IN ('x', 'i')"))
        .isEqualTo("0");
    one.write("INSERT INTO t VALUES (1, 'x', 2)");
  }

  @ParameterizedTest
  @CsvSource({
    "TEXT PRIMARY KEY, TEXT PRIMARY KEY",
    "INT PRIMARY KEY, INT NOT NULL PRIMARY KEY",
    "INTEGER PRIMARY KEY AUTOINCREMENT, INTEGER PRIMARY KEY AUTOINCREMENT",
    "INTEGER PRIMARY KEY AUTOINCREMENT, INTEGER PRIMARY KEY",
    "INTEGER PRIMARY KEY, INTEGER NOT NULL PRIMARY KEY",
    "INTEGER PRIMARY KEY NOT NULL, INTEGER PRIMARY KEY",
    "INTEGER PRIMARY KEY, INTEGER PRIMARY KEY"
  })
  void localTableIsAdoptedRegardlessOfNotNullSyntaxOnKey(String existing, String declared) {
    one.write("CREATE TABLE plain(id " + existing + ", a)");
    one.write("INSERT INTO plain VALUES (7, 'x')");
    assertThat(
            applySchema(one, List.of("CREATE TABLE plain(id " + declared + ", a)"))
                .outcome()
                .changed())
        .containsExactly("plain");
    assertThat(
            applySchema(one, List.of("CREATE TABLE plain(id " + existing + ", a)"))
                .outcome()
                .changed())
        .isEmpty();
    one.write("UPDATE plain SET a = 'y'");
    assertThat(one.rows("SELECT * FROM plain")).isEqualTo("7,y");
    assertThat(one.rows("SELECT count(*) FROM crsql_changes WHERE \"table\" = 'plain'"))
        .isEqualTo("1");
    if (!existing.contains("INTEGER")) {
      assertThatThrownBy(() -> one.write("INSERT INTO plain(a) VALUES ('z')"))
          .hasMessageContaining("NOT NULL constraint failed: plain.id");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id TEXT PRIMARY KEY",
        "id INT, PRIMARY KEY (id)",
        "id INTEGER PRIMARY KEY DESC",
        "id, \"a b\" DEFAULT 1, PRIMARY KEY (id, \"a b\")"
      })
  void keyIsImplicitlyNotNull(String columns) {
    String schema = "CREATE TABLE x(" + columns + ") -- end";
    applySchema(one, List.of(T, schema));
    assertThat(applySchema(one, List.of(T, schema)).outcome().changed()).isEmpty();
    one.write("INSERT INTO x(id) VALUES (1)");
    assertThatThrownBy(() -> one.write("INSERT INTO x(id) VALUES (NULL)"))
        .hasMessageContaining("NOT NULL constraint failed: x.id");
  }

  @Test
  void identicalDuplicateDefinitionNeedsIfNotExists() {
    applySchema(one, List.of(T, T.replace("TABLE t", "TABLE IF NOT EXISTS t")));
    assertThatThrownBy(() -> applySchema(one, List.of(T, T)))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("already exists");
  }
}

package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SchemaResult;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Order(2)
class SchemaChangeTest {
  private static final String T = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b)";
  private static final String T_WITHOUT_B =
      "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT)";

  private final HybridClock clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(1, T);
  private final Replica two = open(2, T);

  private Replica open(long id, String... schema) {
    Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(0, id)), clock);
    opened.add(replica);
    replica.applySchema(List.of(schema));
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
          return 0L;
        });
  }

  private static SchemaResult applyDestructively(Replica replica, String... schema) {
    return replica.applySchema(SchemaText.all("test", List.of(schema)), Permission.DESTRUCTIVE);
  }

  @Test
  void nameDifferingOnlyInCaseIsRejected() {
    one.applySchema(List.of("CREATE TABLE kv(k TEXT PRIMARY KEY NOT NULL, v)"));
    for (String schema :
        List.of(
            "CREATE TABLE KV(k TEXT PRIMARY KEY NOT NULL, v)",
            "CREATE TABLE kv(k TEXT PRIMARY KEY NOT NULL, V)")) {
      assertThat(rejection(one, Permission.DESTRUCTIVE, schema).code())
          .isEqualTo(Code.SPELLED_OTHERWISE);
    }
  }

  private static SchemaException rejection(
      Replica replica, Permission permission, String... schema) {
    return Objects.requireNonNull(
        catchThrowableOfType(
            SchemaException.class,
            () -> replica.applySchema(SchemaText.all("test", List.of(schema)), permission)));
  }

  private static String rows(Replica replica, String query) {
    var text = new StringBuilder();
    try (Statement row = replica.connection().prepare(query)) {
      while (row.step()) {
        for (int i = 0; i < row.columnCount(); i++) {
          text.append(i == 0 ? text.isEmpty() ? "" : " " : ",").append(row.columnText(i));
        }
      }
    }
    return text.toString();
  }

  private static void sendAll(Replica from, Replica to) {
    var changesets = new ArrayList<Changeset>();
    for (ActorId actor : from.versionVector().keySet()) {
      from.read(new Need.Whole(actor, VersionRange.of(1, 1_000)), changesets::add);
    }
    assertThat(to.apply(changesets).parked()).isEmpty();
  }

  @Test
  void addingColumnTouchesNoRowAndCreatesNoVersion() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    String before =
        rows(one, "SELECT hex(__vg_cells) FROM t__vg_clock")
            + rows(one, "SELECT count(*) FROM __vg_log");
    long clocks = one.digest().clocks();
    SchemaResult result =
        one.applySchema(
            List.of(
                "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, "
                    + "c TEXT NOT NULL DEFAULT 'c', up TEXT AS (upper(a)))"));
    assertThat(result.changed()).containsExactly("t");
    assertThat(result.commit()).isNull();
    assertThat(
            rows(one, "SELECT hex(__vg_cells) FROM t__vg_clock")
                + rows(one, "SELECT count(*) FROM __vg_log"))
        .isEqualTo(before);
    assertThat(one.digest().clocks()).isEqualTo(clocks);
    assertThat(rows(one, "SELECT id, c, up FROM t")).isEqualTo("1,c,X 2,c,Y");
  }

  @Test
  void nonDeterministicDefaultIsWrittenToExistingRowsIfTheColumnIsRequired() {
    String wider =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, "
            + "made TEXT DEFAULT CURRENT_TIMESTAMP, at DATETIME NOT NULL DEFAULT (unixepoch()),"
            + " token NOT NULL DEFAULT (hex(randomblob(4))), three DEFAULT (1 + 2), "
            + "word TEXT NOT NULL DEFAULT word, yes DEFAULT TRUE)";
    write(one, "INSERT INTO t VALUES (1, 'y', 2)");
    one.applySchema(List.of(wider));
    write(two, "INSERT INTO t VALUES (2, 'z', 3)");
    sendAll(two, one);
    String all = "SELECT id, a, made, at, token, three, word, yes FROM t ORDER BY id";
    String first = rows(one, all + " LIMIT 1");
    sendAll(one, two);
    two.applySchema(List.of(wider));
    sendAll(two, one);
    assertThat(rows(one, all))
        .startsWith(first)
        .matches("1,y,null,\\d{10},(\\w{8}),3,word,1 2,z,null,\\d{10},(?!\\1)\\w{8},3,word,1");
    assertThat(rows(two, all)).isEqualTo(rows(one, all));

    write(one, "INSERT INTO t(id) VALUES (3)");
    sendAll(one, two);
    assertThat(rows(one, "SELECT made > '2', at > 0, length(token) FROM t WHERE id = 3"))
        .isEqualTo("1,1,8");
    assertThat(rows(two, all)).isEqualTo(rows(one, all));
  }

  @Test
  void commitIncludesChangeToAddedColumn() {
    one.core().transactions().includeChangesInCommits(() -> true);
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    one.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, c TEXT)"));
    Commit commit =
        Objects.requireNonNull(
            one.transact(
                    session -> {
                      session.execute("UPDATE t SET c = 'new'");
                      return 0L;
                    })
                .commit());
    assertThat(Objects.requireNonNull(commit.changes()).changes())
        .singleElement()
        .satisfies(change -> assertThat(change.column()).isEqualTo("c"));
  }

  @Test
  void commitIncludesChangeToRowWithUnknownColumn() {
    one.core().transactions().includeChangesInCommits(() -> true);
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    two.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, c TEXT)"));
    sendAll(one, two);
    write(two, "UPDATE t SET c = 'new'");
    sendAll(two, one);
    Commit commit =
        Objects.requireNonNull(
            one.transact(
                    session -> {
                      session.execute("UPDATE t SET a = 'y'");
                      return 0L;
                    })
                .commit());
    assertThat(Objects.requireNonNull(commit.changes()).changes())
        .singleElement()
        .satisfies(change -> assertThat(change.column()).isEqualTo("a"));
  }

  @Test
  void tableCanBecomeWithoutRowidAndKeepItsClocks() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
    long clocks = one.digest().clocks();
    applyDestructively(one, T + " WITHOUT ROWID");
    assertThat(one.digest().clocks()).isEqualTo(clocks);
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,x,2");
  }

  @Test
  void destructiveChangeIsListedAndNotApplied() {
    one.applySchema(List.of("CREATE TABLE gone(id TEXT PRIMARY KEY NOT NULL)"));
    write(one, "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', NULL)");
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
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,x,2 2,y,null");
    assertThat(rows(one, "SELECT count(*) FROM sqlite_schema WHERE name = 'fresh'")).isEqualTo("0");
    assertThat(one.applySchema(List.of(T)).outcome().omittedTables())
        .as("a table that no schema file defines")
        .containsExactly("gone");
  }

  @Test
  void droppedColumnIsRelayedAndRestoredWhenReadded() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    sendAll(one, two);
    applyDestructively(two, T_WITHOUT_B);
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("1,x 2,y");
    write(one, "UPDATE t SET a = 'z', b = 9 WHERE id = 1");
    sendAll(one, two);
    assertThat(rows(two, "SELECT * FROM t"))
        .as("the remaining columns are updated")
        .isEqualTo("1,z 2,y");

    Replica third = open(3, T);
    sendAll(two, third);
    assertThat(rows(third, "SELECT * FROM t")).isEqualTo("1,z,9 2,y,3");
    assertThat(third.digest()).isEqualTo(one.digest());
    assertThat(two.digest().clocks()).isEqualTo(one.digest().clocks());

    write(two, "DELETE FROM t WHERE id = 2", "UPDATE t SET id = 7 WHERE id = 1");
    two.applySchema(List.of(T));
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("7,z,9");
    assertThat(rows(two, "SELECT count(*) FROM __vg_attic")).isEqualTo("0");
    sendAll(two, one);
    assertThat(one.digest()).isEqualTo(two.digest());
  }

  @Test
  void droppedTableIsRelayedAndRestoredWithLaterWrites() {
    write(one, "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    sendAll(one, two);
    assertThat(
            applyDestructively(two, "CREATE TABLE other(id TEXT PRIMARY KEY NOT NULL)").changed())
        .containsExactly("other", "t");
    assertThat(rows(two, "SELECT name FROM sqlite_schema WHERE tbl_name = 't'")).isEmpty();
    write(one, "DELETE FROM t WHERE id = 1", "UPDATE t SET a = 'z'");
    sendAll(one, two);
    assertThat(two.digest().clocks()).isEqualTo(one.digest().clocks());
    Replica third = open(3, T);
    sendAll(two, third);
    assertThat(third.digest()).isEqualTo(one.digest());

    applyDestructively(two, "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, c, b, a TEXT)");
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("2,null,3,z");
    write(two, "UPDATE t SET b = 4", "INSERT INTO t(id, c) VALUES (5, 'c')");
    sendAll(two, one);
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("2,z,4 5,null,null");
    assertThat(one.digest().clocks()).isEqualTo(two.digest().clocks());
  }

  @Test
  void changedColumnKeepsClocksIndexesAndUserTriggers() {
    write(one, "INSERT INTO t VALUES (1, '7', 2)", "CREATE TABLE seen(id)");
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
    assertThat(rows(one, "SELECT id, b, a, typeof(a) FROM t")).isEqualTo("1,2,7,integer");
    assertThat(one.digest().clocks()).isEqualTo(clocks);
    write(one, "UPDATE t SET a = 8");
    assertThat(rows(one, "SELECT * FROM seen")).isEqualTo("1");
    assertThat(rows(one, "SELECT name FROM pragma_index_list('t')")).isEqualTo("t_a");

    SchemaException rejection =
        rejection(
            one,
            Permission.DESTRUCTIVE,
            "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b, a INTEGER CHECK (a > 10))");
    assertThat(rejection.code()).isEqualTo(Code.ROWS_DO_NOT_FIT);
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,2,8");
    write(one, "UPDATE t SET b = NULL");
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
    write(
        one,
        "INSERT INTO t VALUES (1, '7', 2)",
        "CREATE TABLE seen(id)",
        "CREATE TRIGGER mine AFTER UPDATE ON T BEGIN " + "INSERT INTO seen VALUES (NEW.id); END");
    applyDestructively(one, "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b)");
    one.applySchema(List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b, a TEXT)"));
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,2,7");
    assertThat(rows(one, "SELECT * FROM seen")).isEmpty();
    write(one, "UPDATE t SET a = 8");
    assertThat(rows(one, "SELECT * FROM seen")).isEqualTo("1");
  }

  @Test
  void changeThatBreaksUserTriggerIsRejected() {
    write(
        one,
        "INSERT INTO t VALUES (1, '7', 2)",
        "CREATE TABLE seen(id)",
        "CREATE TRIGGER mine AFTER INSERT ON t BEGIN " + "INSERT INTO seen VALUES (NEW.a); END",
        "CREATE TRIGGER other AFTER DELETE ON seen BEGIN DELETE FROM t; END");
    String withoutA = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, b)";
    SchemaException rejection = rejection(one, Permission.DESTRUCTIVE, withoutA);
    assertThat(rejection.code()).isEqualTo(Code.TRIGGER_BREAKS);
    assertThat(rejection).hasMessageContaining("mine: no such column: NEW.a");
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,7,2");
    assertThat(rejection(one, Permission.DESTRUCTIVE, "CREATE TABLE u(id PRIMARY KEY NOT NULL)"))
        .hasMessageContaining("'seen'");

    write(one, "DROP TRIGGER mine");
    applyDestructively(one, withoutA);
    write(one, "INSERT INTO t VALUES (2, 3)");
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,2 2,3");
  }

  @Test
  void extendedKeyReplicatesRowsAgainAndKeepsOldRowsForPeers() {
    String longer =
        "CREATE TABLE t(id INTEGER NOT NULL, part TEXT NOT NULL DEFAULT 'p', "
            + "a TEXT, b, PRIMARY KEY (id, part))";
    write(one, "INSERT INTO t VALUES (1, 'x', 2), (2, 'y', 3)");
    sendAll(one, two);
    assertThat(rejection(two, Permission.ADDITIVE, longer))
        .hasMessageContaining(
            "can't add a primary key without the destructive flag set (table: 't', columns: "
                + "'part'): its 2 rows would get new keys");
    SchemaResult result = applyDestructively(two, longer);
    assertThat(result.commit()).isNotNull().extracting(Commit::lastSeq).isEqualTo(new Seq(1));
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("1,p,x,2 2,p,y,3");
    sendAll(two, one);
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,x,2 2,y,3");
    write(one, "INSERT INTO t VALUES (3, 'z', 4)");
    sendAll(one, two);
    assertThat(rows(two, "SELECT count(*) FROM t")).isEqualTo("2");

    Replica third = open(3, T);
    sendAll(two, third);
    assertThat(third.digest()).isEqualTo(one.digest());
    applyDestructively(one, longer);
    sendAll(one, two);
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("1,p,x,2 2,p,y,3 3,p,z,4");
    assertThat(two.digest().rows()).isEqualTo(one.digest().rows());

    write(two, "INSERT INTO t VALUES (1, 'q', 'x', 2)");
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
    write(one, "INSERT INTO t VALUES (1, 'x', 2)", "CREATE TABLE plain(x)");
    Replica other = open(3, "CREATE TABLE t(a PRIMARY KEY NOT NULL, id, b)");
    var changesets = new ArrayList<Changeset>();
    one.read(new Need.Whole(one.actor(), VersionRange.of(1, 9)), changesets::add);
    assertThat(other.apply(changesets).parked())
        .singleElement()
        .satisfies(
            parked ->
                assertThat(parked.reason()).contains("column a is part of the key of table t"));
    assertThat(rows(other, "SELECT name FROM __vg_column"))
        .as("no column was registered")
        .isEqualTo("id b");
  }

  @Test
  void newTableListsStoredRemoteValuesThatViolateIt() {
    one.applySchema(List.of("CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"));
    write(one, "INSERT INTO later VALUES (1, -1)");
    sendAll(one, two);
    String strict = "CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v CHECK (v > 0))";
    two.applySchema(List.of(strict));
    assertThat(rows(two, "SELECT kind, key, value FROM verdigris_conflicts"))
        .isEqualTo("check,1,-1");
    write(one, "UPDATE later SET v = 1");
    sendAll(one, two);
    two.applySchema(List.of(strict));
    assertThat(rows(two, "SELECT * FROM later")).isEqualTo("1,1");
  }

  @Test
  void localTableWithRowsIsNotMergedWithStoredRemoteRows() {
    one.applySchema(List.of("CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"));
    write(one, "INSERT INTO later VALUES (1, 1)");
    sendAll(one, two);
    write(
        two,
        "CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)",
        "INSERT INTO later VALUES (2, 2)");
    assertThat(
            rejection(
                two, Permission.ADDITIVE, "CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"))
        .hasMessageContaining("insert its rows again");
    write(two, "DELETE FROM later");
    two.applySchema(List.of("CREATE TABLE later(id INTEGER PRIMARY KEY NOT NULL, v)"));
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void unmergeableVersionsBeyondParkingLimitRemainGaps() {
    Replica strict = open(3, T);
    strict
        .connection()
        .exec(
            "CREATE TEMP TRIGGER rejects BEFORE INSERT ON t__vg_clock WHEN NEW.id >= 0 BEGIN SELECT"
                + " RAISE(ABORT, 'injected'); END");
    for (int i = 0; i < 10_001; i++) {
      write(one, "INSERT INTO t VALUES (" + i + ", 'x', 50)");
    }
    write(one, "INSERT INTO t VALUES (-1, 'x', 5)");
    var changesets = new ArrayList<Changeset>();
    one.read(new Need.Whole(one.actor(), VersionRange.of(1, 20_000)), changesets::add);
    RemoteResult result = strict.apply(changesets);
    assertThat(result.parked()).hasSize(10_001);
    assertThat(result.parked().getLast().isStored()).isFalse();
    assertThat(Objects.requireNonNull(strict.versionVector().get(one.actor())).gaps())
        .isEqualTo(RangeSet.of(10_001, 10_001));
    assertThat(rows(strict, "SELECT id FROM t")).as("others are merged").isEqualTo("-1");

    strict.connection().exec("DROP TRIGGER rejects");
    strict.applySchema(List.of(T));
    strict.apply(changesets);
    assertThat(strict.digest()).isEqualTo(one.digest());
    assertThat(strict.versionVector()).isEqualTo(one.versionVector());
  }

  /// SQLite allows at most 2,000 columns.
  @ParameterizedTest
  @CsvSource({"1, 1999", "46, 1954", "62, 62"})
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
    one.applySchema(List.of(wide));
    write(
        one,
        "INSERT INTO wide("
            + keys
            + ", c0, "
            + last
            + ") VALUES ("
            + keys.replace("k", "")
            + ", 'first', 'last')");
    sendAll(one, two);
    two.applySchema(List.of(wide));
    write(two, "UPDATE wide SET " + last + " = 'other'", "UPDATE wide SET k0 = 7, c0 = 1");
    sendAll(two, one);
    assertThat(rows(one, "SELECT k0, c0, c1, " + last + " FROM wide")).isEqualTo("7,1,null,other");
    assertThat(one.digest()).isEqualTo(two.digest());
    applyDestructively(one, T, wide.replace(last, last + " TEXT"));
    write(one, "DELETE FROM wide");
    sendAll(one, two);
    assertThat(rows(two, "SELECT count(*) FROM wide")).isEqualTo("0");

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
    one.applySchema(List.of(T + "; CREATE INDEX i ON t(a); CREATE INDEX \"my j\" ON t(b);"));
    one.applySchema(List.of(T, "DROP INDEX IF EXISTS i; CREATE INDEX \"my j\" ON t(b, a)"));
    assertThat(
            rows(
                one,
                "SELECT sql FROM sqlite_schema WHERE type = 'index' AND tbl_name = 't' AND sql"
                    + " NOTNULL"))
        .isEqualTo("CREATE INDEX \"my j\" ON t(b, a)");
  }

  @Test
  void reformattedSchemaIsNoChange() {
    String schema =
        "CREATE TABLE s(id TEXT PRIMARY KEY NOT NULL, n INT DEFAULT (1+1) NULL); "
            + "CREATE INDEX s_n ON s(n)";
    one.applySchema(List.of(schema));
    assertThat(
            one.applySchema(
                    List.of(
                        """
                        create table s (
                            id TEXT primary key not null, -- names the row
                            n INT default (1 + 1) null
                        );
                        create index s_n on s (n asc)\
                        """))
                .changed())
        .isEmpty();
  }

  @Test
  void quotedNamesAndCommentsAreHandled() {
    String odd =
        "/* ; */ CREATE TABLE \"my \"\"t\"(\"a key\" TEXT NOT NULL, -- the ' key\n"
            + "[b;c] DEFAULT 'x, ) y', PRIMARY KEY (\"a key\")) -- end";
    one.applySchema(List.of(odd, T));
    write(one, "INSERT INTO \"my \"\"t\" VALUES ('k', 1)");
    applyDestructively(
        one, "CREATE TABLE \"my \"\"t\"(\"a key\" TEXT NOT NULL PRIMARY KEY, `d e`)", T);
    applyDestructively(one, odd, T);
    assertThat(rows(one, "SELECT * FROM \"my \"\"t\"")).isEqualTo("k,1");
  }

  @Test
  void notNullColumnIsEmptyInOlderRowsAndRequiredInNewOnes() {
    String wider =
        "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a TEXT, b, name "
            + "VARCHAR(9) NOT NULL, n INT NOT NULL DEFAULT NULL, x BLOB NOT NULL, r REAL "
            + "NOT NULL)";
    write(one, "INSERT INTO t VALUES (1, 'y', 2)");
    assertThat(one.applySchema(List.of(wider)).commit()).isNull();
    write(two, "INSERT INTO t VALUES (2, 'z', 3)");
    sendAll(two, one);
    String all = "SELECT id, quote(name), quote(n), quote(x), quote(r) FROM t ORDER BY id";
    assertThat(rows(one, all)).isEqualTo("1,'',0,X'',0.0 2,'',0,X'',0.0");
    assertThatThrownBy(() -> write(one, "INSERT INTO t(id, n, x, r) VALUES (3, 1, x'', 1)"))
        .hasMessageContaining("NOT NULL constraint failed: t.name");
    write(one, "INSERT INTO t VALUES (3, 'z', 3, 'Ida', 4, x'05', 6.5)");
    sendAll(one, two);
    two.applySchema(List.of(wider));
    assertThat(rows(two, all)).isEqualTo(rows(one, all)).endsWith("3,'Ida',4,X'05',6.5");
    assertThat(two.digest()).isEqualTo(one.digest());
  }

  @Test
  void keyCanBeExtendedTogetherWithNotNullColumn() {
    write(one, "INSERT INTO t VALUES (1, 'y', 2)");
    applyDestructively(
        one,
        "CREATE TABLE t(id INTEGER NOT NULL, part TEXT NOT NULL DEFAULT 'p', "
            + "a TEXT NOT NULL, c TEXT NOT NULL, PRIMARY KEY (id, part))");
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("1,p,y,");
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
    write(one, "CREATE TABLE plain(id TEXT PRIMARY KEY NOT NULL, a)");
    SchemaException rejection = rejection(one, Permission.ADDITIVE, T + ";\n\n" + sql);
    assertThat(rejection.code()).isEqualTo(code);
    assertThat(rejection.location())
        .isNotNull()
        .satisfies(location -> assertThat(location.line()).isEqualTo(3));
    assertThat(rows(one, "SELECT count(*) FROM sqlite_schema WHERE name IN ('x', 'i')"))
        .isEqualTo("0");
    write(one, "INSERT INTO t VALUES (1, 'x', 2)");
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
    write(one, "CREATE TABLE plain(id " + existing + ", a)");
    write(one, "INSERT INTO plain VALUES (7, 'x')");
    assertThat(one.applySchema(List.of("CREATE TABLE plain(id " + declared + ", a)")).changed())
        .containsExactly("plain");
    assertThat(one.applySchema(List.of("CREATE TABLE plain(id " + existing + ", a)")).changed())
        .isEmpty();
    write(one, "UPDATE plain SET a = 'y'");
    assertThat(rows(one, "SELECT * FROM plain")).isEqualTo("7,y");
    assertThat(rows(one, "SELECT count(*) FROM crsql_changes WHERE \"table\" = 'plain'"))
        .isEqualTo("1");
    if (!existing.contains("INTEGER")) {
      assertThatThrownBy(() -> write(one, "INSERT INTO plain(a) VALUES ('z')"))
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
    one.applySchema(List.of(T, schema));
    assertThat(one.applySchema(List.of(T, schema)).changed()).isEmpty();
    write(one, "INSERT INTO x(id) VALUES (1)");
    assertThatThrownBy(() -> write(one, "INSERT INTO x(id) VALUES (NULL)"))
        .hasMessageContaining("NOT NULL constraint failed: x.id");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, a",
        "id INTEGER, a, PRIMARY KEY (id AUTOINCREMENT)"
      })
  void autoincrementKeyIsGeneratedLikeAnyOther(String columns) {
    String schema = "CREATE TABLE x(" + columns + ")";
    for (Replica replica : List.of(one, two)) {
      replica.applySchema(List.of(T, schema));
      assertThat(replica.applySchema(List.of(T, schema)).changed()).isEmpty();
      write(replica, "INSERT INTO x(a) VALUES ('x')");
    }
    sendAll(one, two);
    assertThat(rows(two, "SELECT a FROM x")).isEqualTo("x x");
  }

  @Test
  void identicalDuplicateDefinitionNeedsIfNotExists() {
    one.applySchema(List.of(T, T.replace("TABLE t", "TABLE IF NOT EXISTS t")));
    assertThatThrownBy(() -> one.applySchema(List.of(T, T)))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("already exists");
  }
}

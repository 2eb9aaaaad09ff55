package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.HiddenSchemaReader;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a rebuild in one transaction changes the table instead of replacing it.
class TableRebuildTest {
  private static final String OFF = "PRAGMA foreign_keys = OFF";
  private static final String CREATE = "CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT, n INT)";
  private static final String INSERT =
      "INSERT INTO t VALUES (1, 'a', 1), (2, 'b', 2), (3, NULL, 3)";
  private static final String SAME_COLUMNS = "id INTEGER PRIMARY KEY, name TEXT, n INT NOT NULL";
  private static final String ROWS = "SELECT * FROM t ORDER BY id";
  private static final String DISCARDS =
      "SELECT cause, column_name, value FROM verdigris_discarded_writes";

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica a = group.open();
  private final Replica b = group.open();

  @BeforeEach
  void createTable() {
    b.apply(run(a, CREATE, INSERT));
  }

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private static List<String> rebuild(String columns, String select) {
    return List.of(
        OFF,
        "CREATE TABLE new_t(" + columns + ")",
        "INSERT INTO new_t SELECT " + select,
        "DROP TABLE t",
        "ALTER TABLE new_t RENAME TO t");
  }

  /// Runs one transaction on `a`, and returns its notices.
  private List<String> migrate(List<String> statements) {
    return a.transact(
            session -> {
              var notices = new ArrayList<String>();
              for (String statement : statements) {
                session.execute(statement);
                Stream.ofNullable(session.takeNotice()).forEach(notices::add);
              }
              return notices;
            })
        .value();
  }

  private void writeConcurrently() {
    run(b, "INSERT INTO t VALUES (4, 'd', 4)", "UPDATE t SET n = 9 WHERE id = 1");
    run(b, "DELETE FROM t WHERE id = 2");
  }

  private void assertOnAll(String query, String expected) {
    group.open();
    group.syncAll();
    group.all().forEach(replica -> assertThat(text(replica, query)).isEqualTo(expected));
  }

  @Test
  void copyIsNotReportedAsAbsentTable() {
    b.apply(run(a, rebuild(SAME_COLUMNS, "* FROM t").toArray(String[]::new)));

    assertThat(HiddenSchemaReader.read(a.core().engine().sql()).absent()).isEmpty();
    assertThat(HiddenSchemaReader.read(b.core().engine().sql()).absent()).isEmpty();
  }

  @Test
  void concurrentInsertUpdateAndDeleteSurvive() {
    writeConcurrently();

    assertThat(migrate(rebuild(SAME_COLUMNS, "* FROM t"))).isEmpty();

    assertOnAll(ROWS, "1,a,9 3,null,3 4,d,4");
    assertOnAll("SELECT name FROM pragma_table_info('t') WHERE \"notnull\" AND NOT pk", "n");
    assertOnAll(DISCARDS, "");
  }

  @Test
  void rowThatAReplacementRevivesIsRecorded() {
    assertRevivalIsRecorded(a, b, List.of(rebuild(SAME_COLUMNS, "id + 10, name, n FROM t")));
  }

  @Test
  void revivalIsRecordedIfEachStatementIsATransaction() {
    assertRevivalIsRecorded(
        b, a, rebuild(SAME_COLUMNS, "* FROM t").stream().skip(1).map(List::of).toList());
  }

  @Test
  void revivalIsRecordedIfTheTableWasRenamedFirst() {
    assertRevivalIsRecorded(
        a,
        b,
        Stream.of(
                "ALTER TABLE t RENAME TO old",
                CREATE,
                "INSERT INTO t SELECT * FROM old",
                "DROP TABLE old")
            .map(List::of)
            .toList());
  }

  private static void assertRevivalIsRecorded(
      Replica migrating, Replica deleting, List<List<String>> transactions) {
    migrating.apply(run(deleting, "DELETE FROM t WHERE id = 1"));
    run(deleting, "DELETE FROM t WHERE id = 2");

    transactions.forEach(each -> deleting.apply(run(migrating, each.toArray(String[]::new))));

    assertThat(text(deleting, "SELECT n FROM t ORDER BY n")).isEqualTo("2 3");
    assertThat(text(deleting, "SELECT cause, key FROM verdigris_discarded_writes"))
        .isEqualTo("revived,2");
  }

  @Test
  void concurrentDropsReviveNothing() {
    Replica observer = group.open();
    group.syncAll();
    var drops = new ArrayList<>(run(a, "DROP TABLE t"));
    drops.addAll(run(b, "DROP TABLE t"));

    observer.apply(drops);

    assertOnAll(DISCARDS, "");
  }

  @Test
  void onlyChangedCellsAreSent() {
    String[] statements =
        rebuild(SAME_COLUMNS, "id, ifnull(name, 'c'), n FROM t WHERE id > 1")
            .toArray(String[]::new);

    List<Change> changes =
        run(a, statements).stream()
            .flatMap(chunk -> ((Changeset.Full) chunk).changes().stream())
            .filter(change -> !change.table().equals("__vg_schema"))
            .toList();

    assertThat(changes)
        .extracting(change -> change.table() + "." + change.column())
        .containsExactly("t." + Change.ROW, "t.name");
    assertOnAll(ROWS, "2,b,2 3,c,3");
  }

  @Test
  void tableThatWasRenamedFirstIsKept() {
    writeConcurrently();

    List<String> notices =
        migrate(
            List.of(
                "ALTER TABLE t RENAME TO old",
                "CREATE TABLE t(" + SAME_COLUMNS + ")",
                "CREATE INDEX by_n ON t(n)",
                "INSERT INTO t SELECT * FROM old",
                "DROP TABLE old"));

    assertThat(notices).isEmpty();
    assertOnAll(ROWS, "1,a,9 3,null,3 4,d,4");
    assertOnAll("SELECT name FROM pragma_index_list('t')", "by_n");
  }

  @Test
  void columnThatIsCopiedUnderAnotherNameIsRenamed() {
    writeConcurrently();

    migrate(rebuild("key INTEGER PRIMARY KEY, title TEXT, n INT", "id, name, n FROM t"));

    assertOnAll("SELECT key, title FROM t ORDER BY key", "1,a 3,null 4,d");
  }

  @ParameterizedTest
  @ValueSource(strings = {"n, id, name", "id, added, name, n"})
  void allNodesGetTheNewOrderOfColumns(String order) {
    String columns =
        order
            .replace("id", "id INTEGER PRIMARY KEY")
            .replace("name", "name TEXT")
            .replaceFirst("\\bn\\b", "n INT");

    migrate(rebuild(columns, order.replace("added", "7") + " FROM t"));

    assertOnAll("SELECT group_concat(name, ', ') FROM pragma_table_info('t')", order);
  }

  @Test
  void conversionIsAnnouncedAndTheLossOfADroppedColumnIsRecorded() {
    run(b, "INSERT INTO t VALUES (4, 'd', 4)");

    assertThat(migrate(rebuild("id INTEGER PRIMARY KEY, cents INT", "id, n * 100 FROM t")))
        .singleElement()
        .asString()
        .contains("(cents)");

    assertOnAll(ROWS, "1,100 2,200 3,300 4,null");
    assertThat(text(b, DISCARDS + " ORDER BY 2")).isEqualTo("drop,n,4 drop,name,d");
  }

  @Test
  void copyWithOtherKeysReplacesTheTableAndWarns() {
    run(b, "UPDATE t SET n = 9 WHERE id = 2");

    assertThat(migrate(rebuild(SAME_COLUMNS, "id + 1, name, n FROM t")))
        .singleElement()
        .asString()
        .contains("replaces a dropped table");

    assertOnAll(ROWS, "2,a,1 3,b,2 4,null,3");
    assertThat(text(b, DISCARDS)).isEqualTo("delete,n,9");
  }

  @Test
  void rebuildInSeveralTransactionsWarns() {
    List<String> steps = rebuild(SAME_COLUMNS, "* FROM t");
    steps.subList(1, 4).forEach(step -> run(a, step));

    assertThat(migrate(steps.subList(4, 5))).singleElement().asString().contains("one transaction");
  }

  @ParameterizedTest
  @CsvSource({"COPY_BACK, true", "COPY_BACK, false", "RENAME_FIRST, false"})
  void rebuildInAnotherOrderWarnsIfItReplacesTheTable(
      RebuildOrder order, boolean isOneTransaction) {
    List<String> steps = order.rebuild(SAME_COLUMNS);

    List<String> notices =
        isOneTransaction
            ? migrate(steps)
            : steps.stream().flatMap(step -> migrate(List.of(step)).stream()).toList();

    assertThat(notices).singleElement().asString().startsWith("table t replaces a dropped table");
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void copyBackWarnsAfterARebuildInPlaceInTheSameTransaction(RebuildOrder first) {
    List<String> notices =
        migrate(
            Stream.of(first, RebuildOrder.COPY_BACK)
                .flatMap(order -> order.rebuild(SAME_COLUMNS).stream())
                .toList());

    assertThat(notices).singleElement().asString().startsWith("table t replaces a dropped table");
  }

  @Test
  void copyBackThroughALocalTableWarns() {
    List<String> notices =
        migrate(
            List.of(
                "CREATE TABLE saved AS SELECT * FROM t",
                "DROP TABLE t",
                CREATE,
                "INSERT INTO t SELECT * FROM saved",
                "DROP TABLE saved"));

    assertThat(notices).anyMatch(notice -> notice.startsWith("table t replaces a dropped table"));
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void rebuildsInPlaceDoNotWarnOfAnEarlierReplacement(RebuildOrder order) {
    run(a, "DROP TABLE t", CREATE);

    assertThat(migrate(order.rebuild(SAME_COLUMNS))).isEmpty();
    assertThat(migrate(order.rebuild(SAME_COLUMNS))).isEmpty();
  }

  @Test
  void dropWithForeignKeysOnStillCascades() {
    run(
        a,
        "CREATE TABLE c(id INTEGER PRIMARY KEY, t INT REFERENCES t ON DELETE CASCADE)",
        "INSERT INTO c VALUES (1, 1)");

    assertThat(migrate(rebuild(SAME_COLUMNS, "* FROM t").subList(1, 5))).hasSize(1);

    assertOnAll("SELECT count(*) FROM c", "0");
  }

  @Test
  void foreignKeysOfChildrenAndOfTheTableItselfKeepWorking() {
    run(
        a,
        "CREATE TABLE c(id INTEGER PRIMARY KEY, t INT REFERENCES t ON DELETE CASCADE)",
        "INSERT INTO c VALUES (1, 1), (2, 2), (3, 3)");
    migrate(
        rebuild(
            "id INTEGER PRIMARY KEY, n INT REFERENCES new_t ON DELETE CASCADE",
            "id, min(n, 2) FROM t"));
    group.syncAll();

    run(b, "DELETE FROM t WHERE id = 2");

    assertOnAll("SELECT id FROM c", "1");
  }

  @Test
  void writeBetweenTheDropAndTheRenameIsKept() {
    var statements = new ArrayList<>(rebuild(SAME_COLUMNS, "* FROM t"));
    statements.add(4, "DELETE FROM new_t WHERE id = 1");

    assertThat(migrate(statements)).hasSize(1);

    assertOnAll(ROWS, "2,b,2 3,null,3");
  }

  @Test
  void rollbackToASavepointInsideARebuildKeepsBothTables() {
    List<String> steps = rebuild(SAME_COLUMNS, "* FROM t");
    a.transact(session -> {
      steps.subList(0, 3).forEach(session::execute);
      session.savepoint("copied");
      steps.subList(3, 5).forEach(session::execute);
      session.rollbackTo("copied");
      return true;
    });

    assertOnAll("SELECT count(*) FROM t JOIN new_t USING (id)", "3");
  }

  @Test
  void valueThatHadAPlaceholderIsKept() {
    run(a, "CREATE UNIQUE INDEX once ON t(name)");
    group.syncAll();
    run(a, "INSERT INTO t VALUES (4, 'same', 4)");
    run(b, "INSERT INTO t VALUES (5, 'same', 5)");
    group.syncAll();

    migrate(rebuild(SAME_COLUMNS, "* FROM t"));

    assertOnAll("SELECT name FROM t WHERE id > 3", "same same");
  }

  /// Creates a table `t` in which row 2 has lost the value 555 of `n` to row 1.
  private void createConflict(String constraints) {
    b.apply(
        run(
            a,
            "DROP TABLE t",
            "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT " + constraints + ")"));
    run(a, "INSERT INTO t VALUES (1, 555)");
    run(b, "INSERT INTO t VALUES (2, 555)");
    group.syncAll();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "NOT NULL UNIQUE | n TEXT NOT NULL UNIQUE | n | n",
        "UNIQUE | n TEXT UNIQUE | n | n",
        "NOT NULL UNIQUE | n TEXT NOT NULL UNIQUE | CAST(n AS TEXT) | n",
        "NOT NULL UNIQUE | m TEXT NOT NULL UNIQUE | n | m",
        "NOT NULL UNIQUE | n INT UNIQUE, m TEXT | n, n | m"
      })
  void valueBehindAPlaceholderIsConvertedLikeAnyOther(
      String before, String columns, String select, String read) {
    createConflict(before);

    migrate(rebuild("id INTEGER PRIMARY KEY, " + columns, "id, " + select + " FROM t"));

    assertOnAll("SELECT key FROM verdigris_conflicts", "2");
    run(a, "DELETE FROM t WHERE id = 1");
    assertOnAll("SELECT quote(" + read + ") FROM t", "'555'");
    assertOnAll(DISCARDS, "");
  }

  @Test
  void valueBehindAPlaceholderSurvivesTwoRebuildsInOneTransaction() {
    createConflict("NOT NULL UNIQUE");
    var statements =
        new ArrayList<>(rebuild("id INTEGER PRIMARY KEY, n REAL NOT NULL UNIQUE", "* FROM t"));
    statements.addAll(rebuild("id INTEGER PRIMARY KEY, n TEXT", "* FROM t").subList(1, 5));

    migrate(statements);

    assertOnAll("SELECT CAST(n AS INT) FROM t", "555 555");
  }

  @Test
  void valueIsRecordedIfARebuildComputesFromItsPlaceholder() {
    createConflict("NOT NULL UNIQUE");

    migrate(rebuild("id INTEGER PRIMARY KEY, n INT NOT NULL UNIQUE", "id, n + 1 FROM t"));

    assertThat(text(a, DISCARDS)).isEqualTo("drop,n,555");
  }

  @Test
  void valueIsRecordedIfACopyWithItsPlaceholderReplacesTheTable() {
    createConflict("NOT NULL UNIQUE");

    rebuild("id INTEGER PRIMARY KEY, n INT NOT NULL UNIQUE", "* FROM t").stream()
        .skip(1)
        .forEach(step -> run(a, step));

    assertThat(text(a, DISCARDS)).isEqualTo("drop,n,555");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(a TEXT COLLATE NOCASE, b INT, v TEXT, PRIMARY KEY (a, b)) WITHOUT ROWID",
        "(a TEXT, b INT, v ANY, PRIMARY KEY (a, b)) STRICT",
        "(a TEXT PRIMARY KEY, b INT, v TEXT, twice AS (2 * b) STORED)",
        "(a TEXT UNIQUE, b INTEGER PRIMARY KEY AUTOINCREMENT, v TEXT DEFAULT CURRENT_TIMESTAMP)"
      })
  void tablesWithOtherKeysAndOptionsAreKept(String definition) {
    b.apply(run(a, "CREATE TABLE u" + definition, "INSERT INTO u VALUES ('Old', 1, '007')"));
    run(b, "INSERT INTO u VALUES ('New', 2, 'x')");

    List<String> notices =
        migrate(
            List.of(
                "CREATE TABLE new_u" + definition.replaceFirst("\\(", "(added INT DEFAULT 1, "),
                "INSERT INTO new_u(a, b, v) SELECT u.a, u.b, u.v FROM u",
                "DROP TABLE u",
                "ALTER TABLE new_u RENAME TO u"));

    assertThat(notices).isEmpty();
    assertOnAll("SELECT added, a, b, v FROM u ORDER BY b", "1,Old,1,007 1,New,2,x");
  }

  @Test
  void keysAreStillGeneratedAfterARebuild() {
    migrate(rebuild(SAME_COLUMNS, "* FROM t"));
    group.syncAll();

    run(a, "INSERT INTO t(n) VALUES (4)");
    run(b, "INSERT INTO t(n) VALUES (5)");

    assertOnAll("SELECT count(*) FROM t", "5");
  }

  @Test
  void twoNodesThatRunTheSameRebuildEndWithOneTable() {
    writeConcurrently();
    List<String> statements = rebuild(SAME_COLUMNS, "* FROM t");

    migrate(statements);
    run(b, statements.toArray(String[]::new));

    assertOnAll(ROWS, "1,a,9 3,null,3 4,d,4");
  }

  @Test
  void triggersOfTheTableAreDroppedOnlyWhereItIsRebuilt() {
    String trigger = "CREATE TRIGGER noted AFTER UPDATE ON t BEGIN SELECT 1; END";
    String triggers = "SELECT count(*) FROM sqlite_schema WHERE name = 'noted'";
    run(a, trigger);
    run(b, trigger);

    migrate(rebuild(SAME_COLUMNS, "* FROM t"));
    group.syncAll();

    assertThat(text(a, triggers) + text(b, triggers)).isEqualTo("01");
  }

  static LongStream seeds() {
    // In the last, a unique column appears while a row has a conflict in another one.
    return LongStream.concat(LongStream.rangeClosed(1, 20), LongStream.of(279_888_679));
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("seeds")
  void randomRebuildsHaveTheResultsOfSqlite(long seed) {
    var random = new Random(seed);
    var trace = new ArrayList<List<String>>();
    try (Connection sqlite = Connection.openMemory()) {
      sqlite.exec(CREATE + ";" + INSERT);
      for (int step = 0; step < 8; step++) {
        List<String> columns = sqlite.query("SELECT name FROM pragma_table_info('t')").texts();
        List<String> statements = randomTransaction(columns, random);
        if (tryRun(sqlite, statements)) {
          trace.add(statements);
          assertThat(migrate(statements)).as("%s", trace).noneMatch(it -> it.contains("replaces"));
          if (random.nextBoolean()) {
            group.syncAll();
          }
          assertThat(dump(a.connection())).as("%s", trace).isEqualTo(dump(sqlite));
        }
      }
      group.open();
      group.syncAll();
      for (Replica replica : group.all()) {
        assertThat(dump(replica.connection())).as("%s", trace).isEqualTo(dump(sqlite));
        assertThat(text(replica, "SELECT count(*) FROM sqlite_schema WHERE name = 'new_t'"))
            .isEqualTo("0");
      }
    }
  }

  private static List<String> randomTransaction(List<String> before, Random random) {
    var names = new ArrayList<>(List.of("name", "n", "x", "y"));
    Collections.shuffle(names, random);
    var definitions = new ArrayList<>(List.of("id INTEGER PRIMARY KEY"));
    var written = new ArrayList<>(List.of("id"));
    var values = new ArrayList<>(List.of("id"));
    for (String name : names.subList(0, 1 + random.nextInt(names.size()))) {
      definitions.add(
          name
              + anyOf(random, " TEXT", " INT", " REAL", "", " TEXT COLLATE NOCASE")
              + anyOf(random, "", "", " DEFAULT 5", " DEFAULT '007'")
              + anyOf(random, "", "", "", " NOT NULL", " UNIQUE", " CHECK (id > 0)"));
      String source =
          before.contains(name) && random.nextInt(4) > 0
              ? name
              : before.get(random.nextInt(before.size()));
      if (random.nextInt(5) > 0) {
        written.add(name);
        values.add(
            anyOf(random, "%s", "%s", "%s", "ifnull(%s, id)", "upper(%s)", "nullif(%s, 2)")
                .formatted(source));
      }
    }
    return List.of(
        "CREATE TABLE new_t(" + String.join(", ", definitions) + ")",
        "INSERT INTO new_t(%s) SELECT %s FROM t WHERE id <> %d"
            .formatted(String.join(", ", written), String.join(", ", values), random.nextInt(12)),
        "DROP TABLE t",
        "ALTER TABLE new_t RENAME TO t",
        "INSERT OR IGNORE INTO t(id, %s) VALUES (%d, %s)"
            .formatted(
                names.getFirst(), random.nextInt(1, 9), anyOf(random, "'08'", "2.0", "NULL")));
  }

  private static String anyOf(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static boolean tryRun(Connection sqlite, List<String> statements) {
    try {
      sqlite.exec("BEGIN;" + String.join(";", statements) + ";COMMIT");
      return true;
    } catch (SqliteException e) {
      assertThat(e.isConstraint()).as(e.message()).isTrue();
      sqlite.exec("ROLLBACK");
      return false;
    }
  }

  /// Returns the columns in their order, each with its values and their types.
  private static List<String> dump(Connection connection) {
    return connection.query("SELECT name FROM pragma_table_info('t')").texts().stream()
        .map(name ->
            name + connection.query("SELECT quote(" + name + ") FROM t ORDER BY id").texts())
        .toList();
  }
}

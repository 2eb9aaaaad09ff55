package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Changeset;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.store.replica.WriteSession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that nodes which run the same migrations end with one table that has the rows of all,
/// although one rebuilds the table in place and another replaces it.
class ReplayedMigrationTest {
  private static final String OFF = "PRAGMA foreign_keys = OFF";
  private static final String CREATE = "CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT)";
  private static final List<String> CREATE_AND_RENAME =
      List.of(CREATE.replace(" t(", " initial("), "ALTER TABLE initial RENAME TO t");
  private static final String COLUMNS = "id INTEGER PRIMARY KEY, name TEXT NOT NULL";
  private static final String ROWS = "SELECT id, name FROM t ORDER BY id";
  private static final String REVIVED =
      "SELECT table_name, key FROM verdigris_discarded_writes WHERE cause = 'revived'";
  private static final String TABLES =
      "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB '*__vg_*'"
          + " AND name NOT GLOB 'verdigris_*' ORDER BY 1";

  /// What a tool sends as one transaction.
  enum Unit {
    HISTORY,
    MIGRATION,
    STATEMENT
  }

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica a = group.open();
  private final Replica b = group.open();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private static List<Changeset> migrate(Replica replica, Unit unit, List<List<String>> history) {
    List<String> statements = history.stream().flatMap(List::stream).toList();
    List<List<String>> transactions =
        switch (unit) {
          case HISTORY -> List.of(statements);
          case MIGRATION -> history;
          case STATEMENT -> statements.stream().map(List::of).toList();
        };
    var changesets = new ArrayList<Changeset>();
    for (List<String> transaction : transactions) {
      changesets.addAll(
          run(replica, Stream.concat(Stream.of(OFF), transaction.stream()).toArray(String[]::new)));
    }
    return changesets;
  }

  private static List<List<String>> createAndRebuild(RebuildOrder order) {
    return List.of(List.of(CREATE), order.rebuild(COLUMNS));
  }

  private void assertOnAll(String query, String expected) {
    group.syncAll();
    group.open();
    group.syncAll();
    for (Replica replica : group.all()) {
      assertThat(text(replica, query)).isEqualTo(expected);
      assertThat(SchemaView.readFailures(replica.sql())).isEmpty();
    }
  }

  static Stream<Arguments> ordersAndUnits() {
    return Stream.of(RebuildOrder.RENAME_LAST, RebuildOrder.RENAME_FIRST)
        .flatMap(
            order ->
                Stream.of(
                    Arguments.of(order, Unit.STATEMENT, Unit.MIGRATION),
                    Arguments.of(order, Unit.STATEMENT, Unit.HISTORY),
                    Arguments.of(order, Unit.MIGRATION, Unit.STATEMENT)));
  }

  @ParameterizedTest
  @MethodSource("ordersAndUnits")
  void newNodeThatReplaysTheHistoryAddsItsRows(RebuildOrder order, Unit first, Unit replayed) {
    migrate(a, first, createAndRebuild(order));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    migrate(b, replayed, createAndRebuild(order));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @MethodSource("ordersAndUnits")
  void twoNodesThatRebuildAtOnceKeepTheRowsOfBoth(RebuildOrder order, Unit one, Unit other) {
    b.apply(run(a, CREATE, "INSERT INTO t VALUES (1, 'both')"));
    migrate(a, one, List.of(order.rebuild(COLUMNS)));
    run(a, "INSERT INTO t VALUES (2, 'a')");
    migrate(b, other, List.of(order.rebuild(COLUMNS)));
    run(b, "INSERT INTO t VALUES (3, 'b')");

    assertOnAll(ROWS, "1,both 2,a 3,b");
  }

  @ParameterizedTest
  @MethodSource("ordersAndUnits")
  void tableThatWasCreatedUnderAnotherNameKeepsAllRows(RebuildOrder order, Unit one, Unit other) {
    b.apply(run(a, CREATE_AND_RENAME.toArray(String[]::new)));
    migrate(a, one, List.of(order.rebuild(COLUMNS)));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    migrate(b, other, List.of(order.rebuild(COLUMNS)));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
  }

  /// Leaves `a` with the original, and `b` with the copy.
  private void split() {
    migrate(a, Unit.MIGRATION, createAndRebuild(RebuildOrder.RENAME_LAST));
    migrate(b, Unit.STATEMENT, createAndRebuild(RebuildOrder.RENAME_LAST));
  }

  @Test
  void columnsAndIndexesOfLaterMigrationsMoveWithTheRows() {
    split();
    run(a, "ALTER TABLE t ADD mail TEXT", "CREATE INDEX by_mail ON t(mail)");
    run(a, "ALTER TABLE t RENAME mail TO address", "INSERT INTO t VALUES (1, 'a', 'here')");

    assertOnAll("SELECT id, name, address FROM t INDEXED BY by_mail", "1,a,here");
  }

  @Test
  void renameOfAColumnMovesWithTheRows() {
    split();
    run(a, "ALTER TABLE t RENAME name TO title", "INSERT INTO t VALUES (1, 'a')");
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll("SELECT title FROM t ORDER BY id", "a b");
  }

  @Test
  void movedRowThatViolatesAConstraintIsListed() {
    split();
    run(a, "CREATE UNIQUE INDEX once ON t(name)", "INSERT INTO t VALUES (1, 'same')");
    run(b, "CREATE UNIQUE INDEX once ON t(name)", "INSERT INTO t VALUES (2, 'same')");

    assertOnAll("SELECT id FROM t ORDER BY id", "1 2");
    assertOnAll("SELECT value FROM verdigris_conflicts", "same");
  }

  @Test
  void rowThatTheHeirHasDeletedStaysDeleted() {
    split();
    run(a, "INSERT INTO t VALUES (1, 'seed'), (2, 'a')");
    run(b, "INSERT INTO t VALUES (1, 'seed')");
    run(b, "DELETE FROM t");

    assertOnAll(ROWS, "2,a");
  }

  @Test
  void rowThatArrivesAfterTheDropIsMovedWithoutItsWriter() {
    split();
    Peers.sendMissing(a, b);

    b.apply(run(a, "INSERT INTO t VALUES (1, 'late')"));

    assertThat(text(b, ROWS)).isEqualTo("1,late");
  }

  /// The node with the greater actor ID wins the tie between the two deletions.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteThatCrossesTheMoveIsListed(boolean winsTie) {
    split();
    run(a, "INSERT INTO t VALUES (1, 'deleted'), (2, 'stays')");
    Replica third = group.open();
    Peers.sendMissing(a, third);
    Replica deleting = winsTie ? third : a;
    run(deleting, "DELETE FROM t WHERE id = 1");

    Peers.sendMissing(winsTie ? a : third, b);
    Peers.sendMissing(b, deleting);

    assertThat(text(deleting, REVIVED)).isEqualTo("t,1");
    assertOnAll(ROWS, "1,deleted 2,stays");
  }

  @Test
  void concurrentMovesListNoRowAsRevived() {
    split();
    run(a, "INSERT INTO t VALUES (1, 'a')");
    List<Changeset> replay = Peers.writtenBy(b);
    b.apply(Peers.writtenBy(a));
    a.apply(replay);

    assertOnAll(REVIVED, "");
  }

  @Test
  void moveThatOvertakesTheDropDeletesNoChildren() {
    split();
    run(a, "CREATE TABLE c(id INTEGER PRIMARY KEY, t INT REFERENCES t ON DELETE CASCADE)");
    run(a, "INSERT INTO t VALUES (1, 'a')");
    Replica other = group.open();
    Peers.sendMissing(a, other);
    run(other, "INSERT INTO c VALUES (1, 1)");

    Peers.sendMissing(b, a);
    other.apply(Peers.writtenBy(a));

    assertOnAll("SELECT name FROM c JOIN t ON t.id = c.t", "a");
  }

  @Test
  void copySurvivesIfItArrivesBeforeTheDropOfAnOriginalWithItsName() {
    b.apply(run(a, CREATE_AND_RENAME.toArray(String[]::new)));
    migrate(a, Unit.MIGRATION, List.of(RebuildOrder.RENAME_FIRST.rebuild(COLUMNS)));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    List<Changeset> steps =
        migrate(b, Unit.STATEMENT, List.of(RebuildOrder.RENAME_FIRST.rebuild(COLUMNS)));

    a.apply(steps.subList(1, 2));

    assertOnAll(ROWS, "1,a");
  }

  @Test
  void rebuildsOfTwoTablesWithOneNameForTheCopyStayApart() {
    b.apply(run(a, CREATE, CREATE.replace(" t(", " u(")));
    migrate(a, Unit.MIGRATION, List.of(RebuildOrder.RENAME_LAST.rebuild(COLUMNS)));
    List<String> ofOther =
        RebuildOrder.RENAME_LAST.rebuild(COLUMNS).stream()
            .map(it -> it.replaceAll(" t$", " u"))
            .toList();
    migrate(b, Unit.STATEMENT, List.of(ofOther));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    run(b, "DROP TABLE t");

    assertOnAll(ROWS.replace("FROM t", "FROM u"), "");
    assertOnAll(TABLES, "u");
  }

  /// Returns the versions of a node of release 0.7.0 that has created the table, rebuilt it in place,
  /// and then run more statements. It drops the copy, and marks no drop.
  private List<Changeset> rebuildAsEarlierRelease(RebuildOrder order, String... later) {
    return rebuildAsEarlierRelease(List.of(CREATE), order, later);
  }

  private List<Changeset> rebuildAsEarlierRelease(
      List<String> creation, RebuildOrder order, String... later) {
    Replica old = group.open();
    run(old, creation.toArray(String[]::new));
    List<String> steps =
        order == RebuildOrder.RENAME_LAST
            ? List.of("CREATE TABLE new_t(" + COLUMNS + ")", "DROP TABLE new_t")
            : List.of(
                "ALTER TABLE t RENAME TO old",
                "CREATE TABLE t(" + COLUMNS + ")",
                "DROP TABLE t",
                "ALTER TABLE old RENAME TO t");
    old.transact(
        session -> {
          steps.forEach(session::execute);
          ((WriteSession) session)
              .writeProtected(
                  connection ->
                      connection.exec(
                          "UPDATE __vg_schema SET definition = '' WHERE kind = 'TABLE DROPPED'"));
          return true;
        });
    Stream.of(later).forEach(statement -> run(old, statement));
    return Peers.writtenBy(old);
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void tableWhoseCopyAnEarlierReleaseHasDroppedSurvivesAReplacingReplay(RebuildOrder order) {
    a.apply(rebuildAsEarlierRelease(order, "ALTER TABLE t ADD n INT DEFAULT 7"));
    run(a, "INSERT INTO t VALUES (1, 'a', 1)");

    migrate(b, Unit.STATEMENT, createAndRebuild(order)).forEach(each -> a.apply(List.of(each)));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll("SELECT id, name, n FROM t ORDER BY id", "1,a,1 2,b,7");
    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void emptyTableSurvivesAReplacingReplay(RebuildOrder order) {
    a.apply(rebuildAsEarlierRelease(order));

    a.apply(migrate(b, Unit.STATEMENT, createAndRebuild(order)));

    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void replacedTableSurvivesAReplayByAnEarlierRelease(RebuildOrder order) {
    migrate(a, Unit.STATEMENT, createAndRebuild(order));
    run(a, "INSERT INTO t VALUES (1, 'a')");

    a.apply(rebuildAsEarlierRelease(order, "INSERT INTO t VALUES (2, 'old')"));

    assertThat(text(a, ROWS)).isEqualTo("1,a 2,old");
    assertOnAll(ROWS, "1,a 2,old");
  }

  @Test
  void renamedTableWhoseCopyAnEarlierReleaseHasDroppedSurvivesAReplacingReplay() {
    a.apply(rebuildAsEarlierRelease(CREATE_AND_RENAME, RebuildOrder.RENAME_FIRST));
    run(a, "INSERT INTO t VALUES (1, 'a')");

    migrate(
        b, Unit.STATEMENT, List.of(CREATE_AND_RENAME, RebuildOrder.RENAME_FIRST.rebuild(COLUMNS)));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dropOfARebuiltTableWinsOverAConcurrentInsert(boolean isReplaced) {
    if (isReplaced) {
      migrate(a, Unit.STATEMENT, createAndRebuild(RebuildOrder.RENAME_LAST));
    } else {
      rebuildAsEarlierRelease(RebuildOrder.RENAME_FIRST);
    }
    group.syncAll();

    run(a, "DROP TABLE t");
    run(b, "INSERT INTO t VALUES (1, 'late')");

    assertOnAll(TABLES, "");
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 20);
  }

  @Tag("long")
  @ParameterizedTest
  @MethodSource("seeds")
  void nodesThatRunARandomHistoryInAnyWayKeepAllRows(long seed) {
    var random = new Random(seed);
    List<List<String>> history = randomHistory(random);
    List<Replica> nodes = List.of(a, b, group.open());
    var versions = new ArrayList<Changeset>();
    for (Replica node : nodes) {
      for (int start = 0; start < history.size(); ) {
        int end = random.nextInt(start, history.size()) + 1;
        Unit unit = Unit.values()[random.nextInt(Unit.values().length)];
        versions.addAll(migrate(node, unit, history.subList(start, end)));
        start = end;
      }
      int id = nodes.indexOf(node);
      versions.addAll(run(node, "INSERT INTO t(id, name) VALUES (%d, 'n%<d')".formatted(id)));
    }

    for (Replica node : nodes) {
      Collections.shuffle(versions, random);
      versions.forEach(version -> node.apply(List.of(version)));
    }

    assertOnAll(ROWS, "0,n0 1,n1 2,n2");
    assertOnAll(TABLES, "t");
  }

  private static List<List<String>> randomHistory(Random random) {
    var history =
        new ArrayList<>(List.of(random.nextBoolean() ? List.of(CREATE) : CREATE_AND_RENAME));
    String columns = COLUMNS;
    for (int step = 0; step < 4; step++) {
      switch (random.nextInt(6)) {
        case 0 -> {
          columns += ", c" + step + " INT";
          history.add(List.of("ALTER TABLE t ADD c" + step + " INT"));
        }
        case 1 -> history.add(List.of("DROP TABLE t", "CREATE TABLE t(" + columns + ")"));
        default ->
            history.add(
                RebuildOrder.values()[random.nextInt(RebuildOrder.values().length)].rebuild(
                    columns));
      }
    }
    return history;
  }
}

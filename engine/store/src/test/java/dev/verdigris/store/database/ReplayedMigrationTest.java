package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.Changeset;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.schema.SchemaView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that nodes which run the same migrations end with one table that has the rows of all,
/// although one rebuilds the table in place and another replaces it.
class ReplayedMigrationTest {
  private static final String CREATE = "CREATE TABLE t(id INTEGER PRIMARY KEY, name TEXT)";
  private static final List<String> CREATE_AND_RENAME =
      List.of(CREATE.replace(" t(", " initial("), "ALTER TABLE initial RENAME TO t");
  private static final String COLUMNS = "id INTEGER PRIMARY KEY, name TEXT NOT NULL";
  private static final String ROWS = "SELECT id, name FROM t ORDER BY id";
  private static final String DISCARDED = "SELECT cause, value FROM verdigris_discarded_writes";
  private static final String REVIVED =
      "SELECT table_name, key FROM verdigris_discarded_writes WHERE cause = 'revived'";
  private static final String TABLES =
      "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB '*__vg_*'"
          + " AND name NOT GLOB 'verdigris_*' ORDER BY 1";

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica a = group.open();
  private final Replica b = group.open();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  private static List<Changeset> migrate(
      Replica replica, MigrationUnit unit, List<List<String>> history) {
    return unit.migrate(replica, history);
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
        .flatMap(order ->
            Stream.of(
                Arguments.of(order, MigrationUnit.STATEMENT, MigrationUnit.MIGRATION),
                Arguments.of(order, MigrationUnit.STATEMENT, MigrationUnit.HISTORY),
                Arguments.of(order, MigrationUnit.MIGRATION, MigrationUnit.STATEMENT)));
  }

  @ParameterizedTest
  @MethodSource("ordersAndUnits")
  void newNodeThatReplaysTheHistoryAddsItsRows(
      RebuildOrder order, MigrationUnit first, MigrationUnit replayed) {
    migrate(a, first, createAndRebuild(order));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    migrate(b, replayed, createAndRebuild(order));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @MethodSource("ordersAndUnits")
  void twoNodesThatRebuildAtOnceKeepTheRowsOfBoth(
      RebuildOrder order, MigrationUnit one, MigrationUnit other) {
    b.apply(run(a, CREATE, "INSERT INTO t VALUES (1, 'both')"));
    migrate(a, one, List.of(order.rebuild(COLUMNS)));
    run(a, "INSERT INTO t VALUES (2, 'a')");
    migrate(b, other, List.of(order.rebuild(COLUMNS)));
    run(b, "INSERT INTO t VALUES (3, 'b')");

    assertOnAll(ROWS, "1,both 2,a 3,b");
  }

  @ParameterizedTest
  @MethodSource("ordersAndUnits")
  void tableThatWasCreatedUnderAnotherNameKeepsAllRows(
      RebuildOrder order, MigrationUnit one, MigrationUnit other) {
    b.apply(run(a, CREATE_AND_RENAME.toArray(String[]::new)));
    migrate(a, one, List.of(order.rebuild(COLUMNS)));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    migrate(b, other, List.of(order.rebuild(COLUMNS)));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
  }

  @Test
  void rowsOfADroppedTableDoNotReturnWhenItsSuccessorIsSplit() {
    b.apply(run(a, CREATE));
    run(b, "INSERT INTO t VALUES (1, 'not seen by the drop')");
    run(a, "DROP TABLE t", CREATE);
    group.syncAll();
    run(a, "INSERT INTO t VALUES (2, 'a')");
    List<String> first = RebuildOrder.RENAME_LAST.rebuild(COLUMNS);
    List<String> second = RebuildOrder.RENAME_FIRST.rebuild(COLUMNS);

    migrate(a, MigrationUnit.MIGRATION, List.of(first, second));
    for (String statement : Stream.concat(first.stream(), second.stream()).toList()) {
      a.apply(run(b, statement));
    }

    assertOnAll(ROWS, "2,a");
    assertOnAll(TABLES, "t");
  }

  /// Leaves `a` with the original, and `b` with the copy.
  private void split() {
    migrate(a, MigrationUnit.MIGRATION, createAndRebuild(RebuildOrder.RENAME_LAST));
    migrate(b, MigrationUnit.STATEMENT, createAndRebuild(RebuildOrder.RENAME_LAST));
  }

  @Test
  void nodeInTheMiddleOfASyncMovesRowsOnlyWhenItHasTheirLaterUpdates() {
    var first =
        new ArrayList<>(
            migrate(a, MigrationUnit.MIGRATION, createAndRebuild(RebuildOrder.RENAME_LAST)));
    migrate(b, MigrationUnit.STATEMENT, createAndRebuild(RebuildOrder.RENAME_LAST));
    first.addAll(run(a, "INSERT INTO t VALUES (1, 'old')"));
    var update = (Changeset.Full) run(a, "UPDATE t SET name = 'new'").getFirst();
    long version = update.version().value();
    var awaited = Dependencies.of(Map.of(update.actor(), RangeSet.of(version, version)));

    b.apply(
        new Effect.Apply(
            first, List.of(), RangeSet.EMPTY, new ProvisionalState(awaited, Dependencies.NONE)));
    b.apply(List.of(update));

    assertThat(text(b, ROWS)).isEqualTo("1,new");
    assertOnAll(ROWS, "1,new");
  }

  @Test
  void deferredMoveThatFailsIsNotRepeatedWithEachBatch() {
    split();
    run(a, "CREATE TABLE other(id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1, 'a')");
    List<Changeset> first = Peers.writtenBy(a);
    List<Changeset> last = run(a, "INSERT INTO other VALUES (1)");
    long version = ((Changeset.Full) last.getFirst()).version().value();
    var awaited = Dependencies.of(Map.of(a.actor(), RangeSet.of(version, version)));
    b.apply(
        new Effect.Apply(
            first, List.of(), RangeSet.EMPTY, new ProvisionalState(awaited, Dependencies.NONE)));
    var failures = new AtomicInteger();
    b.core()
        .transactions()
        .beforeCommit(() -> {
          if (!text(b, ROWS).isEmpty()) {
            failures.incrementAndGet();
            b.connection().exec("SELECT * FROM missing");
          }
        });

    assertThat(b.apply(last).updatedVersions()).containsKey(a.actor());
    b.apply(run(a, "INSERT INTO other VALUES (2)"));

    assertThat(failures).hasValue(1);
    b.core().transactions().beforeCommit(() -> {});
    b.apply(run(a, "DROP TABLE other"));
    assertThat(text(b, ROWS)).isEqualTo("1,a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ABORT", "ROLLBACK"})
  void triggerThatRejectsAMovedRowDoesNotBlockOtherDdl(String resolution) {
    split();
    run(
        b,
        "CREATE TRIGGER rejects AFTER INSERT ON t BEGIN SELECT RAISE("
            + resolution
            + ", 'no rows'); END");
    run(a, "CREATE TABLE other(id INTEGER PRIMARY KEY)", "INSERT INTO t VALUES (1, 'a')");

    Peers.sendMissing(a, b);

    assertThat(text(b, TABLES)).isEqualTo("other t");
    assertThat(SchemaView.readFailures(b.sql()).get("t")).endsWith("cannot be moved: no rows");
    run(b, "DROP TRIGGER rejects");
    b.apply(run(a, "DROP TABLE other"));
    assertOnAll(ROWS, "1,a");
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
  void renameOfTheTableAndDropOfAColumnReachTheHeir() {
    split();
    run(
        a,
        "ALTER TABLE t ADD n INT",
        "ALTER TABLE t DROP COLUMN name",
        "ALTER TABLE t RENAME TO u");
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(TABLES, "u");
    assertOnAll("SELECT * FROM u", "2,null");
    assertThat(group.all()).map(node -> text(node, DISCARDED)).contains("drop,b");
  }

  @Test
  void laterDropOfTheTableReachesTheHeir() {
    split();
    run(a, "DROP TABLE t");
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(TABLES, "");
    assertThat(group.all()).map(node -> text(node, DISCARDED)).contains("drop,b");
  }

  @Test
  void ddlOnTheHeirIsNotUndoneByWhatItHasReceived() {
    split();
    run(a, "ALTER TABLE t ADD n INT", "CREATE INDEX i ON t(name)", "ALTER TABLE t RENAME TO u");
    run(a, "ALTER TABLE u DROP COLUMN n", "DROP INDEX i");
    group.syncAll();

    run(b, "ALTER TABLE u RENAME TO t", "ALTER TABLE t ADD n INT", "CREATE INDEX i ON t(name)");
    run(b, "INSERT INTO t VALUES (1, 'b', 7)");

    assertOnAll("SELECT n FROM t INDEXED BY i", "7");
  }

  @Test
  void rowThatOvertakesItsColumnKeepsItsValue() {
    split();
    Peers.sendMissing(a, b);
    List<Changeset> column = run(a, "ALTER TABLE t ADD n INT");

    b.apply(run(a, "INSERT INTO t VALUES (1, 'a', 7)"));
    b.apply(column);

    assertThat(text(b, "SELECT n FROM t")).isEqualTo("7");
  }

  @Test
  void replayFailsOnANodeThatHasOnlyTheDropOfTheTable() {
    List<Changeset> creation = run(a, CREATE);
    b.apply(run(a, "DROP TABLE t"));

    assertThatThrownBy(() -> run(b, CREATE)).hasMessageContaining("only a part of its history");
    b.apply(creation);
    run(b, CREATE);
    assertOnAll(TABLES, "t");
  }

  @Test
  void replayFailsOnANodeThatHasOnlyTheRenameOfAColumn() {
    run(a, CREATE, "ALTER TABLE t ADD n INT");
    run(b, CREATE);
    b.apply(run(a, "ALTER TABLE t RENAME n TO m"));

    assertThatThrownBy(() -> run(b, "ALTER TABLE t ADD n INT"))
        .hasMessageContaining("only a part of its history");
  }

  @Test
  void replayFailsOnANodeThatHasOnlyARenameToTheNameOfTheTable() {
    run(a, "CREATE TABLE u (id INTEGER PRIMARY KEY NOT NULL, name TEXT)");
    b.apply(run(a, "ALTER TABLE u RENAME TO t"));

    assertThatThrownBy(() -> run(b, CREATE)).hasMessageContaining("only a part of its history");
    assertOnAll(TABLES, "t");
  }

  @Test
  void replayFailsOnANodeThatHasOnlyARenameToTheNameOfTheColumn() {
    run(a, CREATE, "ALTER TABLE t ADD n INT");
    run(b, CREATE);
    b.apply(run(a, "ALTER TABLE t RENAME n TO m"));

    assertThatThrownBy(() -> run(b, "ALTER TABLE t ADD m INT"))
        .hasMessageContaining("only a part of its history");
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

  /// The updating node drops the original itself, because the copy is live too, and then waits for a sync.
  @Test
  void updateThatCrossesTheMoveIsListedAfterItsNodeHasDroppedTheOriginal() {
    migrate(a, MigrationUnit.MIGRATION, createAndRebuild(RebuildOrder.RENAME_FIRST));
    List<Changeset> replay =
        migrate(b, MigrationUnit.STATEMENT, createAndRebuild(RebuildOrder.RENAME_FIRST));
    run(a, "INSERT INTO t VALUES (1, 'old')");
    Replica mover = group.open();
    Peers.sendMissing(a, mover);
    run(a, "UPDATE t SET name = 'new'");
    mover.apply(replay);
    var awaited = Dependencies.of(Map.of(b.actor(), RangeSet.of(1, replay.size())));
    a.apply(
        new Effect.Apply(
            replay.subList(0, 3),
            List.of(),
            RangeSet.EMPTY,
            new ProvisionalState(awaited, Dependencies.NONE)));

    a.apply(Peers.writtenBy(mover));

    assertThat(text(a, "SELECT table_name, column_name, value FROM verdigris_discarded_writes"))
        .isEqualTo("t,name,new");
    assertOnAll(ROWS, "1,old");
  }

  /// Lets `a` delete a row and collect its tombstone, and returns a node that still has the row.
  private Replica openStaleNode() {
    run(a, "INSERT INTO t VALUES (1, 'deleted'), (2, 'stays')");
    Replica stale = group.open();
    Peers.sendMissing(a, stale);
    run(a, "DELETE FROM t WHERE id = 1");
    Replicas.collectTombstones(a);
    return stale;
  }

  @Test
  void rowThatAStaleNodeMovesIsListedAlthoughItsTombstoneWasCollected() {
    split();
    Replica stale = openStaleNode();

    Peers.sendMissing(b, stale);
    Peers.sendMissing(stale, a);

    assertThat(text(a, ROWS)).isEqualTo("1,deleted 2,stays");
    assertThat(text(a, REVIVED)).isEqualTo("t,1");
  }

  @ParameterizedTest
  @EnumSource
  void rowThatAStaleNodeCopiesIsListedAlthoughItsTombstoneWasCollected(RebuildOrder order) {
    run(a, CREATE);
    Replica stale = openStaleNode();

    a.apply(migrate(stale, MigrationUnit.STATEMENT, List.of(order.rebuild(COLUMNS))));

    assertThat(text(a, ROWS)).isEqualTo("1,deleted 2,stays");
    assertThat(text(a, REVIVED)).isEqualTo("t,1");
  }

  @Test
  void newNodeListsNoMovedRowAsRevivedAfterACollection() {
    split();
    openStaleNode();
    Peers.sendMissing(b, a);
    Replica joining = group.open();

    Peers.compareKeys(joining, a);
    Peers.sendMissing(a, joining);

    assertThat(text(joining, ROWS)).isEqualTo("2,stays");
    assertThat(text(joining, REVIVED)).isEmpty();
  }

  @Test
  void anotherNodeCompletesAReplayThatHasStoppedAfterTheDrop() {
    migrate(a, MigrationUnit.MIGRATION, createAndRebuild(RebuildOrder.RENAME_LAST));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    List<String> steps = RebuildOrder.RENAME_LAST.rebuild(COLUMNS);
    migrate(b, MigrationUnit.STATEMENT, List.of(List.of(CREATE), steps.subList(0, 3)));
    assertOnAll(TABLES, "new_t");

    run(a, steps.getLast());

    assertOnAll(ROWS, "1,a");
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
    migrate(a, MigrationUnit.MIGRATION, List.of(RebuildOrder.RENAME_FIRST.rebuild(COLUMNS)));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    List<Changeset> steps =
        migrate(b, MigrationUnit.STATEMENT, List.of(RebuildOrder.RENAME_FIRST.rebuild(COLUMNS)));

    a.apply(steps.subList(1, 2));

    assertOnAll(ROWS, "1,a");
  }

  @Test
  void typeThatARebuildHasRevertedDoesNotReturnIfALaterRebuildOvertakesThatOne() {
    List<List<String>> history =
        List.of(
            List.of(CREATE),
            RebuildOrder.RENAME_LAST.rebuild("id INTEGER PRIMARY KEY, name BLOB"),
            RebuildOrder.RENAME_LAST.rebuild("id INTEGER PRIMARY KEY, name TEXT"),
            RebuildOrder.RENAME_LAST.rebuild("id INTEGER PRIMARY KEY, name TEXT, CHECK (id > 0)"));
    migrate(a, MigrationUnit.STATEMENT, history);
    var replay = new ArrayList<>(migrate(b, MigrationUnit.MIGRATION, history));
    replay.remove(2);

    Peers.applyAsFromSync(a, replay);

    assertOnAll("SELECT type FROM pragma_table_info('t') WHERE name = 'name'", "TEXT");
  }

  /// Returns the history with another name for the copy.
  private static List<List<String>> withCopy(String name, List<List<String>> history) {
    return history.stream()
        .map(migration -> migration.stream().map(it -> it.replace("new_t", name)).toList())
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void toolThatNamesItsCopiesAtRandomKeepsAllRows(boolean isReplacedFirst) {
    List<List<String>> first = createAndRebuild(RebuildOrder.RENAME_LAST);
    List<List<String>> second = first.subList(1, 2);
    Replica replacing = isReplacedFirst ? a : b;
    Replica other = isReplacedFirst ? b : a;
    migrate(replacing, MigrationUnit.STATEMENT, withCopy("tmp1", first));
    migrate(replacing, MigrationUnit.STATEMENT, withCopy("tmp2", second));
    migrate(other, MigrationUnit.MIGRATION, withCopy("tmp3", first));
    migrate(other, MigrationUnit.MIGRATION, withCopy("tmp4", second));
    run(other, "ALTER TABLE t RENAME TO u", "INSERT INTO u VALUES (1, 'other')");
    run(replacing, "INSERT INTO t VALUES (2, 'replacing')");

    assertOnAll("SELECT name FROM u ORDER BY id", "other replacing");
    assertOnAll(TABLES, "u");
  }

  @ParameterizedTest
  @MethodSource("ordersAndUnits")
  void failedAttemptThatAReplayLacksLosesNoRowOfTheCluster(
      RebuildOrder order, MigrationUnit first, MigrationUnit replayed) {
    List<String> rebuild = order.rebuild(COLUMNS);
    List<String> attempt =
        order == RebuildOrder.RENAME_LAST
            ? List.of(rebuild.get(0), rebuild.get(1), "DROP TABLE new_t")
            : List.of(
                rebuild.get(0), rebuild.get(1), "DROP TABLE t", "ALTER TABLE old RENAME TO t");
    run(a, CREATE, "INSERT INTO t VALUES (1, 'a')");
    migrate(a, MigrationUnit.STATEMENT, List.of(attempt));
    migrate(a, first, List.of(rebuild));
    migrate(b, replayed, createAndRebuild(order));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @EnumSource(names = {"MIGRATION", "STATEMENT"})
  void replayThatGivesUpItsCopyLosesNoRowOfTheCluster(MigrationUnit first) {
    migrate(a, first, createAndRebuild(RebuildOrder.RENAME_LAST));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    migrate(
        b,
        MigrationUnit.STATEMENT,
        List.of(List.of(CREATE, "CREATE TABLE new_t(" + COLUMNS + ")", "DROP TABLE new_t")));

    assertOnAll(ROWS, "1,a");
    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @CsvSource({"MIGRATION, false", "MIGRATION, true", "STATEMENT, false", "STATEMENT, true"})
  void replayThatRetriesTheRebuildKeepsAllRows(MigrationUnit first, boolean arrivesBetween) {
    migrate(a, first, createAndRebuild(RebuildOrder.RENAME_LAST));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    List<Changeset> attempt =
        migrate(
            b,
            MigrationUnit.STATEMENT,
            List.of(List.of(CREATE, "CREATE TABLE new_t(" + COLUMNS + ")", "DROP TABLE new_t")));
    if (arrivesBetween) {
      a.apply(attempt);
    }
    migrate(b, MigrationUnit.STATEMENT, List.of(RebuildOrder.RENAME_LAST.rebuild(COLUMNS)));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
    assertOnAll(TABLES, "t");
  }

  @Test
  void tablesWhoseCopiesShareANameKeepTheirOwnRowsInAnyOrder() {
    List<String> ofT = RebuildOrder.RENAME_LAST.rebuild(COLUMNS);
    List<String> ofU = ofT.stream().map(it -> it.replaceAll(" t$", " u")).toList();
    List<String> creation = List.of(CREATE, CREATE.replace(" t(", " u("));
    migrate(a, MigrationUnit.MIGRATION, List.of(creation, ofT, ofU));
    run(a, "INSERT INTO t VALUES (1, 't')", "INSERT INTO u VALUES (2, 'u')");
    migrate(b, MigrationUnit.STATEMENT, List.of(creation, ofU, ofT));

    assertOnAll(ROWS, "1,t");
    assertOnAll(ROWS.replace("FROM t", "FROM u"), "2,u");
  }

  @Test
  void rebuildsOfTwoTablesWithOneNameForTheCopyStayApart() {
    b.apply(run(a, CREATE, CREATE.replace(" t(", " u(")));
    migrate(a, MigrationUnit.MIGRATION, List.of(RebuildOrder.RENAME_LAST.rebuild(COLUMNS)));
    List<String> ofOther =
        RebuildOrder.RENAME_LAST.rebuild(COLUMNS).stream()
            .map(it -> it.replaceAll(" t$", " u"))
            .toList();
    migrate(b, MigrationUnit.STATEMENT, List.of(ofOther));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    run(b, "DROP TABLE t");

    assertOnAll(ROWS.replace("FROM t", "FROM u"), "");
    assertOnAll(TABLES, "u");
  }

  /// Returns the versions of a node of release 0.7.0 that has created the table, rebuilt it in place,
  /// and then run more statements.
  private List<Changeset> rebuildAsEarlierRelease(RebuildOrder order, String... later) {
    return rebuildAsEarlierRelease(List.of(CREATE), order, later);
  }

  private List<Changeset> rebuildAsEarlierRelease(
      List<String> creation, RebuildOrder order, String... later) {
    Replica old = group.open();
    run(old, creation.toArray(String[]::new));
    EarlierRelease.rebuild(old, order, COLUMNS);
    Stream.of(later).forEach(statement -> run(old, statement));
    return Peers.writtenBy(old);
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void tableWhoseCopyAnEarlierReleaseHasDroppedSurvivesAReplacingReplay(RebuildOrder order) {
    a.apply(rebuildAsEarlierRelease(order, "ALTER TABLE t ADD n INT DEFAULT 7"));
    run(a, "INSERT INTO t VALUES (1, 'a', 1)");

    migrate(b, MigrationUnit.STATEMENT, createAndRebuild(order))
        .forEach(each -> a.apply(List.of(each)));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll("SELECT id, name, n FROM t ORDER BY id", "1,a,1 2,b,7");
    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void emptyTableSurvivesAReplacingReplay(RebuildOrder order) {
    a.apply(rebuildAsEarlierRelease(order));

    a.apply(migrate(b, MigrationUnit.STATEMENT, createAndRebuild(order)));

    assertOnAll(TABLES, "t");
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void replacedTableSurvivesAReplayByAnEarlierRelease(RebuildOrder order) {
    migrate(a, MigrationUnit.STATEMENT, createAndRebuild(order));
    run(a, "INSERT INTO t VALUES (1, 'a')");

    a.apply(rebuildAsEarlierRelease(order, "INSERT INTO t VALUES (2, 'old')"));

    assertThat(text(a, ROWS)).isEqualTo("1,a 2,old");
    assertOnAll(ROWS, "1,a 2,old");
  }

  @ParameterizedTest
  @EnumSource(names = {"RENAME_LAST", "RENAME_FIRST"})
  void replayingNodeWithoutRowsKeepsTheTableOfAnEarlierReleaseOnItsOwn(RebuildOrder order) {
    migrate(a, MigrationUnit.STATEMENT, createAndRebuild(order));

    rebuildAsEarlierRelease(order, "INSERT INTO t VALUES (1, 'old')")
        .forEach(each -> a.apply(List.of(each)));

    assertThat(text(a, ROWS)).isEqualTo("1,old");
    assertOnAll(ROWS, "1,old");
  }

  @Test
  void heirDoesNotTakeTheTemporaryNameOfAnIncompleteReplay() {
    List<String> rebuild = RebuildOrder.RENAME_FIRST.rebuild(COLUMNS);
    migrate(a, MigrationUnit.MIGRATION, createAndRebuild(RebuildOrder.RENAME_LAST));
    migrate(a, MigrationUnit.MIGRATION, List.of(rebuild));
    run(a, "INSERT INTO t VALUES (1, 'a')");
    migrate(b, MigrationUnit.STATEMENT, createAndRebuild(RebuildOrder.RENAME_LAST))
        .forEach(each -> a.apply(List.of(each)));
    a.apply(rebuildAsEarlierRelease(RebuildOrder.RENAME_LAST));
    migrate(b, MigrationUnit.STATEMENT, List.of(rebuild.subList(0, 1)))
        .forEach(each -> a.apply(List.of(each)));

    assertThat(text(a, TABLES)).isEqualTo("t");
  }

  @Test
  void renamedTableWhoseCopyAnEarlierReleaseHasDroppedSurvivesAReplacingReplay() {
    a.apply(rebuildAsEarlierRelease(CREATE_AND_RENAME, RebuildOrder.RENAME_FIRST));
    run(a, "INSERT INTO t VALUES (1, 'a')");

    migrate(
        b,
        MigrationUnit.STATEMENT,
        List.of(CREATE_AND_RENAME, RebuildOrder.RENAME_FIRST.rebuild(COLUMNS)));
    run(b, "INSERT INTO t VALUES (2, 'b')");

    assertOnAll(ROWS, "1,a 2,b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void dropOfARebuiltTableWinsOverAConcurrentInsert(boolean isReplaced) {
    if (isReplaced) {
      migrate(a, MigrationUnit.STATEMENT, createAndRebuild(RebuildOrder.RENAME_LAST));
    } else {
      rebuildAsEarlierRelease(RebuildOrder.RENAME_FIRST);
    }
    group.syncAll();

    run(a, "DROP TABLE t");
    run(b, "INSERT INTO t VALUES (1, 'late')");

    assertOnAll(TABLES, "");
  }
}

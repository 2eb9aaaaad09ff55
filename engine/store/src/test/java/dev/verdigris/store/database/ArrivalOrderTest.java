package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.Changeset;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.RemoteResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that nothing in a node's schema makes its rows depend on the order in which changes arrive.
class ArrivalOrderTest {
  private static final String ROWS = "SELECT * FROM t ORDER BY id";
  private static final String CONFLICTS =
      "SELECT kind, key, columns, value, other_key, since FROM verdigris_conflicts";
  private static final String PARKED = "SELECT reason FROM __vg_parked";

  private final ReplicaGroup group = new ReplicaGroup();

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  static List<String> definitions() {
    return List.of(
        "a INT, b INT, doc TEXT, CHECK (a <= b), CHECK (a + b <> 7))",
        "a INT NOT NULL CHECK (a > 0), b INT NOT NULL CHECK (b > 0), doc TEXT NOT NULL CHECK"
            + " (json_valid(doc)))",
        "a INT, b INT, doc TEXT NOT NULL, n AS (doc ->> 'n'), CHECK (n <> a))",
        "a INT, b INT, doc TEXT NOT NULL); CREATE INDEX by_n ON t(doc ->> 'n')",
        "a INT, b INT, doc TEXT, total AS (a * b) NOT NULL)",
        "a INT, b INT, doc TEXT, ratio AS (nullif(a, b)) STORED NOT NULL)",
        "a INT, b INT, doc TEXT, n AS (doc ->> 'n') NOT NULL)",
        "a INT UNIQUE, b INT, doc TEXT NOT NULL, n AS (doc ->> 'n'), CHECK (a <= b))",
        "a INT, b INT, doc TEXT, n AS (nullif(doc ->> 'n', a)) NOT NULL)",
        "a INT, b INT, doc TEXT, n AS (CASE WHEN a <> b AND b > 1 AND doc ->> 'n' THEN 1 END)"
            + " STORED NOT NULL, CHECK (a < 4))",
        "a INT UNIQUE, b INT, doc TEXT, n AS (nullif(doc ->> 'n', b)) NOT NULL)",
        "a INT UNIQUE, b INT, doc TEXT, total AS (a * b) NOT NULL)",
        "a INT, b INT, doc TEXT NOT NULL UNIQUE, n AS (doc ->> 'n') NOT NULL)",
        "a INT, b INT, doc JSON NOT NULL UNIQUE, n AS (doc ->> 'n') NOT NULL)",
        "a INT, b INT, doc TEXT); CREATE INDEX by_n ON t(json(CASE WHEN b IS doc ->> 'n' OR"
            + " ifnull(b, 1) = 1 THEN 'x' END))");
  }

  @ParameterizedTest
  @MethodSource("definitions")
  @Tag("long")
  void everyOrderGivesTheSameRowsAndConflicts(String definition) {
    for (int seed = 0; seed < Integer.getInteger("verdigris.order.seeds", 4); seed++) {
      assertOrderDoesNotMatter(definition, seed);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = 100)
  @Tag("long")
  void everyOrderGivesTheSameResultForARandomDefinition(long seed) {
    assertOrderDoesNotMatter(definitions().get((int) (seed % definitions().size())), seed);
  }

  /// Three nodes write concurrently. Further nodes receive those versions in random orders, and one
  /// by sync, which omits overwritten cells.
  private void assertOrderDoesNotMatter(String definition, long seed) {
    String[] schema = ("CREATE TABLE t(id INTEGER PRIMARY KEY, " + definition).split("; ");
    var random = new Random(seed);
    List<Replica> writers = List.of(group.open(schema), group.open(schema), group.open(schema));
    var versions = new ArrayList<List<Changeset>>();
    for (int step = 0; step < 40; step++) {
      Replica writer = writers.get(random.nextInt(3));
      try {
        versions.add(run(writer, randomWrite(random)));
      } catch (SqliteException rejected) {
        assertThat(rejected.isConstraint() || rejected.message().equals("malformed JSON"))
            .as("seed %d: %s", seed, rejected)
            .isTrue();
      }
      if (random.nextInt(4) == 0) {
        Peers.sendMissing(writers.get(random.nextInt(3)), writer);
      }
    }
    var all = new ArrayList<>(writers);
    all.add(group.open(schema));
    for (Replica replica : all) {
      Collections.shuffle(versions, random);
      versions.forEach(replica::apply);
    }
    all.add(group.open(schema));
    Peers.sendMissing(all.getFirst(), all.getLast());
    for (Replica replica : all) {
      assertThat(text(replica, PARKED)).as("seed %d", seed).isEmpty();
      assertThat(text(replica, ROWS)).as("seed %d", seed).isEqualTo(text(all.getFirst(), ROWS));
      assertThat(conflicts(replica)).as("seed %d", seed).isEqualTo(conflicts(all.getFirst()));
      assertThat(replica.digest()).as("seed %d", seed).isEqualTo(all.getFirst().digest());
    }
  }

  private static String randomWrite(Random random) {
    int id = random.nextInt(4);
    int value = 1 + random.nextInt(4);
    return switch (random.nextInt(9)) {
      case 0, 1 ->
          "INSERT INTO t(id, a, b, doc) VALUES (%d, %d, 5, '{\"n\": 9}')".formatted(id, value);
      case 2, 3 -> "UPDATE t SET a = %d WHERE id = %d".formatted(value, id);
      case 4, 5 -> "UPDATE t SET b = %d WHERE id = %d".formatted(value, id);
      case 6, 7 -> "UPDATE t SET doc = '{\"n\": %d}' WHERE id = %d".formatted(value, id);
      default -> "DELETE FROM t WHERE id = %d AND a = %d".formatted(id, value);
    };
  }

  private static String conflicts(Replica replica) {
    return replica.tables().haveConflicts() ? text(replica, CONFLICTS) : "";
  }

  @Test
  void valueThatBreaksAnIndexIsHiddenUntilItIsReplacedOrTheIndexIsDropped() {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, doc TEXT, note TEXT)";
    Replica plain = group.open(table);
    Replica indexed = group.open(table, "CREATE INDEX by_n ON t(doc ->> 'n', lower(note))");
    run(plain, "INSERT INTO t VALUES (1, 'bad', 'x'), (2, 'worse', 'y'), (3, '{}', 'z')");
    sync(plain, indexed);
    assertThat(text(indexed, ROWS)).isEqualTo("1,null,x 2,null,y 3,{},z");
    assertThat(indexed.digest()).isEqualTo(plain.digest());

    run(indexed, "UPDATE t SET doc = '[]' WHERE id = 1", "UPDATE t SET id = 4 WHERE id = 2");
    assertThat(text(indexed, "SELECT kind, key, columns, value FROM verdigris_conflicts"))
        .isEqualTo("expression,4,doc,worse");
    indexed.applySchema(List.of(table));
    sync(plain, indexed);
    assertThat(text(indexed, ROWS))
        .isEqualTo("1,[],x 3,{},z 4,worse,y")
        .isEqualTo(text(plain, ROWS));
    assertThat(conflicts(indexed)).isEmpty();
  }

  @Test
  void concurrentIndexAndRebuildSucceedDespiteRowThatBreaksExpression() {
    Replica a = group.open();
    Replica b = group.open();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, doc TEXT, other TEXT, u INT UNIQUE)");
    sync(a, b);
    String index = "CREATE INDEX by_n ON t(doc ->> 'n')";
    run(a, index, "INSERT INTO t VALUES (3, '{}', '{}', 7)");
    run(b, "INSERT INTO t VALUES (1, 'bad', '{}', 7), (2, '[]', '[]', 8)");
    assertThatThrownBy(() -> run(b, index))
        .hasMessageContaining("index expression fails in the row with key [1]");
    sync(a, b);
    run(a, "ALTER TABLE t ADD n AS (other ->> 'n') STORED");
    run(b, "UPDATE t SET other = 'worse' WHERE id = 2");
    sync(a, b);
    assertThat(text(b, ROWS))
        .isEqualTo("1,null,{},null,null 2,[],null,8,null 3,{},{},7,null")
        .isEqualTo(text(a, ROWS));
    assertThat(text(b, "SELECT name FROM pragma_index_list('t') WHERE origin = 'c'"))
        .isEqualTo("by_n");
    assertThat(conflicts(b)).isEqualTo(conflicts(a)).contains("bad", "worse");
    assertThat(b.digest()).isEqualTo(a.digest());
  }

  @Test
  void rowThatNoPlaceholderSatisfiesIsHiddenUntilItChanges() {
    Replica a = group.open();
    Replica b = group.open();
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, doc TEXT, name TEXT, v AS (doc ->> name) NOT NULL)",
        "CREATE TABLE child(id INTEGER PRIMARY KEY, t INT REFERENCES t ON DELETE CASCADE)");
    run(
        a,
        "INSERT INTO t SELECT column1, '{\"x\":1,\"y\":2}', 'x' FROM (VALUES (1), (2), (3), (4))",
        "INSERT INTO child VALUES (1, 3)");
    sync(a, b);
    Replica late = group.open();
    sync(a, late);
    run(a, "UPDATE t SET doc = '{\"x\":3}'");
    run(b, "UPDATE t SET name = 'y'");
    sync(a, b);
    assertThat(text(a, ROWS)).isEmpty();
    assertThat(text(a, "SELECT kind, columns, other_key FROM verdigris_conflicts WHERE key = 2"))
        .isEqualTo(
            "expression,doc, name,a generated column or index expression; the row is hidden");
    assertThat(conflicts(b)).contains("reference");

    run(a, "ALTER TABLE t ADD note TEXT NOT NULL DEFAULT (1 + 1)");
    run(b, "INSERT INTO t VALUES (1, '{\"z\":5}', 'z')");
    run(late, "UPDATE t SET doc = '{\"x\":4,\"y\":6}' WHERE id = 2", "DELETE FROM t WHERE id = 4");
    sync(a, b);
    sync(a, late);
    sync(a, b);
    for (Replica replica : List.of(a, b, late)) {
      assertThat(text(replica, "SELECT id, v, note FROM t")).isEqualTo("1,5,2 2,6,2");
      assertThat(replica.digest()).isEqualTo(a.digest());
    }

    run(a, "ALTER TABLE t DROP COLUMN v");
    sync(a, b);
    sync(a, late);
    for (Replica replica : List.of(a, b, late)) {
      assertThat(text(replica, "SELECT t.* FROM t JOIN child ON t = t.id"))
          .isEqualTo("3,{\"x\":3},y,2");
      assertThat(conflicts(replica)).isEmpty();
    }
  }

  @Test
  void concurrentGeneratedColumnHidesTheRowsThatItCannotCompute() {
    Replica a = group.open();
    Replica b = group.open();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, doc TEXT)");
    sync(a, b);
    String add = "ALTER TABLE t ADD n AS (doc ->> 'n') STORED NOT NULL";
    run(a, add);
    run(b, "INSERT INTO t VALUES (1, '[]'), (2, '{\"n\":7}')");
    assertThatThrownBy(() -> run(b, add)).hasMessageContaining("[1]");
    sync(a, b);
    assertThat(text(b, "SELECT id, n FROM t")).isEqualTo("2,7");
    assertThat(text(a, ROWS)).isEqualTo(text(b, ROWS));
    assertThat(conflicts(b)).isEqualTo(conflicts(a)).contains("[]", "hidden");
    assertThat(b.digest()).isEqualTo(a.digest());
  }

  @Test
  void strictColumnShowsValueOfAnotherTypeAsNullAndKeepsIt() {
    Replica a = group.open();
    Replica b = group.open();
    run(a, "CREATE TABLE t(id INTEGER PRIMARY KEY, v TEXT, w TEXT NOT NULL) STRICT");
    sync(a, b);
    String retype = "ALTER TABLE t ALTER COLUMN v TYPE INT, ALTER COLUMN w TYPE INT";
    run(a, retype);
    run(b, "INSERT INTO t VALUES (1, 'x', '1.5'), (2, '07', '2.0')");
    assertThatThrownBy(() -> run(b, retype))
        .hasMessageContaining("cannot store a text value in the INT column 'v'");
    sync(b, a);
    assertThat(text(a, ROWS)).isEqualTo("1,null,0 2,7,2").isEqualTo(text(b, ROWS));
    run(a, "ALTER TABLE t ALTER COLUMN v TYPE TEXT");
    assertThat(text(a, "SELECT v FROM t")).isEqualTo("x 07");
  }

  @Test
  void rowMayGrowBeyondTheClientLimitByMerging() {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, c0, c1, c2)";
    List<Replica> writers = List.of(group.open(table), group.open(table), group.open(table));
    for (int i = 0; i < 3; i++) {
      run(writers.get(i), "INSERT INTO t(id, c" + i + ") VALUES (1, zeroblob(7000000))");
      Peers.sendMissing(writers.get(i), writers.getFirst());
    }
    assertThat(text(writers.getFirst(), "SELECT length(c0) + length(c1) + length(c2) FROM t"))
        .isEqualTo("21000000");
  }

  @Test
  void raiseAppliesOnlyToClientsAndTheRestOfTheTriggerRuns() {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(
        b,
        "CREATE TABLE seen(n)",
        "CREATE TRIGGER audit BEFORE INSERT ON t BEGIN SELECT RAISE(ROLLBACK, 'too large') WHERE"
            + " NEW.n > 9; INSERT INTO seen VALUES (NEW.n); END");
    run(a, "INSERT INTO t VALUES (1, 50)");
    assertThat(b.apply(Peers.writtenBy(a)).skippedTriggers()).isEmpty();
    assertThat(text(b, "SELECT * FROM t, seen")).isEqualTo("1,50,50");
    assertThatThrownBy(() -> run(b, "INSERT INTO t VALUES (2, 50)"))
        .hasMessageContaining("too large");
    String triggers = "SELECT sql FROM sqlite_schema WHERE name = 'audit'";
    assertThat(text(group.reopen(b), triggers)).isEqualTo(text(b, triggers));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ABORT", "FAIL", "ROLLBACK"})
  void failingTriggerIsSkippedOnlyForThatRowAndReported(String resolution) {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(
        b,
        "CREATE TABLE seen(n UNIQUE)",
        "CREATE TRIGGER audit AFTER INSERT ON t BEGIN INSERT OR "
            + resolution
            + " INTO seen VALUES (NEW.n); END");
    RemoteResult result = b.apply(run(a, "INSERT INTO t VALUES (1, 5), (2, 5), (3, 6)"));
    assertThat(result.skippedTriggers()).containsEntry("t", "UNIQUE constraint failed: seen.n");
    assertThat(text(b, ROWS)).isEqualTo(text(a, ROWS));
    assertThat(text(b, "SELECT n FROM seen")).isEqualTo("5 6");
  }

  @ParameterizedTest
  @CsvSource({"BEFORE, FAIL", "AFTER, FAIL", "BEFORE, ROLLBACK", "AFTER, ROLLBACK"})
  void triggersThatFailForEveryRowRejectNoChange(String time, String resolution) {
    String table = "CREATE TABLE t(id INTEGER PRIMARY KEY, n INT UNIQUE)";
    Replica a = group.open(table);
    Replica b = group.open(table);
    run(
        a,
        "INSERT INTO t WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 40)"
            + " SELECT i, i FROM s");
    run(b, "INSERT INTO t VALUES (100, 1)", "CREATE TABLE log(entry NOT NULL)");
    for (String event : List.of("INSERT", "UPDATE", "DELETE")) {
      run(
          b,
          "CREATE TRIGGER on_%s %s %s ON t BEGIN INSERT OR %s INTO log VALUES (NULL); END"
              .formatted(event, time, event, resolution));
    }
    sync(a, b);
    run(a, "UPDATE t SET n = -n WHERE id IN (1, 2)", "DELETE FROM t WHERE id = 3");
    sync(a, b);
    assertThat(text(b, PARKED)).isEmpty();
    assertThat(text(b, ROWS)).isEqualTo(text(a, ROWS)).endsWith("40,40 100,1");
    assertThatThrownBy(() -> run(b, "DELETE FROM t")).hasMessageContaining("log.entry");
  }
}
